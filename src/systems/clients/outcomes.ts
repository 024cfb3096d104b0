import { CAS_MISMATCH } from '../../checkers/models/history-words.js';
import type { Outcome, Value } from '../../core/history/events.js';

/**
 * Constructors for the outcomes that a client can return. `casMismatch`, `insufficient` and `noSuchAccount` are
 * failures that checkers recognize: the operation was executed, so its refusal is evidence about the state.
 *
 * @example return result === null ? outcomes.casMismatch() : outcomes.ok();
 */
export const outcomes = {
  /** The operation took effect. A read passes the JSON value that it found, or null for a missing key. */
  ok: (value?: unknown): Outcome => (value === undefined ? { type: 'ok' } : { type: 'ok', value: value as Value }),
  /** The compare-and-set found a different value than expected, so it changed nothing. */
  casMismatch: (): Outcome => ({ type: 'fail', error: CAS_MISMATCH }),
  /** The transfer was refused because the payer's balance is too small. */
  insufficient: (): Outcome => ({ type: 'fail', error: 'insufficient-funds' }),
  /** The transfer was refused because one of its accounts does not exist. */
  noSuchAccount: (): Outcome => ({ type: 'fail', error: 'no-such-account' }),
  /** The operation definitely did not take effect, and never will. */
  fail: (error: string): Outcome => ({ type: 'fail', error }),
  /** The operation may or may not have taken effect. The history records it as `info`. */
  unknown: (error: string): Outcome => ({ type: 'info', error }),
} as const;
