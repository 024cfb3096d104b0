import { Random } from '../../../core/kernel/random.js';
import { isFileOperation } from '../../../core/ports/file-operations.js';
import type { CampaignRecord } from '../../../results/store/campaign-record.js';
import { triedFilesOf } from '../../../results/store/file-operations.js';
import { episodeNumbers, episodeOf, type RunOptions } from '../../../results/store/run-record.js';
import {
  type EpisodeSources,
  type EpisodeSourcesDelta,
  STANDARD_EPISODE_SOURCE,
  sumOfSources,
} from '../../../results/store/sources.js';
import { findPlugin } from '../../../run/catalogue/catalogue.js';
import type { RunWithEpisodes } from '../../drawing/draw-episodes.js';
import type { RunSummary } from '../../runs/run-summary.js';
import { FailureAvoidance } from '../avoidance.js';
import type { HuntContext, NextRunChooser, WarningChooser } from '../clusters/hunted-cluster.js';
import { stillRareAssertions } from '../follow-ups/rare-assertions.js';
import type { PlayedScenarios } from '../played-scenarios.js';
import { MAX_COVERAGE_POINTS } from '../run-overlap.js';
import { singleFaults } from './combinations.js';
import type { OpeningRuns } from './opening.js';
import { type EpisodePlan, planOf, RunPlanner } from './run-planner.js';
import { isLeftOut, sourcesFor } from './sources.js';
import { type EpisodeOrigin, tallyPlanned, tallyRun } from './tally.js';
import { affordableWarning, WARNINGS_SOURCE } from './warnings.js';

/**
 * Run n learns from the runs up to n - lag, and waits for them. So a seed gives the same runs on any number of threads. The
 * lag is a `share` of n: the first runs teach at once, and a long hunt keeps many threads busy.
 */
const LAG = { least: 2, share: 0.4, most: 24 } as const;

interface Learned {
  readonly sources: EpisodeSources;
  readonly files: CampaignRecord['fileOperations'];
}

interface PlannedRun {
  readonly origins: readonly EpisodeOrigin[];
  /** The tally that it was planned by. */
  readonly before: EpisodeSources;
  /** The kind of warning from which it was continued. */
  followedKind?: string | undefined;
  /** The tally once it has ended. */
  tally?: Learned;
}

function learnedFrom({ sources = sumOfSources([]), fileOperations }: CampaignRecord): Learned {
  return { sources, files: fileOperations };
}

/** The scenario of each episode that is left after avoiding a failure. Undefined for one that has lost a step. */
function wholeScenariosIn(left: RunOptions, { run, episodes }: RunWithEpisodes): (string | undefined)[] {
  const stepsOf = ({ nemeses }: RunOptions, episode: number): number =>
    nemeses.filter((each) => episodeOf(each) === episode && each.options.after !== 'episode').length;
  return episodeNumbers(left).map((episode) =>
    stepsOf(left, episode) === stepsOf(run, episode) ? episodes[episode - 1]?.scenario : undefined,
  );
}

/** Chooses the runs of a server in the simulator: the opening, and then episodes from the sources. */
export class EpisodeSearch implements NextRunChooser {
  private readonly avoidance: FailureAvoidance;
  /** The tally after the last run that the next one learns from. */
  private settled: Learned;
  /** The later runs by their number. */
  private readonly recent = new Map<number, PlannedRun>();
  private isSurveyed = false;

  constructor(
    private readonly hunt: HuntContext,
    private readonly opening: OpeningRuns,
    private readonly scenarios: PlayedScenarios,
    private readonly record: CampaignRecord,
  ) {
    // A run that repeats a failure is costly, so a failure teaches as soon as it is counted.
    this.avoidance = new FailureAvoidance(hunt, record, 1, () => true);
    // A program that has changed since the last run may have got its symbols.
    if (hunt.state.changedAfter === hunt.state.lastRun) delete record.sources?.showsFunctions;
    this.settled = learnedFrom(record);
  }

  isReady(number: number): boolean {
    return this.hunt.state.lastRun >= this.lastTeacherOf(number);
  }

  async choose(number: number, seed: number): Promise<RunOptions> {
    const { avoidance, scenarios } = this;
    const sources = this.tallyBefore(number);
    this.hunt.drawer.target.showsFunctions = this.settled.sources.showsFunctions ?? true;
    if (number > this.opening.measuring && !this.isSurveyed) await this.survey();
    const standard = await this.opening.draw(number, seed, scenarios, sources.startCost);
    const { run, origins } = standard
      ? planOf(STANDARD_EPISODE_SOURCE, standard.run)
      : await this.plan(number, seed, sources);
    const left = number === this.opening.measuring ? run : await avoidance.ofWholeRun(number, seed, run);
    if (standard) {
      const whole = wholeScenariosIn(left, standard);
      scenarios.expect(number, whole);
      scenarios.giveUp(standard.due.filter((name) => !whole.includes(name)));
    }
    this.recent.set(number, { origins, before: sources });
    const crashesAtFiles = left.nemeses.some(({ options }) => isFileOperation(String(options.at)));
    return crashesAtFiles ? { ...left, triedFiles: triedFilesOf(this.settled.files) } : left;
  }

  /** A run gets one continuation. That needs the pace, so the run that measures gets none. */
  warningChooser(number: number): WarningChooser {
    const planned = this.recent.get(number);
    const isOff = number <= this.opening.measuring || isLeftOut(WARNINGS_SOURCE, this.hunt.drawer.target);
    return (warnings, made) => {
      if (!planned || isOff || made > 0) return undefined;
      const chosen = affordableWarning(planned.before, warnings);
      planned.followedKind = chosen?.warned.kind;
      return chosen;
    };
  }

  learn(number: number, run: RunSummary, later: readonly RunSummary[]): void {
    const { record } = this;
    const { state } = this.hunt;
    const planned = this.recent.get(number);
    if (!planned) return;
    const { sources, novel } = tallyRun(
      record.sources,
      run,
      (episode) => planned.origins[episode - 1] as EpisodeOrigin,
    );
    const followed = {
      source: WARNINGS_SOURCE,
      parts: [planned.followedKind ?? ''],
    };
    record.sources = later.reduce((sum, each) => tallyRun(sum, each, () => followed).sources, sources);
    planned.tally = learnedFrom(record);
    this.avoidance.learn(number, run);
    if (state.reached.length < MAX_COVERAGE_POINTS)
      state.reached = [...new Set([...state.reached, ...(run.situations ?? [])])];
    const cameTrue = run.verdict === 'invalid' ? [] : stillRareAssertions(run.cameTrue ?? [], state.leads);
    // In the first run, everything is new.
    const varied = number > this.opening.measuring && run.options.audits && run.verdict !== 'unknown' ? novel : [];
    if (cameTrue.length + varied.length > 0)
      state.leads.push({ run: number, options: run.options, cameTrue, novel: varied });
  }

  private lastTeacherOf(number: number): number {
    const { shards } = this.hunt;
    const { measuring } = this.opening;
    const lag = Math.max(LAG.least * shards, Math.min(LAG.most * shards, Math.ceil(LAG.share * number)));
    return number > measuring ? Math.max(measuring, number - lag) : 0;
  }

  private tallyBefore(number: number): EpisodeSources {
    for (const [earlier, { tally }] of this.recent) {
      if (earlier > this.lastTeacherOf(number)) break;
      this.settled = tally ?? this.settled;
      this.recent.delete(earlier);
    }
    return tallyPlanned(
      this.settled.sources,
      [...this.recent.values()].flatMap(({ origins }) => origins),
    );
  }

  private async plan(number: number, seed: number, sources: EpisodeSources): Promise<EpisodePlan> {
    const { drawer, state } = this.hunt;
    const leads = state.leads.filter(({ run }) => run <= this.lastTeacherOf(number));
    const given = { drawer, seed, leads, shard: (this.record.shard?.index ?? 1) - 1 };
    // The user's nemeses may leave only the faults that repeat a failure, or none at all.
    for (const avoiding of [
      (run: RunOptions) => this.avoidance.of(number, seed, run),
      async (run: RunOptions) => run,
    ]) {
      const plan = await new RunPlanner({ ...given, avoiding }, sources).plan();
      if (plan) return plan;
    }
    return planOf('random-runs', await drawer.draw(seed));
  }

  /** Notes what the sources have for this cluster, so that the report can say what was never tried. */
  private async survey(): Promise<void> {
    const { drawer } = this.hunt;
    const { target } = drawer;
    const cluster = await drawer.clusterOf(target.plain(0));
    const context = { ...cluster, drawer, seed: 0, random: new Random(0), leads: [], tried: () => 0 };
    const parts: EpisodeSourcesDelta[] = [];
    for (const source of sourcesFor(target)) {
      const scenarios: string[] = [];
      for (const { name, schedule } of (await source.scenarios?.(context)) ?? [])
        if (name && !scenarios.includes(name) && (await cluster.possible.firstOf([schedule]))) scenarios.push(name);
      for (const { name, run } of (await source.runs?.(context)) ?? []) if (name && run) scenarios.push(name);
      if (scenarios.length > 0) parts.push({ bySource: { [source.name]: { scenarios } } });
    }
    for (const { name, options } of await singleFaults(cluster.possible)) {
      const nemesis = findPlugin('nemesis', name, target.catalogue.nemeses);
      const [kind] = nemesis.needs(nemesis.options.parse(options));
      if (kind) parts.push({ faults: { [kind]: 0 } });
    }
    this.record.sources = sumOfSources([this.record.sources, ...parts]);
    this.isSurveyed = true;
  }
}
