import type { ClientRequest } from '../../core/contracts/protocol.js';
import type { Value } from '../../core/history/events.js';

/**
 * Lists the keys that a command reads or writes, plus the client's session. Two commands conflict if their lists
 * overlap (PolarFS compares block ranges instead). The session is listed because each command also updates the
 * session's latest outcome, which is replicated state.
 */
export function touchedBy({ operation, session }: ClientRequest): string[] {
  const { f, key = '', value } = operation;
  const touched = f === 'txn' && Array.isArray(value) ? keysOfSteps(value) : [`key ${key}`];
  if (session !== undefined) touched.push(`session ${session.client}`);
  return touched;
}

function keysOfSteps(steps: readonly Value[]): string[] {
  const keys = new Set<string>();
  for (const step of steps) if (Array.isArray(step)) keys.add(`key ${(step as readonly Value[])[1]}`);
  return [...keys];
}

export function areInConflict(touched: readonly string[], others: readonly string[]): boolean {
  return touched.some((item) => others.includes(item));
}
