import type {
  CheckResult,
  Effort,
  Model,
  Operation,
  Undecided,
  Verdict,
  Violation,
} from '../../linearizability-checker/index.js';

/** The result for a history, whether it was checked at once or while it was read. */
export interface LinearizabilityResult<Recorded> {
  readonly verdict: Verdict;
  readonly effort: Effort;
  /** One for each key. */
  readonly partitions: readonly KeyResult<Recorded>[];
}

export interface KeyResult<Recorded> {
  readonly key: string;
  readonly verdict: Verdict;
  /** Number of operations. */
  readonly operations: number;
  readonly algorithm: string;
  /** Why the verdict is `unknown`. */
  readonly undecided?: Undecided | { readonly reason: string };
  /** A linearization, if one was found. Operations without a return that are missing from it did not take effect. */
  readonly order?: readonly Recorded[];
  readonly violation?: KeyViolation<Recorded>;
}

/** {@link Violation}, with operations instead of their indices. */
export interface KeyViolation<Recorded> {
  readonly minimal: boolean;
  /** Operations that contradict each other. */
  readonly forced: readonly Recorded[];
  /** Updates that wrote the values which the `forced` operations observed. */
  readonly origins: readonly Recorded[];
  readonly since?: number;
  readonly failedAt?: Recorded;
  /**
   * The longest linearizable prefix: how many operations had returned, a linearization of it, and the state after that.
   */
  readonly prefix?: { readonly operations: number; readonly order: readonly Recorded[]; readonly state: unknown };
  /** All operations of the key. In a history that is checked while it is read, only those not yet discarded. */
  readonly all: readonly Recorded[];
}

/** Replaces the indices in a result of `check` by the operations themselves. */
export function resultOf<State, Input, Output, Recorded extends Operation<Input, Output>>(
  model: Model<State, Input, Output>,
  recorded: readonly Recorded[],
  { verdict, effort, partitions }: CheckResult,
): LinearizabilityResult<Recorded> {
  const ofKey = (key: string) => recorded.filter(({ input }) => (model.partition?.(input) ?? '') === key);
  return {
    verdict,
    effort,
    partitions: partitions.map(({ key, violation, undecided, order, ...partition }) => ({
      key,
      verdict: partition.verdict,
      operations: partition.operations,
      algorithm: partition.algorithm,
      ...(undecided && { undecided }),
      ...(order && { order: order.map((index) => recorded[index] as Recorded) }),
      ...(violation && { violation: violationOf(violation, recorded, ofKey(key)) }),
    })),
  };
}

/** @param recorded the operations to which the violation's indices refer */
export function violationOf<Recorded>(
  violation: Violation,
  recorded: readonly Recorded[],
  all: readonly Recorded[],
): KeyViolation<Recorded> {
  const operationsAt = (indices: readonly number[]) => indices.flatMap((index) => recorded[index] ?? []);
  const { failedAt, prefix, since } = violation;
  const failed = failedAt === undefined ? undefined : recorded[failedAt];
  return {
    minimal: violation.minimal,
    forced: operationsAt(violation.operations),
    origins: operationsAt(violation.origins),
    ...(since !== undefined && { since }),
    ...(failed !== undefined && { failedAt: failed }),
    ...(violation.prefixOrder && {
      prefix: {
        operations: prefix?.length ?? 0,
        order: operationsAt(violation.prefixOrder),
        state: violation.prefixState,
      },
    }),
    all,
  };
}
