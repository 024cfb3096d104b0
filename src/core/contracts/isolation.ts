import type { Consistency } from './consistency.js';

/**
 * The isolation levels, weakest first. Repeatable read and snapshot isolation are incomparable: neither implies the
 * other.
 */
export const ISOLATION_LEVELS = [
  'read-uncommitted',
  'read-committed',
  'repeatable-read',
  'snapshot-isolation',
  'serializable',
  'strong-session-serializable',
  'strict-serializable',
] as const;

/**
 * An isolation level. The definitions are:
 * - `read-uncommitted`, `read-committed`, `repeatable-read`: Adya's PL-1, PL-2 and PL-2.99.
 * - `snapshot-isolation`: snapshots may be stale.
 * - `serializable`: Adya's PL-3.
 * - `strong-session-serializable`: also keeps the order within each session (Daudjee & Salem, ICDE 2004).
 * - `strict-serializable`: also keeps the order in real time.
 */
export type IsolationLevel = (typeof ISOLATION_LEVELS)[number];

/** The isolation level that corresponds to each consistency model for single operations. */
export const ISOLATION_OF = {
  linearizable: 'strict-serializable',
  sequential: 'strong-session-serializable',
  eventual: 'read-committed',
} as const satisfies Readonly<Record<Consistency, IsolationLevel>>;
