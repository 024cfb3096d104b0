import type { Outcome, Value } from '../../core/history/events.js';
import { hash32, mix32 } from '../../core/kernel/hash.js';

/**
 * A hash of the replicated state, for the trace. It is the sum, modulo 2³¹, of one hash per key with its value and one
 * per session with its outcome. So a command only has to subtract the old hash of what it changes and add the new one.
 * The hash has 31 bits because V8 stores such numbers without allocating.
 *
 * A sum ignores order, so the hash does not cover the order of the sessions, which decides which one is dropped next.
 */
export type StateHash = number;

/** Hash of the empty state. */
export const EMPTY_HASH: StateHash = 0;

/** Hash of a list before its first item. */
export const EMPTY_LIST_HASH = 0x7f4a7c15;

/** The hash of a state after one of its parts changed: `removed` is the part's old hash, `added` its new one. */
export function changed(total: StateHash, removed: number, added: number): StateHash {
  return (total - removed + added) & 0x7fffffff;
}

/** Combines two hashes into one. The order of the arguments matters. */
export function combine(left: number, right: number): number {
  return mix32((Math.imul(left, 0x9e3779b1) + right) | 0) | 0;
}

export function hashText(text: string, basis?: number): number {
  return hash32(text, basis) | 0;
}

/** Equal for values with the same JSON text, because snapshots store JSON. */
export function hashValue(value: Value): number {
  if (typeof value === 'number') {
    const low = value | 0;
    return low === value ? mix32(low ^ 0x2545f491) | 0 : hashText(String(value), 0x1b873593);
  }
  return typeof value === 'string' ? hashText(value) : hashText(JSON.stringify(value), 0x85ebca77);
}

export function hashOutcome(outcome: Outcome): number {
  switch (outcome.type) {
    case 'ok':
      return outcome.value === undefined ? 1 : combine(1, hashValue(outcome.value));
    case 'fail':
      return combine(2, hashText(outcome.error));
    case 'info':
      return combine(3, hashText(outcome.error));
  }
}
