import type { Occurrence } from '../../results/store/bugs.js';
import type { RunRecord } from '../../results/store/run-record.js';
import type { ScheduledRun } from '../../results/store/schedule-file.js';
import { failingRun } from '../shrink/attempt.js';
import type { ScheduleRecorder } from '../shrink/schedule-recorder.js';
import { untilViolation } from '../shrink/until-violation.js';
import type { RunRequest } from './run-request.js';

/** All that a folder of bugs needs of a run's first new violation. It comes from memory, so the run need not be stored. */
export interface UnshrunkRun {
  readonly occurrence: Occurrence;
  readonly record: RunRecord;
  /** The run as a schedule, up to the violation. */
  readonly options: ScheduledRun;
}

/** Undefined unless the run has a new violation of which the campaign has stored no run. */
export function unshrunkRunOf(
  record: RunRecord,
  occurrences: readonly Occurrence[],
  recorder: ScheduleRecorder | undefined,
  { samples }: RunRequest,
): UnshrunkRun | undefined {
  const occurrence = occurrences.find(({ isKnown, isLater }) => !isKnown && !isLater);
  if (!recorder || !occurrence || samples?.stored.includes(occurrence.key)) return undefined;
  const options = untilViolation(failingRun(record.options, record, occurrence.failure, recorder));
  return { occurrence, record, options };
}
