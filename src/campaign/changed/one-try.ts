import type { RunOptions, RunRecord } from '../../results/store/run-record.js';
import type { Schedule } from '../../results/store/schedule.js';
import type { Try } from '../../results/store/strategy-states.js';
import { doubtOf } from '../../results/verdict/doubt.js';
import { type Failure, firstFailureOf, nameOf, sameName, showsFailure } from '../../results/verdict/failure.js';
import { Course } from '../../run/record/course.js';
import { performTrial, type TrialEnvironment } from '../../run/trial.js';
import { compareCourse, type Step, stepsOf } from './decisive-moment.js';

export interface PlayedTry extends Try {
  readonly record: RunRecord;
}

/**
 * Plays one try on this thread.
 *
 * @throws AssayError as `executeRun` does
 */
export async function playTry(
  options: RunOptions,
  failure: Failure,
  environment: TrialEnvironment,
): Promise<PlayedTry> {
  const course = new Course();
  const record = await performTrial(options, {
    ...environment,
    onEvent: course.onEvent,
    onDiskLoss: course.onDiskLoss,
  });
  return { ...tryOf(record, course, failure), record };
}

/** What a run says about a failure that it was to show. */
export function tryOf(record: RunRecord, course: Course, failure: Failure): Try {
  if (showsFailure(record, failure)) return { outcome: 'failed' };
  const other = firstFailureOf(record);
  const { schedule } = record.options;
  const unjudged = whyUnjudged(record, course, failure);
  if (unjudged) return { outcome: 'missed', why: unjudged, ...(other && { other }) };
  const comparison = schedule && compareCourse(stepsFor(schedule), course, schedule.firstLeader !== undefined);
  if (!comparison || (comparison.isReached && !comparison.isCutElsewhere))
    return { outcome: 'passed', ...(other && { other }) };
  const why = comparison.isReached ? 'a power failure truncated a file at a different offset' : comparison.how;
  return { outcome: comparison.isPlayed ? 'diverted' : 'missed', why, ...(other && { other }) };
}

/** If a schedule does not tell what its faults met, they need only come. */
function stepsFor({ faults }: Schedule): Step[] {
  const stored = stepsOf(faults);
  return stored.length > 0 ? stored : faults.map((each) => ({ ...each, met: {} }));
}

/** Why the run could not have shown the failure, whatever its course. */
function whyUnjudged(record: RunRecord, { operations }: Course, failure: Failure): string | undefined {
  const { error, cutOff, checks, counts, options } = record;
  if (error) return error.message;
  const other = firstFailureOf(record);
  if (cutOff) return other ? `the run ended at ${nameOf(other)}` : 'the run was cut off';
  const own = checks.find(({ checker }) => sameName(checker, failure.checker));
  if (own?.verdict === 'invalid')
    return `the run had ${nameOf(other ?? { rule: 'another violation', checker: own.checker })}`;
  if (own?.verdict === 'unknown') return `the check ${own.checker} could not decide`;
  if (operations.length > 0 && counts.ok === 0) return 'no operation succeeded';
  const doubt = doubtOf(record);
  // A schedule needs no more evidence than its own course.
  const isExcused = options.schedule && doubt?.reason === 'thin-evidence';
  return doubt && !isExcused ? doubt.summary.replace(/\.$/, '') : undefined;
}
