import type { Consistency } from './consistency.js';

/** Weakest first. Neither of repeatable read and snapshot isolation implies the other. */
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
 * In this order: Adya's PL-1, PL-2 and PL-2.99; snapshot isolation, with snapshots that may be stale; PL-3; serializable
 * with the order of each session (Daudjee & Salem, ICDE 2004); serializable with the order in real time.
 */
export type IsolationLevel = (typeof ISOLATION_LEVELS)[number];

/** The isolation level that corresponds to each consistency model for single operations. */
export const ISOLATION_OF = {
  linearizable: 'strict-serializable',
  sequential: 'strong-session-serializable',
  eventual: 'read-committed',
} as const satisfies Readonly<Record<Consistency, IsolationLevel>>;
