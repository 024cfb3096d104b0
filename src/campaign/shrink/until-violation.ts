import { usFromMs } from '../../core/kernel/units.js';
import type { RunFolder } from '../../results/store/results.js';
import type { ScheduledRun } from '../../results/store/schedule-file.js';
import type { FailureId } from '../../results/verdict/failure.js';
import { withFailingSetup } from '../../run/record/setup.js';
import { type FailingRun, readFailingRun } from './attempt.js';
import { endingAt } from './simpler-schedules.js';

/** With another timing, a violation may come this much later. */
const MARGIN_MS = 3000;

/** The schedule of a stored run up to its violation. See {@link readFailingRun} for `fromUs`. */
export async function scheduleUntilViolation(
  folder: RunFolder,
  failure: FailureId,
  fromUs?: number,
): Promise<ScheduledRun> {
  return untilViolation(await readFailingRun(folder, failure, fromUs));
}

/** The schedule of a run up to its violation. */
export function untilViolation({ scheduled, atUs, record }: FailingRun): ScheduledRun {
  if (scheduled.schedule.scripts) return withFailingSetup(scheduled, record);
  const endUs = 1000 * Math.ceil(Math.max(0, atUs) / 1000) + usFromMs(MARGIN_MS);
  const ended = endUs < usFromMs(scheduled.timeLimitMs) ? endingAt(scheduled, endUs) : scheduled;
  const { operations: _, ...untimed } = ended.schedule;
  return withFailingSetup(record.virtualTime ? ended : { ...ended, schedule: untimed }, record);
}
