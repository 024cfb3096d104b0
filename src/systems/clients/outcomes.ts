import { CAS_MISMATCH } from '../../checkers/importers/dialects.js';
import type { Outcome, Value } from '../../core/history/events.js';

/**
 * The outcomes that a client can return, by name. Checkers recognize `casMismatch`, `insufficient` and `noSuchAccount`:
 * these operations were carried out and say something about the state.
 *
 * @example return result === null ? outcomes.casMismatch() : outcomes.ok();
 */
export const outcomes = {
  /** It happened. A read returns what it found, and null for a missing key. */
  ok: (value?: Value): Outcome => (value === undefined ? { type: 'ok' } : { type: 'ok', value }),
  /** The compare-and-set found a different value than expected, so it changed nothing. */
  casMismatch: (): Outcome => ({ type: 'fail', error: CAS_MISMATCH }),
  /** The transfer was refused because the payer's balance is too small. */
  insufficient: (): Outcome => ({ type: 'fail', error: 'insufficient-funds' }),
  /** The transfer was refused because one of its accounts does not exist. */
  noSuchAccount: (): Outcome => ({ type: 'fail', error: 'no-such-account' }),
  /** It surely did not happen and never will. */
  fail: (error: string): Outcome => ({ type: 'fail', error }),
  /** Nobody knows whether it happened. */
  unknown: (error: string): Outcome => ({ type: 'info', error }),
} as const;
