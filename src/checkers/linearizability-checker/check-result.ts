export type Verdict = 'legal' | 'illegal' | 'unknown';

export interface CheckOptions {
  /** Time limit in milliseconds. If it is reached, the verdict is `unknown`. Default: no limit. */
  readonly timeoutMs?: number;
  /**
   * Memory limit for the searches, in addition to the history itself. If it is reached, the verdict is `unknown`.
   * Default: half of the host's heap if its size is known (`useHostMemory`), otherwise no limit.
   */
  readonly memoryBytes?: number;
  /** A monotonic clock in milliseconds. Default: `performance.now`. */
  readonly now?: () => number;
  /** Number of illegal partitions to explain, because explanations take time. Default: 3. */
  readonly explain?: number;
}

export interface CheckResult {
  /** `illegal` if any partition is; otherwise `unknown` if any partition is; otherwise `legal`. */
  readonly verdict: Verdict;
  /**
   * One result for each key, in the order of first appearance. Once a partition is illegal, hard partitions are left
   * `unknown`. If time ran out before all operations were read, only the keys seen so far are present.
   */
  readonly partitions: readonly PartitionResult[];
  readonly effort: Effort;
}

export interface Effort {
  readonly operations: number;
  /** Number of configurations that the searches visited; 0 if the fast algorithms decided everything. */
  readonly states: number;
  /** Number of partitions that each algorithm decided. */
  readonly algorithms: Readonly<Record<string, number>>;
  readonly elapsedMs: number;
}

/** The result for one key. All numbers in the arrays are indices into the operations given to {@link check}. */
export interface PartitionResult {
  readonly key: string;
  readonly verdict: Verdict;
  readonly operations: number;
  readonly algorithm: string;
  readonly states: number;
  /**
   * If legal: a linearization, confirmed by replay. It omits two kinds of operations: those that never returned and did
   * not take effect, and read-only ones that returned with an unknown result.
   */
  readonly order?: readonly number[];
  readonly violation?: Violation;
  readonly undecided?: Undecided;
}

/** Why a partition is undecided, and what is certain nevertheless. */
export interface Undecided {
  /** `settled` means that another partition is illegal, which decides the history, so this one was left undecided. */
  readonly reason: 'time' | 'memory' | 'settled';
  /** Number of operations that had returned at the end of the longest prefix known to be linearizable. */
  readonly linearizablePrefix: number;
}

export interface Violation {
  /**
   * Operations that contradict each other whatever the outcome of the others, in the order of their calls.
   *
   * Only the history up to the return of {@link failedAt} is considered. An operation outside this list is treated as
   * if its outcome were unknown, or is dropped if its result shows that it changed nothing.
   */
  readonly operations: readonly number[];
  /**
   * Whether no proper subset of {@link operations} is a contradiction. False if time ran out before this was proved.
   */
  readonly minimal: boolean;
  /**
   * If set, {@link operations} contradict each other whatever the object held at this time, and operations that
   * returned earlier do not matter.
   */
  readonly since?: number;
  /**
   * The updates outside `operations` that wrote the values which `operations` observed. If several updates wrote the
   * same value, only the last one that could have been observed is listed.
   */
  readonly origins: readonly number[];
  /** The operation whose return made the history illegal. Everything before that return is linearizable. */
  readonly failedAt?: number;
  /**
   * The longest linearizable prefix: the operations that returned before {@link failedAt}, in the order of their calls.
   */
  readonly prefix?: readonly number[];
  /** A linearization of that prefix. It may include operations that had not returned. */
  readonly prefixOrder?: readonly number[];
  /** The model's state after {@link prefixOrder}. */
  readonly prefixState?: unknown;
}
