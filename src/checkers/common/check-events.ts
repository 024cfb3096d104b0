import type { Checker, CheckResult } from '../../core/contracts/checker.js';
import type { RunEvent } from '../../core/history/events.js';

/**
 * Checks a recorded run: passes every event to the checkers that read it, then collects their results.
 *
 * @param batches the events in order. Awaiting each event would cost a seventh of the check's time.
 * @param budgetMs time for the `conclude` of each checker, in milliseconds
 */
export async function checkEvents(
  batches: Iterable<Iterable<RunEvent>> | AsyncIterable<Iterable<RunEvent>>,
  checkers: readonly Checker[],
  budgetMs: number,
): Promise<CheckResult[]> {
  for await (const events of batches) for (const event of events) showTo(checkers, event);
  const results: CheckResult[] = [];
  for (const checker of checkers) results.push(await checker.conclude(budgetMs));
  return results;
}

function showTo(checkers: readonly Checker[], event: RunEvent): void {
  const stream = event.kind === 'trace' ? 'trace' : 'history';
  for (const checker of checkers) {
    if (checker.reads === stream) checker.observe(event);
    else if (event.kind === 'fault') checker.afterFault?.(event);
    if (stream === 'history') checker.observeHistory?.(event);
  }
}
