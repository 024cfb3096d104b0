import type { Checker } from '../../../core/contracts/checker.js';
import type { InvokeEvent, ProcessId, RunEvent } from '../../../core/history/events.js';
import { guarantee } from './checker.js';

/**
 * Checks that a queue loses nothing (`total-queue`) in a run whose final operations dequeue until nothing is left. A
 * final dequeue that finds the queue empty counts as a drain. In most runs, faults leave some dequeues with an unknown
 * outcome, and repeating the run would not help. So a missing value that such a dequeue may have removed is only a
 * finding to review.
 */
export function drainedQueue(): Checker {
  const checker = guarantee('total-queue', { excusesRemovals: true });
  /** Events of the final phase. They are buffered, because only its completion shows whether a dequeue is a drain. */
  const final: RunEvent[] = [];
  let isFinal = false;
  return {
    name: checker.name,
    reads: 'history',
    class: 'needs-end',
    observe(event) {
      if (event.kind === 'phase') isFinal ||= event.phase === 'final';
      if (isFinal) final.push(event);
      else checker.observe(event);
    },
    conclude(budgetMs) {
      for (const event of withDrains(final)) checker.observe(event);
      return checker.conclude(budgetMs);
    },
  };
}

function withDrains(events: readonly RunEvent[]): readonly RunEvent[] {
  const running = new Map<ProcessId, InvokeEvent>();
  const drains = new Set<RunEvent>();
  for (const event of events) {
    if (event.kind === 'invoke') running.set(event.process, event);
    if (event.kind !== 'ok' || event.f !== 'dequeue' || (event.value ?? null) !== null) continue;
    const invoke = running.get(event.process);
    if (invoke) drains.add(invoke).add(event);
  }
  return events.map((event) => {
    if (!drains.has(event)) return event;
    return event.kind === 'ok' ? { ...event, f: 'drain', value: [] } : ({ ...event, f: 'drain' } as InvokeEvent);
  });
}
