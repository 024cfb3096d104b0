import { hash32 } from '../../../core/kernel/hash.js';
import { Random } from '../../../core/kernel/random.js';
import type { HuntState } from '../../../results/store/strategy-states.js';
import { nameOf } from '../../../results/verdict/failure.js';
import { orderOption } from '../../../run/faults/message-orders.js';
import type { RunDrawer } from '../../drawing/draw-run.js';
import { aim } from '../../drawing/exposure.js';
import { again, type Drawn } from '../../drawing/fresh-run.js';
import { weighted } from '../../drawing/swarm.js';
import type { RunSummary } from '../../run-summary.js';
import { CULPRITS, type Culprit, causesOf, hasCause, traitsOfRun } from './causes.js';
import { pursue, suspectsAfter } from './follow-ups/suspects.js';

/** Which earlier runs a run may learn from. */
export interface Horizon {
  /** Run n learns only from runs up to n - `ahead`, which have finished. So a seed gives the same runs on any number of threads. */
  readonly ahead: number;
  /** Whether a run learns from every finished run instead. */
  readonly isUnordered?: boolean;
  /** Runs take turns among this many lanes, and learn only within their lane. So a shard needs no other shard. */
  readonly lanes: number;
  /** Share of the runs that vary an earlier one. The others are drawn afresh. */
  readonly varied: number;
}

/** The share of the runs that does each of these, if it can. */
const SHARES = {
  /** Varies an earlier run with a warning. */
  followUps: 0.4,
  /** Of those: cuts off each leader at once. */
  pursued: 0.6,
  /** Without traces, of the varied runs: aims a second fault at an order of messages which was new in the earlier run. */
  aimed: 0.4,
  /** Is drawn again, because it would likely repeat a failure. The others may show what that failure leads to. */
  avoided: 0.85,
} as const;

/** If nearly every run repeats a failure, drawing again cannot avoid it. */
const MOST_REDRAWS = 4;

/** Weights and causes are judged by this many of the latest runs with new coverage. */
const RECENT_LEADS = 24;

/** Beyond this many coverage points in a lane, the guests' messages or logs must be random, and guide nothing. */
const MOST_SITUATIONS = 3000;

/** Chooses each run by what earlier ones showed: new coverage, warnings and failures. It keeps that in the hunt's state. */
export class Lessons {
  /** The coverage points that each lane has reached. */
  private readonly lanes: Set<string>[];

  constructor(
    private readonly state: HuntState,
    private readonly drawer: RunDrawer,
    private readonly horizon: Horizon,
  ) {
    this.lanes = Array.from({ length: horizon.lanes }, () => new Set());
    for (const { run, reached = [] } of state.leads)
      for (const each of reached) this.lanes[this.laneOf(run)]?.add(each);
  }

  /** @param first where in the table the run's first family lies, if it is drawn afresh */
  async choose(number: number, seed: number, first: number): Promise<Drawn> {
    const leads = this.state.leads.filter(({ run }) => this.teaches(run, number));
    const culprits = this.culprits((run) => this.teaches(run, number));
    const causes = causesOf(
      culprits,
      leads.slice(-RECENT_LEADS).map(({ options }) => options),
    );
    const random = new Random(seed).fork('avoided');
    let drawn = await this.draw(leads, seed, first);
    for (let redraw = 1; redraw <= MOST_REDRAWS; redraw++) {
      if (!hasCause(drawn.run, causes) || !random.chance(SHARES.avoided)) break;
      drawn = await this.draw(leads, hash32(`redraw ${redraw}`, seed));
    }
    return drawn;
  }

  /** @param families those from which the run was drawn */
  learn(number: number, run: RunSummary, families: readonly string[]): void {
    const { state } = this;
    const { adapts, hasGuests, scale } = this.drawer.target;
    const { options, verdict, situations = [] } = run;
    if (adapts && !hasGuests) state.suspects = suspectsAfter(run, state.suspects);
    this.blame(number, run);
    const lane = this.lanes[this.laneOf(number)] as Set<string>;
    const reached = situations.filter((each) => !lane.has(each));
    if (reached.length === 0 || (hasGuests && lane.size >= MOST_SITUATIONS)) return;
    state.reached = [...new Set([...state.reached, ...reached])];
    // Do not vary long or invalid runs: their variations would be long too, or find the same failure again.
    if (options.timeLimitMs > scale.runMs.to || verdict === 'invalid') return;
    for (const each of reached) lane.add(each);
    state.leads.push({ run: number, options, reached, ...(families.length > 0 && { families: [...families] }) });
  }

  private async draw(leads: HuntState['leads'], seed: number, first?: number): Promise<Drawn> {
    const { drawer } = this;
    const { suspects = [] } = this.state;
    const random = new Random(seed).fork('lead');
    if (suspects.length > 0 && random.chance(SHARES.followUps)) {
      const { options } = random.pick(suspects);
      const run = random.chance(SHARES.pursued) ? pursue(drawer, options, seed) : drawer.vary(options, seed);
      return again(await run);
    }
    if (leads.length === 0 || !random.chance(this.horizon.varied)) {
      const successes = leads.flatMap(({ families }) => (families ? [families] : []));
      return drawer.drawNamed(seed, { families: weighted(drawer.families, successes.slice(-RECENT_LEADS)), first });
    }
    const { options, reached = [] } = random.pick(leads);
    const orders = reached.flatMap((each) => orderOption(each) ?? []);
    const mayAim =
      drawer.target.isBlind && orders.length > 0 && !options.nemeses.some((each) => 'order' in each.options);
    const run =
      mayAim && random.chance(SHARES.aimed)
        ? aim(await drawer.possible(), options, random.pick(orders), seed)
        : drawer.vary(options, seed);
    return again(await run);
  }

  private blame(number: number, { failures, later = [], known = [], options }: RunSummary): void {
    const seen = [...failures.slice(0, 1), ...later.map(({ failure }) => failure)];
    const names = [...seen.map(nameOf), ...known.map((place) => `known ${place + 1}`)];
    for (const failure of names) {
      const alike = this.culprits((run) => this.laneOf(run) === this.laneOf(number)).filter(
        (each) => each.failure === failure,
      );
      if (alike.length >= CULPRITS.most) continue;
      this.state.culprits = [...(this.state.culprits ?? []), { run: number, failure, traits: traitsOfRun(options) }];
    }
  }

  private culprits(counts: (run: number) => boolean): Culprit[] {
    return (this.state.culprits ?? []).filter((each) => counts(each.run));
  }

  private laneOf(number: number): number {
    return (number - 1) % this.horizon.lanes;
  }

  private teaches(earlier: number, number: number): boolean {
    const { isUnordered, ahead } = this.horizon;
    return this.laneOf(earlier) === this.laneOf(number) && (isUnordered === true || earlier <= number - ahead);
  }
}
