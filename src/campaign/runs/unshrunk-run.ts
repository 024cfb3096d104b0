import type { Occurrence } from '../../results/store/bugs.js';
import type { RunRecord } from '../../results/store/run-record.js';
import type { ScheduledRun } from '../../results/store/schedule-file.js';
import { sameFailure } from '../../results/verdict/failure.js';
import { failingRun } from '../shrink/attempt.js';
import type { ScheduleRecorder } from '../shrink/schedule-recorder.js';
import { untilViolation } from '../shrink/until-violation.js';
import type { RunRequest } from './run-request.js';

/** All that a folder of bugs needs of a new violation. It comes from memory, so the run need not be stored. */
export interface UnshrunkRun {
  readonly occurrence: Occurrence;
  readonly record: RunRecord;
  /** The run as a schedule, up to the violation. */
  readonly options: ScheduledRun;
}

/** One for each new failure of the run, unless the campaign has stored a run of it. */
export function unshrunkRunsOf(
  record: RunRecord,
  occurrences: readonly Occurrence[],
  recorder: ScheduleRecorder | undefined,
  { samples }: RunRequest,
): UnshrunkRun[] {
  if (!recorder) return [];
  const news = occurrences.filter(({ isKnown }) => !isKnown);
  // An entry keeps only one unshrunk schedule of a failure.
  const isFirst = (each: Occurrence) => news.find(({ failure }) => sameFailure(failure, each.failure)) === each;
  return news
    .filter((each) => isFirst(each) && !samples?.stored.includes(each.key))
    .map((occurrence) => ({
      occurrence,
      record,
      options: untilViolation(failingRun(record.options, record, occurrence.failure, recorder)),
    }));
}
