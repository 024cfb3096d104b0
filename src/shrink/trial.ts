import { AssayError } from '../kernel/errors.js';
import type { Micros } from '../kernel/units.js';
import { performTrial, type TrialEnvironment } from '../run/trial.js';
import type { RunRecord } from '../store/run-record.js';
import type { ScheduledRun } from '../store/schedule-file.js';
import { findingOf } from '../verdict/failure.js';
import { provenAtUs } from '../verdict/findings.js';
import { ScheduleRecorder } from './schedule-recorder.js';

/** A run that broke the rule which its schedule is to show. */
export interface FailingSchedule {
  readonly options: ScheduledRun;
  readonly record: RunRecord;
  /** When the violation was complete, in the schedule's time. Negative before the load; Infinity if it has no time. */
  readonly atUs: Micros;
  /** Number of operations until then. */
  readonly operations: number;
}

/** Performs the run. Undefined unless it breaks its rule, and also if its options exclude each other. */
export async function failingSchedule(
  options: ScheduledRun,
  environment: TrialEnvironment & { readonly onStored?: (record: RunRecord) => void },
): Promise<FailingSchedule | undefined> {
  const recorder = new ScheduleRecorder();
  let record: RunRecord;
  try {
    record = await performTrial(options, { ...environment, onEvent: recorder.observe });
  } catch (error) {
    if (error instanceof AssayError && (error.code === 'bad-option' || error.code === 'unsupported')) return undefined;
    throw error;
  }
  if (environment.store) environment.onStored?.(record);
  const finding = options.schedule.shows && findingOf(record.checks, options.schedule.shows);
  if (finding === undefined || record.error) return undefined;
  const atUs = provenAtUs(finding.anomaly) - recorder.startUs;
  return { options, record, atUs, operations: recorder.operationsUntil(atUs) };
}
