import type { WeakerModel } from './guarantees.js';

export interface WeakerModelResult {
  readonly model: WeakerModel;
  /** Whether the keys are checked separately or together. */
  readonly scope: 'each key' | 'all keys';
  /** `holds` is based on orders that were replayed, and `violated` on a proof that there is none. */
  readonly verdict: 'holds' | 'violated' | 'unknown';
  /**
   * A sentence with the operations that contradict the model, with the reason why it holds, or with the reason why it
   * is undecided.
   */
  readonly reason: string;
  /** If violated: the key that shows it. Absent if only several keys together do. */
  readonly key?: string;
  /**
   * If violated: indices of operations that contradict the model, with the updates that their results show, in the
   * order of their calls. Empty if the proof is a search through all orders.
   */
  readonly operations?: readonly number[];
  /** If the {@link operations} are too many to read: the few that the {@link reason} names. */
  readonly core?: readonly number[];
  /**
   * If violated: those of the {@link operations} whose results contradict the model whatever the outcome of all others.
   */
  readonly answers?: readonly number[];
  /** If violated: whether no smaller set of the {@link answers} is a contradiction. */
  readonly minimal?: boolean;
  /** If it holds: an order of the operations for each key, or one for all keys. */
  readonly orders?: readonly (readonly number[])[];
}
