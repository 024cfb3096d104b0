import { sumByName } from '../../../core/kernel/sum-by-name.js';
import { isFileOperation } from '../../../core/ports/file-operations.js';
import type { CampaignRecord } from '../../../results/store/campaign-record.js';
import { triedFilesOf } from '../../../results/store/file-operations.js';
import { countEpisodes, type RunOptions } from '../../../results/store/run-record.js';
import { type EpisodeSources, type EpisodeSourcesDelta, sumOfSources } from '../../../results/store/sources.js';
import type { RunSummary } from '../../runs/run-summary.js';
import { pointOfHash } from '../../unusual/points.js';
import type { RunOverlap } from '../run-overlap.js';
import type { HuntContext, Origin, Plan } from '../source.js';
import type { Remembered } from './remembered.js';
import { leftToOtherShards } from './shard-division.js';
import { type NovelEpisode, Tally, tallyRun } from './tally.js';

/** What the turns up to some number have tried and reached. */
interface Learned {
  readonly sources: EpisodeSources;
  readonly files: Readonly<Record<string, number>>;
}

interface RecentTurn {
  readonly plan: Plan;
  origins: readonly Origin[];
  /** Undefined until its run has ended. */
  after?: Learned;
}

/**
 * Keeps the tally of a server's episodes, as each turn may know it. A turn knows the results only of those that are far
 * enough back to have ended, and the plans of the others. So a seed gives the same runs on any number of threads.
 */
export class EpisodeLedger {
  /** The episodes of the latest counted run that have reached new coverage. */
  novel: readonly NovelEpisode[] = [];
  /** What the next turn may know. */
  private settled: Learned;
  /** The same after the last counted turn. The record also has the follow-ups, which come at any time. */
  private latest: Learned;
  private readonly recent = new Map<number, RecentTurn>();
  /** What counts as tried beside this hunt's own episodes: the work of earlier nights, and of other shards. */
  private elsewhere: EpisodeSources;

  /** @param measuring the number of the run that measures the cluster */
  constructor(
    hunt: HuntContext,
    private readonly record: CampaignRecord,
    private readonly remembered: Remembered,
    private readonly overlap: RunOverlap,
    readonly measuring: number,
  ) {
    const { target } = hunt.drawer;
    this.elsewhere = remembered.tally();
    // A program that has changed since the last run may have got its symbols.
    if (hunt.state.changedAfter === hunt.state.lastRun) delete record.sources?.showsFunctions;
    target.showsFunctions = record.sources?.showsFunctions ?? true;
    target.startCost = record.sources?.startCost;
    this.latest = { sources: record.sources ?? sumOfSources([]), files: triedFilesOf(record.fileOperations) };
    this.settled = this.latest;
  }

  /** The work of the turns that have been counted. */
  get work(): number {
    return Object.values(this.latest.sources.bySource).reduce((sum, { work }) => sum + work, 0);
  }

  /** The tally by which the turn with this number is planned. */
  before(number: number): Tally {
    const { recent } = this;
    for (const [earlier, { after }] of recent) {
      if (earlier > number - this.overlap.ahead) break;
      this.settled = after ?? this.settled;
      recent.delete(earlier);
    }
    const tally = new Tally(this.settled.sources, this.elsewhere);
    for (const { origins } of recent.values()) for (const origin of origins) tally.add(origin);
    return tally;
  }

  addSurvey(survey: EpisodeSourcesDelta): void {
    const { record } = this;
    record.sources = sumOfSources([record.sources, survey]);
    const tried = leftToOtherShards(sumOfSources([survey]), record.shard, this.remembered);
    this.elsewhere = sumOfSources([this.elsewhere, { tried }]);
  }

  /** Tells a run that crashes at file operations which of them have been tried. */
  withTriedFiles(run: RunOptions): RunOptions {
    const crashesAtFiles = run.nemeses.some(({ options }) => isFileOperation(String(options.at)));
    return crashesAtFiles ? { ...run, triedFiles: sumByName([this.settled.files, this.remembered.triedFiles()]) } : run;
  }

  expect(number: number, plan: Plan): void {
    this.recent.set(number, { plan, origins: plan.origins ?? [] });
  }

  count(number: number, plan: Plan, run: RunSummary): void {
    const { record, latest } = this;
    const { origins = [] } = plan;
    const originOf = (episode: number) => (origins[episode - 1] ?? origins[0]) as Origin;
    record.sources = tallyRun(record.sources, run, originOf).sources;
    this.novel = [];
    const turn = this.recent.get(number);
    if (turn?.plan !== plan) return;
    const isOld = (point: number) => this.remembered.hasReached(pointOfHash(point));
    const { sources, novel } = tallyRun(latest.sources, run, originOf, isOld);
    this.novel = novel;
    this.latest = { sources, files: sumByName([latest.files, triedFilesOf(run.fileOperations)]) };
    turn.after = this.latest;
    // A violation ends a run early. The hunt reacts to it at once, so the other episodes are due again.
    if (run.verdict === 'invalid') turn.origins = origins.slice(0, countEpisodes(run.options) || 1);
  }
}
