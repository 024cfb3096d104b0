import { DEADLINE_CHECK_MASK } from '../../../linearizability-checker/budget/deadline.js';
import type { ScanContext } from './key-accesses.js';

/** A numbering of all states in which a read can find a key. */
export interface KeyStateNumbering {
  readonly count: number;
  /** The state that this read found, or -1 if it is unknown or ambiguous. */
  readonly foundBy: (operation: number) => number;
}

/** The transactions that read each state. Those of state s are at `offsets[s]` up to but excluding `offsets[s + 1]`. */
export interface ReadersByState {
  readonly offsets: Int32Array;
  readonly transactions: Int32Array;
}

export function readersOf({ log, accesses, pulse }: ScanContext, states: KeyStateNumbering): ReadersByState {
  const offsets = new Int32Array(states.count + 1);
  for (let operation = 0; operation < log.operations; operation++) {
    if ((operation & DEADLINE_CHECK_MASK) === 0) pulse();
    const state = log.writesAt(operation) ? -1 : states.foundBy(operation);
    if (state >= 0) (offsets[state + 1] as number)++;
  }
  for (let state = 0; state < states.count; state++) (offsets[state + 1] as number) += offsets[state] as number;
  const next = offsets.slice(0, states.count);
  const transactions = new Int32Array(offsets[states.count] as number);
  for (let operation = 0; operation < log.operations; operation++) {
    if ((operation & DEADLINE_CHECK_MASK) === 0) pulse();
    const state = log.writesAt(operation) ? -1 : states.foundBy(operation);
    if (state >= 0) transactions[(next[state] as number)++] = accesses.transaction[operation] as number;
  }
  return { offsets, transactions };
}
