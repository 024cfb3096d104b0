import { hash32 } from '../../core/kernel/hash.js';
import { Random } from '../../core/kernel/random.js';
import type { CampaignRecord } from '../../results/store/campaign-record.js';
import type { RunOptions } from '../../results/store/run-record.js';
import type { HuntState } from '../../results/store/strategy-states.js';
import type { DrawnRun } from '../drawing/fresh-run.js';
import { goldenRatioPosition, reweightFamilies } from '../drawing/swarm.js';
import type { RunSummary } from '../runs/run-summary.js';
import { FailureAvoidance } from './avoidance.js';
import { causesOf, hasCause } from './causes.js';
import type { HuntContext, HuntedCluster, NextRunChooser } from './clusters/hunted-cluster.js';
import { followAssertion, stillRareAssertions } from './follow-ups/rare-assertions.js';
import { ownPluginRun } from './own-plugins.js';
import type { PlayedScenarios } from './played-scenarios.js';
import { steadyRun } from './steady-runs.js';

/** One run in this many has a lasting fault. The first comes just after the standard scenarios. */
const STEADY_EVERY = 15;

/** The share of the runs that go after a rare assertion, while there is any. */
const AFTER_ASSERTIONS = 0.3;

/** The share of the runs that is drawn again if it would likely repeat a failure. The others may show what that leads to. */
const AVOIDED = 0.85;

/** If nearly every run repeats a failure, drawing again cannot avoid it. */
const MOST_REDRAWS = 4;

/** Weights and causes are judged by this many of the latest runs with new coverage. */
const RECENT_LEADS = 24;

/**
 * Chooses runs that have no episodes: the standard scenarios, one run for each of the user's plugins, and then random runs
 * and variations of those with new coverage.
 */
export class PlainRunChooser implements NextRunChooser {
  private readonly avoidance: FailureAvoidance;
  /** The coverage points that each lane has reached. */
  private readonly lanes: Set<string>[];
  /** The families of the runs in progress, by their number. */
  private readonly families = new Map<number, readonly string[]>();
  /** The standard scenarios that lost their runs before the hunt was resumed. */
  private readonly interrupted: Set<string>;
  private runsAfterScenarios = 0;

  constructor(
    private readonly hunt: HuntContext,
    private readonly cluster: HuntedCluster,
    private readonly scenarios: PlayedScenarios,
    record: CampaignRecord,
  ) {
    this.avoidance = new FailureAvoidance(hunt, record, cluster.horizon.lanes, this.teaches.bind(this));
    const { interrupted = [], unplayed = [] } = hunt.state.classics ?? {};
    this.interrupted = new Set(interrupted.filter((name) => unplayed.includes(name)));
    this.lanes = Array.from({ length: cluster.horizon.lanes }, () => new Set());
    for (const { run, reached = [] } of hunt.state.leads)
      for (const each of reached) this.lanes[this.laneOf(run)]?.add(each);
  }

  async choose(number: number, seed: number): Promise<RunOptions> {
    return (
      (await this.scenario(number, seed)) ??
      (await this.ofPlugin(number, seed)) ??
      (await this.steady(number, seed)) ??
      this.guided(number, seed)
    );
  }

  learn(number: number, run: RunSummary): void {
    const { cluster } = this;
    const { state, drawer } = this.hunt;
    const { options, verdict, situations = [] } = run;
    const families = this.families.get(number) ?? [];
    this.families.delete(number);
    this.avoidance.learn(number, run);
    const lane = this.lanes[this.laneOf(number)] as Set<string>;
    const isFull = lane.size >= (cluster.horizon.mostSituations ?? Infinity);
    const reached = isFull ? [] : situations.filter((each) => !lane.has(each));
    const ofLane = () => state.leads.filter((lead) => this.laneOf(lead.run) === this.laneOf(number));
    const cameTrue = run.cameTrue ? stillRareAssertions(run.cameTrue, ofLane()) : [];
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

  private async scenario(number: number, seed: number): Promise<RunOptions | undefined> {
    const possible = await this.scenarios.possible();
    // Runs in real time measure in between, so their numbers say nothing.
    const next = possible.findIndex(({ name }) => this.hunt.state.classics?.unplayed.includes(name));
    const due =
      this.cluster.horizon.ahead === Infinity
        ? next >= 0 && possible.splice(next, 1)[0]
        : (possible[number - 1] ?? possible.find(({ name }) => this.interrupted.has(name)));
    if (!due) return undefined;
    this.interrupted.delete(due.name);
    const { run, families = [] } = await this.hunt.drawer.drawScenario(due, seed);
    const isAvoided = (await this.avoidance.of(number, seed, run)) !== run;
    if (isAvoided || !families.includes(due.name)) this.scenarios.giveUp([due.name]);
    if (isAvoided) return undefined;
    this.scenarios.expect(number, families);
    return run;
  }

  private async ofPlugin(number: number, seed: number): Promise<RunOptions | undefined> {
    const { fresh, horizon } = this.cluster;
    if (fresh) return undefined;
    const scenarios = await this.scenarios.possible();
    const index = horizon.ahead === Infinity ? this.runsAfterScenarios++ : number - 1 - scenarios.length;
    const run = await ownPluginRun(this.hunt.drawer, index, seed);
    return run && this.avoidance.of(number, seed, run);
  }

  private async steady(number: number, seed: number): Promise<RunOptions | undefined> {
    if (number % STEADY_EVERY !== 0) return undefined;
    const run = await steadyRun(await this.hunt.drawer.possible(), number / STEADY_EVERY - 1, seed);
    return run && this.avoidance.of(number, seed, run);
  }

  private async guided(number: number, seed: number): Promise<RunOptions> {
    const { avoidance } = this;
    const { state, drawer, options } = this.hunt;
    const leads = state.leads.filter(({ run }) => this.teaches(run, number));
    const causes = causesOf(
      avoidance.culpritsFor(number),
      leads.slice(-RECENT_LEADS).map((lead) => lead.options),
    );
    const random = new Random(seed).fork('avoided');
    const own = random.fork('assertions');
    const followed = own.chance(AFTER_ASSERTIONS) && (await followAssertion(drawer, leads, own, seed));
    let drawn = followed ? { run: followed } : await this.draw(leads, seed, goldenRatioPosition(number, options.seed));
    for (let redraw = 1; redraw <= MOST_REDRAWS; redraw++) {
      const mayRepeat = hasCause(drawn.run, causes) && random.chance(AVOIDED);
      // A run has too few faults to lose one.
      if (!mayRepeat && (await avoidance.of(number, seed, drawn.run)) === drawn.run) break;
      drawn = await this.draw(leads, hash32(`redraw ${redraw}`, seed));
    }
    this.families.set(number, drawn.families ?? []);
    return avoidance.ofWholeRun(number, seed, drawn.run);
  }

  /** @param first where in the table the run's first family lies, if it is drawn afresh */
  private async draw(leads: HuntState['leads'], seed: number, first?: number): Promise<DrawnRun> {
    const { cluster } = this;
    const { drawer } = this.hunt;
    const random = new Random(seed).fork('lead');
    const followUp = cluster.followUp?.(random, seed);
    if (followUp) return { run: await followUp };
    if (leads.length === 0 || !random.chance(cluster.horizon.varied)) {
      if (cluster.fresh) return { run: await cluster.fresh(random, seed) };
      const successes = leads.flatMap(({ families }) => (families ? [families] : []));
      return drawer.firstPossible(seed, {
        families: reweightFamilies(drawer.families, successes.slice(-RECENT_LEADS)),
        first,
      });
    }
    const lead = random.pick(leads);
    return { run: await (cluster.aimAt?.(lead, random, seed) ?? drawer.vary(lead.options, seed)) };
  }

  private laneOf(number: number): number {
    return (number - 1) % this.lanes.length;
  }

  private teaches(earlier: number, number: number): boolean {
    const { ahead } = this.cluster.horizon;
    return this.laneOf(earlier) === this.laneOf(number) && (ahead === Infinity || earlier <= number - ahead);
  }
}
