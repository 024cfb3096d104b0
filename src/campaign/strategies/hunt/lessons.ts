import { hash32 } from '../../../core/kernel/hash.js';
import { Random } from '../../../core/kernel/random.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import type { HuntState } from '../../../results/store/strategy-states.js';
import { nameOf } from '../../../results/verdict/failure.js';
import type { RunDrawer } from '../../drawing/draw-run.js';
import { again, type Drawn } from '../../drawing/fresh-run.js';
import { weighted } from '../../drawing/swarm.js';
import type { RunSummary } from '../../run-summary.js';
import { CULPRITS, causesOf, hasCause, traitsOfRun } from './causes.js';
import type { HuntedCluster } from './clusters/hunted-cluster.js';

/** The share of the runs that is drawn again if it would likely repeat a failure. The others may show what that leads to. */
const AVOIDED = 0.85;

/** If nearly every run repeats a failure, drawing again cannot avoid it. */
const MOST_REDRAWS = 4;

/** Weights and causes are judged by this many of the latest runs with new coverage. */
const RECENT_LEADS = 24;

/** Chooses each run by what earlier ones showed: new coverage, warnings and failures. It keeps that in the hunt's state. */
export class Lessons {
  /** The coverage points that each lane has reached. */
  private readonly lanes: Set<string>[];
  /** The families of the runs in progress, by their number. */
  private readonly families = new Map<number, readonly string[]>();

  constructor(
    private readonly state: HuntState,
    private readonly drawer: RunDrawer,
    private readonly cluster: HuntedCluster,
  ) {
    this.lanes = Array.from({ length: cluster.horizon.lanes }, () => new Set());
    for (const { run, reached = [] } of state.leads)
      for (const each of reached) this.lanes[this.laneOf(run)]?.add(each);
  }

  /** @param first where in the table the run's first family lies, if it is drawn afresh */
  async choose(number: number, seed: number, first: number): Promise<RunOptions> {
    const leads = this.state.leads.filter(({ run }) => this.teaches(run, number));
    const culprits = this.state.culprits?.filter(({ run }) => this.teaches(run, number)) ?? [];
    const causes = causesOf(
      culprits,
      leads.slice(-RECENT_LEADS).map(({ options }) => options),
    );
    const random = new Random(seed).fork('avoided');
    let drawn = await this.draw(leads, seed, first);
    for (let redraw = 1; redraw <= MOST_REDRAWS; redraw++) {
      if (!hasCause(drawn.run, causes) || !random.chance(AVOIDED)) break;
      drawn = await this.draw(leads, hash32(`redraw ${redraw}`, seed));
    }
    this.families.set(number, drawn.families);
    return drawn.run;
  }

  learn(number: number, run: RunSummary): void {
    const { state, drawer, cluster } = this;
    const { options, verdict, situations = [] } = run;
    const families = this.families.get(number) ?? [];
    this.families.delete(number);
    this.blame(number, run);
    const lane = this.lanes[this.laneOf(number)] as Set<string>;
    const reached = situations.filter((each) => !lane.has(each));
    if (reached.length === 0 || lane.size >= (cluster.horizon.mostSituations ?? Infinity)) return;
    state.reached = [...new Set([...state.reached, ...reached])];
    // Do not vary long or invalid runs: their variations would be long too, or find the same failure again.
    if (options.timeLimitMs > drawer.target.scale.runMs.to || verdict === 'invalid') return;
    for (const each of reached) lane.add(each);
    state.leads.push({ run: number, options, reached, ...(families.length > 0 && { families: [...families] }) });
  }

  private async draw(leads: HuntState['leads'], seed: number, first?: number): Promise<Drawn> {
    const { drawer, cluster } = this;
    const random = new Random(seed).fork('lead');
    const followUp = cluster.followUp?.(random, seed);
    if (followUp) return again(await followUp);
    if (leads.length === 0 || !random.chance(cluster.horizon.varied)) {
      const successes = leads.flatMap(({ families }) => (families ? [families] : []));
      return drawer.drawNamed(seed, { families: weighted(drawer.families, successes.slice(-RECENT_LEADS)), first });
    }
    const lead = random.pick(leads);
    return again(await (cluster.aimAt?.(lead, random, seed) ?? drawer.vary(lead.options, seed)));
  }

  private blame(number: number, { failures, later = [], known = [], options }: RunSummary): void {
    const seen = [...failures.slice(0, 1), ...later.map(({ failure }) => failure)];
    const names = [...seen.map(nameOf), ...known.map((place) => `known ${place + 1}`)];
    for (const failure of names) {
      const { culprits = [] } = this.state;
      const alike = culprits.filter(
        (each) => each.failure === failure && this.laneOf(each.run) === this.laneOf(number),
      );
      if (alike.length >= CULPRITS.most) continue;
      this.state.culprits = [...culprits, { run: number, failure, traits: traitsOfRun(options) }];
    }
  }

  private laneOf(number: number): number {
    return (number - 1) % this.lanes.length;
  }

  private teaches(earlier: number, number: number): boolean {
    const { ahead } = this.cluster.horizon;
    return this.laneOf(earlier) === this.laneOf(number) && (ahead === Infinity || earlier <= number - ahead);
  }
}
