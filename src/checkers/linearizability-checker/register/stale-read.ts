import { DEADLINE_CHECK_MASK, type DeadlineCheck, noDeadline } from '../budget/deadline.js';
import { NEVER } from '../model.js';
import { CAS, eventsByRank, FAILED_CAS, READ, type RegisterHistory, WRITE } from './register-history.js';

/** An operation that found a value which was never written, or had certainly been overwritten. */
export interface StaleRead {
  readonly op: number;
  /**
   * An operation that found or wrote another value. It was called after every possible writer of the value had
   * returned, and returned before `op` was called. Absent if the value was never written.
   */
  readonly witness?: number;
}

/**
 * Finds an operation whose result contradicts a single other operation, in linear time. In practice this finds most
 * violations, even with many clients and few distinct values. `undefined` proves nothing.
 */
export function findStaleRead(history: RegisterHistory, pulse: DeadlineCheck = noDeadline): StaleRead | undefined {
  const { kinds, values, expected, callRank, returnRank, valueCount } = history;
  const events = eventsByRank(history, pulse);
  const end = events.length;

  // For each rank, consider the operations called at or after it. `first` is the one that returned first. `second` is
  // the first to return among those whose value differs from that of `first`.
  const first = new Int32Array(end + 1).fill(-1);
  const second = new Int32Array(end + 1).fill(-1);
  const returned = (op: number) => (op < 0 ? NEVER : (returnRank[op] as number));
  for (let rank = end - 1; rank >= 0; rank--) {
    if ((rank & DEADLINE_CHECK_MASK) === 0) pulse();
    let best = first[rank + 1] as number;
    let other = second[rank + 1] as number;
    const op = (events[rank] as number) - 1;
    if (op >= 0 && kinds[op] !== FAILED_CAS && returnRank[op] !== NEVER) {
      if (returned(op) < returned(best)) {
        if (best >= 0 && values[best] !== values[op]) other = best;
        best = op;
      } else if (values[op] !== values[best] && returned(op) < returned(other)) other = op;
    }
    first[rank] = best;
    second[rank] = other;
  }

  // For each value: the latest return among its writers so far. −2 means never written, and −1 marks the initial value.
  const lastReturn = new Int32Array(valueCount).fill(-2);
  lastReturn[0] = -1;
  for (let rank = 0; rank < end; rank++) {
    if ((rank & DEADLINE_CHECK_MASK) === 0) pulse();
    const event = events[rank] as number;
    if (event > 0) {
      const op = event - 1;
      if (kinds[op] !== WRITE && kinds[op] !== CAS) continue;
      const value = values[op] as number;
      lastReturn[value] = Math.max(lastReturn[value] as number, returnRank[op] as number);
    } else if (event < 0) {
      const op = -1 - event;
      if (kinds[op] !== READ && kinds[op] !== CAS) continue;
      const value = (kinds[op] === READ ? values[op] : expected[op]) as number;
      const over = lastReturn[value] as number;
      if (over === -2) return { op };
      if (over >= (callRank[op] as number)) continue;
      const candidate = first[over + 1] as number;
      const witness = candidate >= 0 && values[candidate] === value ? (second[over + 1] as number) : candidate;
      if (returned(witness) < (callRank[op] as number)) return { op, witness };
    }
  }
  return undefined;
}
