import { hash32 } from '../../../core/kernel/hash.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { Random } from '../../../core/kernel/random.js';
import type { CampaignRecord } from '../../../results/store/campaign-record.js';
import { episodesIn, type RunOptions } from '../../../results/store/run-record.js';
import type { HuntState } from '../../../results/store/strategy-states.js';
import { nameOf } from '../../../results/verdict/failure.js';
import { causeAmong } from '../../../results/verdict/sightings.js';
import type { RunDrawer } from '../../drawing/draw-run.js';
import { again, type Drawn } from '../../drawing/fresh-run.js';
import { weighted } from '../../drawing/swarm.js';
import type { RunSummary } from '../../run-summary.js';
import { CULPRITS, causesOf, hasCause, nemesesIn, traitsOfRun, triggersOf, withoutTrigger } from './causes.js';
import type { HuntedCluster } from './clusters/hunted-cluster.js';
import { followAssertion, stillRare } from './follow-ups/rare-assertions.js';

/** The share of the runs that is drawn again if it would likely repeat a failure. The others may show what that leads to. */
const AVOIDED = 0.85;

/** The same for a trigger that the hunt has inferred from episodes. It may be wrong, and other bugs may need that fault. */
const SUSPECTED = 0.7;

/** If nearly every run repeats a failure, drawing again cannot avoid it. */
const MOST_REDRAWS = 4;

/** Weights and causes are judged by this many of the latest runs with new coverage. */
const RECENT_LEADS = 24;

/** Begins the name of a known failure among the culprits. */
const KNOWN = 'known ';

/**
 * Another bug may need the fault of a known failure, so half of the runs keep it: runs 1 and 2, which have a server's
 * classics, and then every second one. The turn changes every eight runs, so that each lane and shard has both kinds.
 */
function avoidsKnown(number: number): boolean {
  return number > 2 && (number + Math.floor((number - 1) / 8)) % 2 === 1;
}

/** Chooses each run by what earlier ones showed: new coverage, warnings and failures. It keeps that in the hunt's state. */
export class Lessons {
  /** The coverage points that each lane has reached. */
  private readonly lanes: Set<string>[];
  /** The families of the runs in progress, by their number. */
  private readonly families = new Map<number, readonly string[]>();
  /** The triggers that were left out of them. */
  private readonly avoided = new Map<number, Set<string>>();

  constructor(
    private readonly state: HuntState,
    private readonly drawer: RunDrawer,
    private readonly cluster: HuntedCluster,
    private readonly record: Pick<CampaignRecord, 'known'>,
  ) {
    this.lanes = Array.from({ length: cluster.horizon.lanes }, () => new Set());
    for (const { run, reached = [] } of state.leads)
      for (const each of reached) this.lanes[this.laneOf(run)]?.add(each);
  }

  /** @param first where in the table the run's first family lies, if it is drawn afresh */
  async choose(number: number, seed: number, first: number): Promise<RunOptions> {
    const leads = this.state.leads.filter(({ run }) => this.teaches(run, number));
    const causes = causesOf(
      this.culpritsFor(number),
      leads.slice(-RECENT_LEADS).map(({ options }) => options),
    );
    const random = new Random(seed).fork('avoided');
    const followed = followAssertion(this.drawer, this.promptLeadsFor(number), random.fork('assertions'), seed);
    let drawn = followed ? again(await followed) : await this.draw(leads, seed, first);
    for (let redraw = 1; redraw <= MOST_REDRAWS; redraw++) {
      const mayRepeat = hasCause(drawn.run, causes) && random.chance(AVOIDED);
      // A run without episodes has too few faults to lose one.
      if (!mayRepeat && (episodesIn(drawn.run) > 0 || (await this.avoiding(number, seed, drawn.run)) === drawn.run))
        break;
      drawn = await this.draw(leads, hash32(`redraw ${redraw}`, seed));
    }
    this.families.set(number, drawn.families);
    const run = await this.avoiding(number, seed, drawn.run);
    if (nemesesIn(run) > 0) return run;
    this.avoided.delete(number);
    return drawn.run;
  }

  /** Often leaves out the faults that trigger a known failure, or one that has recurred in episodes. */
  async avoiding(number: number, seed: number, drawn: RunOptions): Promise<RunOptions> {
    const known = (this.record.known?.failures ?? []).flatMap((entry) => (!entry.after && entry.with?.[0]) || []);
    const shares = new Map([
      ...triggersOf(this.culpritsFor(number)).map((trigger) => [trigger, SUSPECTED] as const),
      ...known.map((trigger) => [trigger, Number(avoidsKnown(number))] as const),
    ]);
    let run = drawn;
    for (const [trigger, share] of shares) {
      if (!new Random(seed).fork(`without ${trigger}`).chance(share)) continue;
      const rest = await withoutTrigger(run, trigger, await this.drawer.possible());
      if (!rest) continue;
      run = rest;
      getOrAdd(this.avoided, number, () => new Set()).add(trigger);
    }
    return run;
  }

  learn(number: number, run: RunSummary): void {
    const { state, drawer, cluster } = this;
    const { options, verdict, situations = [] } = run;
    const families = this.families.get(number) ?? [];
    this.families.delete(number);
    for (const trigger of this.avoided.get(number) ?? [])
      state.avoided = { ...state.avoided, [trigger]: (state.avoided?.[trigger] ?? 0) + 1 };
    this.avoided.delete(number);
    this.blame(number, run);
    const lane = this.lanes[this.laneOf(number)] as Set<string>;
    const isFull = lane.size >= (cluster.horizon.mostSituations ?? Infinity);
    const reached = isFull ? [] : situations.filter((each) => !lane.has(each));
    const ofLane = () => state.leads.filter((lead) => this.laneOf(lead.run) === this.laneOf(number));
    const cameTrue = run.cameTrue ? stillRare(run.cameTrue, ofLane()) : [];
    if (reached.length + cameTrue.length === 0) return;
    state.reached = [...new Set([...state.reached, ...reached])];
    // Do not vary long or invalid runs: their variations would be long too, or find the same failure again.
    if (options.timeLimitMs > drawer.target.scale.runMs.to || verdict === 'invalid') return;
    for (const each of reached) lane.add(each);
    state.leads.push({
      run: number,
      options,
      reached,
      ...(families.length > 0 && { families: [...families] }),
      ...(cameTrue.length > 0 && { cameTrue }),
    });
  }

  private async draw(leads: HuntState['leads'], seed: number, first?: number): Promise<Drawn> {
    const { drawer, cluster } = this;
    const random = new Random(seed).fork('lead');
    const followUp = cluster.followUp?.(random, seed);
    if (followUp) return again(await followUp);
    if (leads.length === 0 || !random.chance(cluster.horizon.varied)) {
      if (cluster.fresh) return again(await cluster.fresh(random, seed));
      const successes = leads.flatMap(({ families }) => (families ? [families] : []));
      return drawer.drawNamed(seed, { families: weighted(drawer.families, successes.slice(-RECENT_LEADS)), first });
    }
    const lead = random.pick(leads);
    return again(await (cluster.aimAt?.(lead, random, seed) ?? drawer.vary(lead.options, seed)));
  }

  private blame(number: number, run: RunSummary): void {
    const { failures, later = [], known = [], sightings = [], knownCounts = [], options } = run;
    const seen = [...failures.slice(0, 1), ...later.map(({ failure }) => failure)];
    const names = [...seen.map(nameOf), ...known.map((place) => `${KNOWN}${place + 1}`)];
    // What follows from another failure has no trigger of its own.
    const allCounts = [
      ...seen
        .map((_, place) => sightings[place])
        .map((each) => (each && causeAmong(each, sightings) ? undefined : each)),
      ...known.map((entry, place) => (this.record.known?.failures[entry]?.after ? undefined : knownCounts[place])),
    ];
    for (const [place, failure] of names.entries()) {
      const { culprits = [] } = this.state;
      const alike = culprits.filter(
        (each) => each.failure === failure && this.laneOf(each.run) === this.laneOf(number),
      );
      if (alike.length >= CULPRITS.most) continue;
      const own = episodesIn(options) > 0 ? allCounts[place] : undefined;
      const counts = own && { counts: { times: own.times, triggers: own.triggers } };
      this.state.culprits = [...culprits, { run: number, failure, traits: traitsOfRun(options), ...counts }];
    }
  }

  /** A hunt with episodes may end before its horizon, so there a failure teaches as soon as it is counted. */
  private culpritsFor(number: number): NonNullable<HuntState['culprits']> {
    const culprits = (this.state.culprits ?? []).filter(
      ({ failure }) => avoidsKnown(number) || !failure.startsWith(KNOWN),
    );
    return this.drawer.target.quarry.episodes ? culprits : culprits.filter(({ run }) => this.teaches(run, number));
  }

  /** So does a true assertion. */
  private promptLeadsFor(number: number): HuntState['leads'] {
    const { leads } = this.state;
    return this.drawer.target.quarry.episodes ? leads : leads.filter(({ run }) => this.teaches(run, number));
  }

  private laneOf(number: number): number {
    return (number - 1) % this.lanes.length;
  }

  private teaches(earlier: number, number: number): boolean {
    const { ahead } = this.cluster.horizon;
    return this.laneOf(earlier) === this.laneOf(number) && (ahead === Infinity || earlier <= number - ahead);
  }
}
