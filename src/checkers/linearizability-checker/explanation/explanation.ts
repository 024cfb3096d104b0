/** Why a history is illegal. All numbers in the arrays are indices into the history. */
export interface Explanation {
  /** Operations that contradict each other, in the order of their calls. */
  readonly operations: readonly number[];
  /** Whether it was proved that no smaller set is a contradiction. False if time ran out first. */
  readonly minimal: boolean;
  /** If given, the operations contradict each other whatever the object held before the call of this operation. */
  readonly since?: number;
  /** Updates outside `operations` that wrote the values which `operations` observed. */
  readonly origins: readonly number[];
  /** The operation whose return made the history illegal. */
  readonly failedAt?: number;
  /** A linearization of everything before that return, and the state after it. */
  readonly prefix?: { readonly order: readonly number[]; readonly state: unknown };
}
