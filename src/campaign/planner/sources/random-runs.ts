import type { Scenario } from '../../../core/contracts/scenario.js';
import { hash32 } from '../../../core/kernel/hash.js';
import { Random } from '../../../core/kernel/random.js';
import { isUntried } from '../../../results/store/hunt-memory.js';
import type { HuntState } from '../../../results/store/strategy-states.js';
import type { DrawnRun } from '../../drawing/fresh-run.js';
import { goldenRatioPosition, reweighted } from '../../drawing/swarm.js';
import { followAssertion, stillRareAssertions } from '../follow-ups/rare-assertions.js';
import { aimAtMessageOrder } from '../follow-ups/second-fault.js';
import { followSuspect, updateSuspects } from '../follow-ups/suspects.js';
import { laneOf, teaches } from '../run-overlap.js';
import type { Search } from '../search.js';
import type { Plan, Source, Turn, TurnRuns } from '../source.js';
import { mixedCommandRun } from './test-commands.js';

const RANDOM_RUNS = 'random-runs';

/** The share of the runs that go after a rare assertion, while there is any. */
const AFTER_ASSERTIONS = 0.3;

/** The share of the runs that is drawn again if it would likely repeat a failure. The others may show what that leads to. */
const AVOIDED = 0.85;

/** If nearly every run repeats a failure, drawing again cannot avoid it. */
const MOST_REDRAWS = 4;

/** A scenario that no night has tried on a recent build gets this many times its weight. */
const UNTRIED_FACTOR = 4;

/** Weights are judged by this many of the latest runs with new coverage. */
const RECENT_LEADS = 24;

/** Random runs without episodes, and variations of those that have reached something new. */
export function randomRuns(search: Search): Source | undefined {
  return search.episodes ? undefined : new RandomRuns(search);
}

class RandomRuns implements Source {
  /** The coverage points that each lane has reached. */
  private readonly lanes: Set<string>[];
  private readonly table: readonly Scenario[];

  constructor(private readonly search: Search) {
    const { overlap, state, drawer, remembered } = search;
    this.table = drawer.table.map((each) =>
      remembered.isEmpty || !isUntried(remembered.tried(each.name))
        ? each
        : { ...each, weight: UNTRIED_FACTOR * each.weight },
    );
    this.lanes = Array.from({ length: overlap.lanes }, () => new Set());
    for (const { run, reached = [] } of state.leads)
      for (const each of reached) this.lanes[laneOf(overlap, run)]?.add(each);
  }

  async next({ number, seed }: Turn): Promise<Plan> {
    const { state, drawer, options, overlap, avoidance } = this.search;
    const leads = state.leads.filter(({ run }) => teaches(overlap, run, number));
    const random = new Random(seed).fork('avoided');
    const own = random.fork('assertions');
    const followed = own.chance(AFTER_ASSERTIONS) && (await followAssertion(drawer, leads, own, seed));
    let drawn = followed ? { run: followed } : await this.draw(leads, seed, goldenRatioPosition(number, options.seed));
    for (let redraw = 1; redraw <= MOST_REDRAWS; redraw++) {
      const mayRepeat = avoidance.mayRepeat(number, drawn.run) && random.chance(AVOIDED);
      // A run has too few faults to lose one.
      if (!mayRepeat && (await avoidance.of(number, seed, drawn.run)) === drawn.run) break;
      drawn = await this.draw(leads, hash32(`redraw ${redraw}`, seed));
    }
    const origins = (drawn.scenarios ?? []).map((name) => ({ source: RANDOM_RUNS, name }));
    return { options: await avoidance.ofWholeRun(number, seed, drawn.run), origins };
  }

  learn({ number }: Turn, { origins = [], isSteered }: Plan, [run]: TurnRuns): void {
    if (isSteered) return;
    const { state, drawer, overlap } = this.search;
    const { options, verdict, situations = [] } = run;
    if (drawer.kind === 'processes') state.suspects = updateSuspects(run, state.suspects);
    const lane = this.lanes[laneOf(overlap, number)] as Set<string>;
    const isFull = lane.size >= (overlap.mostSituations ?? Infinity);
    const reached = isFull ? [] : situations.filter((each) => !lane.has(each));
    const ofLane = () => state.leads.filter((lead) => laneOf(overlap, lead.run) === laneOf(overlap, number));
    const cameTrue = run.cameTrue ? stillRareAssertions(run.cameTrue, ofLane()) : [];
    if (reached.length + cameTrue.length === 0) return;
    state.reached = [...new Set([...state.reached, ...reached])];
    // Do not vary long or invalid runs: their variations would be long too, or find the same failure again.
    if (options.timeLimitMs > drawer.target.scale.runMs.to || verdict === 'invalid') return;
    for (const each of reached) lane.add(each);
    const families = origins.flatMap(({ source, name }) => (source === RANDOM_RUNS && name) || []);
    state.leads.push({
      run: number,
      options,
      reached,
      ...(families.length > 0 && { families }),
      ...(cameTrue.length > 0 && { cameTrue }),
    });
  }

  /** @param first where in the table the run's first scenario lies, if it is drawn afresh */
  private async draw(leads: HuntState['leads'], seed: number, first?: number): Promise<DrawnRun> {
    const { drawer, state, overlap } = this.search;
    const random = new Random(seed).fork('lead');
    const followUp = followSuspect(drawer, state.suspects ?? [], random, seed);
    if (followUp) return { run: await followUp };
    if (leads.length === 0 || !random.chance(overlap.varied)) {
      if (!drawer.hasClients) return mixedCommandRun(drawer, random, seed);
      const successes = leads.flatMap(({ families }) => (families ? [families] : []));
      return drawer.firstPossible(seed, { table: reweighted(this.table, successes.slice(-RECENT_LEADS)), first });
    }
    const lead = random.pick(leads);
    if (!drawer.hasClients) return { run: { ...lead.options, seed } };
    const aimed = drawer.kind === 'untraced' ? aimAtMessageOrder(drawer, lead, random, seed) : undefined;
    return { run: await (aimed ?? drawer.vary(lead.options, seed)) };
  }
}
