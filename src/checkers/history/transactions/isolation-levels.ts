import { ISOLATION_LEVELS, type IsolationLevel } from '../../../core/contracts/isolation.js';

const CYCLES = ['G0', 'G1c', 'G-single', 'G-nonadjacent', 'G2-item'] as const;

export type CycleKind = (typeof CYCLES)[number] | `${(typeof CYCLES)[number]}-${'process' | 'realtime'}`;

export type AnomalyKind =
  | CycleKind
  | 'garbage-read'
  | 'duplicate-elements'
  | 'G1a'
  | 'G1b'
  | 'dirty-update'
  | 'future-read'
  | 'incompatible-order'
  | 'internal'
  | 'lost-update'
  | 'cyclic-versions'
  | 'no-order'
  | 'no-order-nonadjacent'
  | 'no-order-process'
  | 'no-order-realtime';

const STRICT: readonly IsolationLevel[] = ['strict-serializable'];
const SESSION: readonly IsolationLevel[] = ['strong-session-serializable', ...STRICT];
const SERIALIZABLE: readonly IsolationLevel[] = ['repeatable-read', 'serializable', ...SESSION];
const SNAPSHOT: readonly IsolationLevel[] = ['repeatable-read', 'snapshot-isolation', 'serializable', ...SESSION];
const COMMITTED: readonly IsolationLevel[] = ['read-committed', ...SNAPSHOT];
/** Levels for which a transaction must see its own writes, by Cerone's axioms. Adya's definitions do not cover this. */
const ATOMIC: readonly IsolationLevel[] = ['snapshot-isolation', 'serializable', ...SESSION];

/**
 * The levels that forbid each kind of anomaly, as in Elle's `consistency_model.clj` (Adya 1999; Cerone & Gotsman, PODC
 * 2016 for G-nonadjacent). Worst kinds first: {@link severity} uses this order. All reads are of single items, so every
 * dependency cycle violates PL-2.99.
 *
 * Two kinds differ from Elle. `garbage-read`, a value that no transaction wrote, is missing in Elle's model, but no level
 * of Adya's allows it. `cyclic-versions` violates every level in Elle. Here it shows that an assumption about the keys is
 * wrong, and violates only the levels that imply the assumption.
 */
const EXCLUDED_BY: Readonly<Record<AnomalyKind, readonly IsolationLevel[]>> = {
  'garbage-read': ISOLATION_LEVELS,
  'duplicate-elements': ISOLATION_LEVELS,
  G0: ISOLATION_LEVELS,
  G1a: COMMITTED,
  'dirty-update': COMMITTED,
  'incompatible-order': COMMITTED,
  'future-read': COMMITTED,
  G1b: COMMITTED,
  G1c: COMMITTED,
  internal: ATOMIC,
  'lost-update': SNAPSHOT,
  'G-single': SNAPSHOT,
  'G-nonadjacent': SNAPSHOT,
  'G2-item': SERIALIZABLE,
  'G0-process': SESSION,
  'G1c-process': SESSION,
  'G-single-process': SESSION,
  'G-nonadjacent-process': SESSION,
  'G2-item-process': SESSION,
  'G0-realtime': STRICT,
  'G1c-realtime': STRICT,
  'G-single-realtime': STRICT,
  'G-nonadjacent-realtime': STRICT,
  'G2-item-realtime': STRICT,
  // A `no-order` anomaly means that every order of the writes closes a cycle, so it violates the same levels as such a
  // cycle.
  'no-order-nonadjacent': SNAPSHOT,
  'no-order': SERIALIZABLE,
  'no-order-process': SESSION,
  'no-order-realtime': STRICT,
  // Only a default: each anomaly sets its own levels, depending on the violated assumption.
  'cyclic-versions': STRICT,
};

export function levelsExcludedBy(kind: AnomalyKind): readonly IsolationLevel[] {
  return EXCLUDED_BY[kind];
}

const SEVERITY = new Map(Object.keys(EXCLUDED_BY).map((kind, index) => [kind, index]));

/** The rank of a kind of anomaly by severity. Smaller is worse. */
export function severity(kind: AnomalyKind): number {
  return SEVERITY.get(kind) ?? SEVERITY.size;
}

/** The name of a level for messages, such as "read committed" or "repeatable read (PL-2.99)". */
export function levelName(level: IsolationLevel): string {
  return level === 'repeatable-read' ? 'repeatable read (PL-2.99)' : level.replaceAll('-', ' ');
}
