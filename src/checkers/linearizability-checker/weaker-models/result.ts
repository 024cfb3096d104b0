import type { WeakerModel } from './guarantees.js';

export interface WeakerModelResult {
  readonly model: WeakerModel;
  /** Whether the keys are checked separately or together. */
  readonly scope: 'each key' | 'all keys';
  /** `holds` is based on orders that were replayed, and `violated` on a proof that there is none. */
  readonly verdict: 'holds' | 'violated' | 'unknown';
  /** A sentence that names the operations which contradict the model, or says why the model holds or is undecided. */
  readonly reason: string;
  /** If violated: the key that shows the violation. Absent if it takes several keys together. */
  readonly key?: string;
  /**
   * If violated: indices of the operations that contradict the model and of the updates that they observed, in the
   * order of their calls. Empty if the proof is an exhaustive search.
   */
  readonly operations?: readonly number[];
  /** If the {@link operations} are too many to read: the few that the {@link reason} names. */
  readonly core?: readonly number[];
  /**
   * If violated: the subset of {@link operations} whose results contradict the model, whatever the outcome of all
   * others.
   */
  readonly answers?: readonly number[];
  /** If violated: whether no smaller set of the {@link answers} is a contradiction. */
  readonly minimal?: boolean;
  /** If it holds: an order of the operations for each key, or one for all keys. */
  readonly orders?: readonly (readonly number[])[];
}
