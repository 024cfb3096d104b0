/**
 * The consistency models weaker than linearizability, strongest first.
 *
 * All are defined by *sessions*: the operations of one process, in its order. Time between processes does not matter. A
 * history satisfies a model if its operations can be put in an order that the sequential object allows, and that keeps
 * the process's order for certain pairs of operations. Every completed operation occurs once with its recorded result.
 * An update with an unknown outcome may occur or not.
 *
 * | model                 | keeps the order of                                       | orders           |
 * |-----------------------|----------------------------------------------------------|------------------|
 * | sequential            | every two operations of a process                        | one for all keys |
 * | sequential, each key  | every two operations of a process on one key             | one for each key |
 * | read your writes      | an update, then an observation of the same key           | one for each key |
 * | monotonic reads       | an observation, then an observation of the same key      | one for each key |
 * | monotonic writes      | an update, then an update of the same key                | one for each key |
 * | writes follow reads   | an observation, then an update of the same key           | one for each key |
 *
 * The updates in that order are the *version order* of a replicated object, on which all replicas agree in the end. An
 * observation comes after the version that it returned, however old that is. For one object, this corresponds to Terry
 * et al. ("Session guarantees for weakly consistent replicated data", 1994):
 *
 * - Read your writes: there is a version order in which each read returns a version that contains all earlier writes of
 *   its session.
 * - Monotonic reads: the versions that a session reads never go back.
 * - Monotonic writes: a session's writes are in their order.
 * - Writes follow reads: each write comes after all versions that its session had read.
 *
 * Viotti & Vukolić ("Consistency in non-transactional distributed storage systems", 2016) have equivalent definitions,
 * with an arbitration order and what each operation sees of it. Each guarantee is checked separately and may use its
 * own version order. All four under one version order are sequential consistency of the key. An operation that updates
 * and also returns what it found, such as a successful compare-and-set, is both an update and an observation.
 *
 * A read of a value that was never written fits no version, so it violates all of them.
 */
export type WeakerModel =
  | 'sequential consistency'
  | 'read your writes'
  | 'monotonic reads'
  | 'monotonic writes'
  | 'writes follow reads';

/** Kinds of operations, as bits. */
export const READ_BIT = 1;
export const UPDATE_BIT = 2;

/**
 * The pairs of a process's operations that keep their order: one of the kind `before`, then one of the kind `after`.
 */
export interface Guarantee {
  readonly model: WeakerModel;
  readonly before: number;
  readonly after: number;
}

export const SEQUENTIAL: Guarantee = {
  model: 'sequential consistency',
  before: READ_BIT | UPDATE_BIT,
  after: READ_BIT | UPDATE_BIT,
};

export const SESSION_GUARANTEES: readonly Guarantee[] = [
  { model: 'read your writes', before: UPDATE_BIT, after: READ_BIT },
  { model: 'monotonic reads', before: READ_BIT, after: READ_BIT },
  { model: 'monotonic writes', before: UPDATE_BIT, after: UPDATE_BIT },
  { model: 'writes follow reads', before: READ_BIT, after: UPDATE_BIT },
];
