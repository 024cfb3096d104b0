import type { ClientRequest } from '../../core/contracts/protocol.js';
import type { Value } from '../../core/history/events.js';

/**
 * What a command reads or writes. PolarFS compares ranges of blocks; here it is keys, and the client's session, because
 * the replicated state also holds the latest outcome of each session.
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
