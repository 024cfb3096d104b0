import { sumByName } from '../../../core/kernel/sum-by-name.js';
import { isFileOperation } from '../../../core/ports/file-operations.js';
import type { CampaignRecord } from '../../../results/store/campaign-record.js';
import { triedFilesOf } from '../../../results/store/file-operations.js';
import type { RunOptions } from '../../../results/store/run-record.js';
import { type EpisodeSources, sumOfSources } from '../../../results/store/sources.js';
import { pointOfHash } from '../../unusual/points.js';
import type { HuntContext, Origin, TurnRuns } from '../source.js';
import type { Opening } from './opening-steps.js';
import type { Remembered } from './remembered.js';
import { leftToOtherShards } from './shard-division.js';
import { surveyOfSources } from './survey.js';
import { type NovelEpisode, tallyPlanned, tallyRun } from './tally.js';

/**
 * Run n learns from the runs up to n - lag, and waits for them. So a seed gives the same runs on any number of threads. The
 * lag is a `share` of n: the first runs teach at once, and a long hunt keeps many threads busy.
 */
const LAG = { least: 2, share: 0.4, most: 24 } as const;

interface Learned {
  readonly sources: EpisodeSources;
  readonly files: CampaignRecord['fileOperations'];
}

interface RecentRun {
  /** The tally that it was planned by. */
  before?: EpisodeSources;
  origins?: readonly Origin[];
  /** Where its follow-ups count. */
  followedAs?: Origin | undefined;
  /** The tally once it has ended. */
  after?: Learned;
}

/** Keeps the tally of a server's episodes, as each run may know it. */
export class EpisodeMemory {
  /** The tally after the last run that the next one learns from. */
  private settled: Learned;
  /** The later runs by their number. */
  private readonly recent = new Map<number, RecentRun>();
  private isSurveyed = false;
  /** What counts as tried beside this hunt's own episodes: the work of earlier nights, and of other shards. */
  private elsewhere: EpisodeSources;

  constructor(
    private readonly hunt: HuntContext,
    private readonly record: CampaignRecord,
    readonly opening: Opening,
    private readonly remembered: Remembered,
  ) {
    this.elsewhere = remembered.tally();
    // A program that has changed since the last run may have got its symbols.
    if (hunt.state.changedAfter === hunt.state.lastRun) delete record.sources?.showsFunctions;
    this.settled = learnedFrom(record);
  }

  isReady(number: number): boolean {
    return this.hunt.state.lastRun >= this.lastTeacherOf(number);
  }

  lastTeacherOf(number: number): number {
    const { shards } = this.hunt;
    const { measuring } = this.opening;
    const lag = Math.max(LAG.least * shards, Math.min(LAG.most * shards, Math.ceil(LAG.share * number)));
    return number > measuring ? Math.max(measuring, number - lag) : 0;
  }

  /** The tally by which this run is planned, with that of earlier nights. Runs that may be in progress count with the usual work of their sources. */
  async before(number: number): Promise<EpisodeSources> {
    const { recent, record } = this;
    const { drawer } = this.hunt;
    const known = recent.get(number)?.before;
    if (known) return known;
    for (const [earlier, { after }] of recent) {
      if (earlier > this.lastTeacherOf(number)) break;
      this.settled = after ?? this.settled;
      recent.delete(earlier);
    }
    drawer.target.showsFunctions = this.settled.sources.showsFunctions ?? true;
    if (number > this.opening.measuring && !this.isSurveyed) {
      const survey = await surveyOfSources(drawer);
      record.sources = sumOfSources([record.sources, ...survey]);
      const tried = leftToOtherShards(sumOfSources(survey), record.shard, this.remembered);
      this.elsewhere = sumOfSources([this.elsewhere, { tried }]);
      this.isSurveyed = true;
    }
    const before = tallyPlanned(
      sumOfSources([{ ...this.settled.sources, reached: [] }, this.elsewhere]),
      [...recent.values()].flatMap(({ origins = [] }) => origins),
    );
    recent.set(number, { before });
    return before;
  }

  /** Tells a run that crashes at file operations which of them have been tried. */
  withTriedFiles(run: RunOptions): RunOptions {
    const crashesAtFiles = run.nemeses.some(({ options }) => isFileOperation(String(options.at)));
    if (!crashesAtFiles) return run;
    return { ...run, triedFiles: sumByName([triedFilesOf(this.settled.files), this.remembered.triedFiles()]) };
  }

  expect(number: number, origins: readonly Origin[]): void {
    this.recent.set(number, { ...this.recent.get(number), origins });
  }

  expectFollowUp(number: number, origin: Origin): void {
    this.recent.set(number, { ...this.recent.get(number), followedAs: origin });
  }

  /** Counts the runs of a turn, and returns the episodes of the first that have reached new coverage. */
  count(number: number, [run, ...later]: TurnRuns): NovelEpisode[] {
    const { record } = this;
    const planned = this.recent.get(number);
    const { origins = [], followedAs } = planned ?? {};
    if (!planned) return [];
    const { sources, novel } = tallyRun(
      record.sources,
      run,
      (episode) => origins[episode - 1] as Origin,
      (point) => this.remembered.hasReached(pointOfHash(point)),
    );
    record.sources = later.reduce((sum, each) => tallyRun(sum, each, () => followedAs as Origin).sources, sources);
    planned.after = learnedFrom(record);
    return novel;
  }
}

function learnedFrom({ sources = sumOfSources([]), fileOperations }: CampaignRecord): Learned {
  return { sources, files: fileOperations };
}
