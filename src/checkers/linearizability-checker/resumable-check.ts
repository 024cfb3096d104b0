import { Deadline } from './budget/deadline.js';
import { MemoryBudget } from './budget/memory-budget.js';
import { OutOfBudget } from './budget/out-of-budget.js';
import type { CheckOptions, CheckResult, PartitionResult, Verdict, Violation } from './check-result.js';
import { explain } from './explanation/explain.js';
import type { Explanation } from './explanation/explanation.js';
import { GREEDY_ALGORITHM, greedyOrder } from './greedy-order.js';
import type { Model, Operation } from './model.js';
import { partitioned } from './partition-by-key.js';
import { type Decision, PartitionDecider } from './partition-decider.js';
import { type PartitionHistory, partitionHistory } from './partition-history.js';

/** The share of the remaining time that one explanation may use. */
const EXPLAIN_SHARE = 0.5;

/**
 * {@link greedyOrder} is tried first if the history has at least this many operations; it saves no time on fewer. It is
 * tried only for registers, whose steps and states are cheap.
 */
const GUESS_FROM = 1000;

interface Partition<State, Input, Output> {
  /** Its index in the result. */
  readonly index: number;
  readonly key: string;
  readonly members: Int32Array;
  /** Absent until the operations' times were replaced by ranks. */
  decider: PartitionDecider<State, Input, Output> | undefined;
  decision: Decision | undefined;
  /** If legal: the linearization, as the caller's indices. */
  order: readonly number[] | undefined;
  isGuessed: boolean;
  /** Its part of the memory limit. */
  readonly memory: MemoryBudget;
  /** Number of configurations that released deciders visited. */
  states: number;
  linearizablePrefix: number;
}

/** An undecided partition: its index in the result, and its operations. */
export interface UndecidedPartition {
  readonly partition: number;
  readonly key: string;
  readonly operations: Int32Array;
}

/**
 * The result of a partition's turn: a verdict, or `going` if some of the granted configurations are left, or `paused`
 * if all are used up.
 */
export type RoundResult = Verdict | 'going' | 'paused';

/** Like {@link check}, but stops after each round until it is continued. */
export class ResumableCheck<State, Input, Output> {
  private readonly deadline: Deadline;
  private readonly partitions: readonly Partition<State, Input, Output>[];
  private undecidedPartitions: Partition<State, Input, Output>[];
  /** Credit for {@link greedyOrder}: each success adds one, each failure takes one. Guessing stops when it runs out. */
  private guesses: number;
  private violated = false;

  constructor(
    private readonly model: Model<State, Input, Output>,
    private readonly operations: readonly Operation<Input, Output>[],
    private readonly options: CheckOptions = {},
    memory = new MemoryBudget(options.memoryBytes),
  ) {
    this.deadline = new Deadline(options.timeoutMs ?? Number.POSITIVE_INFINITY, options.now);
    const { keys, complete } = partitioned(model, operations, this.deadline);
    this.partitions = keys.map(([key, members], index) => ({
      index,
      key,
      members,
      decider: undefined,
      decision: undefined,
      order: undefined,
      isGuessed: false,
      memory: new MemoryBudget(Number.POSITIVE_INFINITY, memory),
      states: 0,
      linearizablePrefix: 0,
    }));
    this.guesses = model.register && operations.length >= GUESS_FROM ? 2 : 0;
    this.undecidedPartitions = complete ? [...this.partitions] : [];
  }

  /** Partitions that further rounds may decide. Empty after a violation, which decides the whole history. */
  get open(): readonly UndecidedPartition[] {
    return this.violated ? [] : this.undecided;
  }

  /** Like {@link open}, but also after a violation. */
  get undecided(): readonly UndecidedPartition[] {
    return this.undecidedPartitions
      .filter(isOpen)
      .map(({ index, key, members }) => ({ partition: index, key, operations: members }));
  }

  get overdue(): boolean {
    return this.deadline.passed();
  }

  /**
   * Allows each algorithm to visit this many more configurations for every open partition. With 0, only the monitors
   * run.
   */
  round(configurations: number): void {
    for (const partition of this.undecidedPartitions) {
      this.advance(partition, (decider) => decider.run(configurations, this.deadline));
    }
    this.undecidedPartitions = this.undecidedPartitions.filter(isOpen);
  }

  /** Allows each algorithm to visit this many more configurations for a partition, in its next turns. */
  allow(index: number, configurations: number): void {
    this.partitions[index]?.decider?.allow(configurations);
  }

  /** Continues a partition with the granted configurations, but visits at most about this many. */
  turn(index: number, configurations: number): RoundResult {
    const partition = this.partitions[index] as Partition<State, Input, Output>;
    this.advance(partition, (decider) => decider.resume(configurations, this.deadline));
    if (partition.decision) return partition.decision.verdict;
    if (!isOpen(partition) || this.deadline.reason === 'memory') return 'unknown';
    return partition.decider?.paused === false ? 'going' : 'paused';
  }

  /** Ends the searches of a partition and releases their memory. */
  forget(index: number): void {
    const partition = this.partitions[index] as Partition<State, Input, Output>;
    const { decider } = partition;
    if (decider === undefined) return;
    partition.states += decider.states;
    partition.linearizablePrefix = Math.max(partition.linearizablePrefix, countReturnedBefore(decider));
    partition.decider = undefined;
    partition.memory.releaseAll();
  }

  private advance(
    partition: Partition<State, Input, Output>,
    run: (decider: PartitionDecider<State, Input, Output>) => Decision | undefined,
  ): void {
    // Check the time here, because there may be very many partitions that are each too small to ever check it.
    if (this.deadline.passed()) return;
    partition.decider ??= this.deciderOf(partition);
    const { decider } = partition;
    if (decider === undefined) return;
    partition.decision = run(decider);
    if (partition.decision?.verdict === 'illegal') this.violated = true;
    if (partition.decision?.verdict === 'legal') {
      partition.order = toCallerIndices(partition.decision.order, decider.history.sources);
    }
  }

  /** Returns `undefined` if time is up, or if a guess has decided the partition. */
  private deciderOf(partition: Partition<State, Input, Output>): PartitionDecider<State, Input, Output> | undefined {
    const { model, operations } = this;
    const { members, memory } = partition;
    const { pulse } = this.deadline;
    try {
      const guessed = this.guesses > 0 ? greedyOrder(model, operations, members, pulse) : undefined;
      this.guesses += guessed ? 1 : -1;
      if (guessed === undefined)
        return new PartitionDecider(model, partitionHistory(model, operations, members, pulse), memory);
      partition.order = toCallerIndices(guessed, members);
      partition.decision = { verdict: 'legal', order: partition.order };
      partition.isGuessed = true;
      return undefined;
    } catch (error) {
      if (error instanceof OutOfBudget) return undefined;
      throw error;
    }
  }

  /** The result so far. */
  result(explanations = this.options.explain ?? 3): CheckResult {
    let left = explanations;
    const results = this.partitions.map((partition): PartitionResult => {
      const { key, members, decider, decision, states } = partition;
      const base = {
        key,
        operations: members.length,
        algorithm: decider?.algorithm ?? 'none',
        states: states + (decider?.states ?? 0),
      };
      if (partition.isGuessed)
        return { ...base, algorithm: GREEDY_ALGORITHM, verdict: 'legal', order: partition.order ?? [] };
      if (decision === undefined || decider === undefined) {
        const limit = decider?.exhausted === 'memory' ? 'memory' : this.deadline.reason;
        const reason = this.violated ? 'settled' : limit;
        const linearizablePrefix = Math.max(partition.linearizablePrefix, decider ? countReturnedBefore(decider) : 0);
        return { ...base, verdict: 'unknown', undecided: { reason, linearizablePrefix } };
      }
      if (decision.verdict === 'legal') {
        return { ...base, verdict: 'legal', order: partition.order ?? [] };
      }
      if (left-- <= 0) return { ...base, verdict: 'illegal' };
      const explanation = explain(this.model, decider.history, decision, this.deadline.part(EXPLAIN_SHARE));
      return { ...base, verdict: 'illegal', violation: violationIn(this.operations, decider.history, explanation) };
    });
    return resultOf(results, this.operations.length, this.deadline.elapsedMs());
  }
}

export function resultOf(partitions: readonly PartitionResult[], operations: number, elapsedMs: number): CheckResult {
  const algorithms: Record<string, number> = {};
  for (const { algorithm } of partitions) algorithms[algorithm] = (algorithms[algorithm] ?? 0) + 1;
  const states = partitions.reduce((sum, partition) => sum + partition.states, 0);
  return { verdict: overall(partitions), partitions, effort: { operations, states, algorithms, elapsedMs } };
}

function isOpen<State, Input, Output>({ decision, decider }: Partition<State, Input, Output>): boolean {
  return decision === undefined && decider?.canContinue !== false;
}

function overall(results: readonly PartitionResult[]): Verdict {
  if (results.some((result) => result.verdict === 'illegal')) return 'illegal';
  return results.some((result) => result.verdict === 'unknown') ? 'unknown' : 'legal';
}

/**
 * Translates a partition's indices into indices of the caller's array. Skips the copy if they are the same, as is usual
 * with only one key.
 */
function toCallerIndices(order: readonly number[], sources: Int32Array): readonly number[] {
  if (sources.length > 0 && sources[sources.length - 1] === sources.length - 1) return order;
  return inCallerIndices(order, sources);
}

function inCallerIndices(order: ArrayLike<number>, sources: Int32Array): number[] {
  const indices = new Array<number>(order.length);
  for (let index = 0; index < order.length; index++) indices[index] = sources[order[index] as number] as number;
  return indices;
}

function countReturnedBefore<State, Input, Output>({
  history,
  reached,
}: PartitionDecider<State, Input, Output>): number {
  if (reached < 0) return 0;
  let count = 0;
  for (let op = 0; op < history.size; op++) if ((history.returnRank[op] as number) < reached) count++;
  return count;
}

function violationIn<Input, Output>(
  operations: readonly Operation<Input, Output>[],
  history: PartitionHistory<Input, Output>,
  explanation: Explanation,
): Violation {
  const sourceOf = (op: number) => history.sources[op] as number;
  const { failedAt, prefix, since } = explanation;
  return {
    operations: explanation.operations.map(sourceOf),
    minimal: explanation.minimal,
    ...(since !== undefined && { since: (operations[sourceOf(since)] as Operation<Input, Output>).call }),
    origins: explanation.origins.map(sourceOf),
    ...(failedAt !== undefined && { failedAt: sourceOf(failedAt), prefix: returnedInPrefix(history, failedAt) }),
    ...(prefix && { prefixOrder: prefix.order.map(sourceOf), prefixState: prefix.state }),
  };
}

function returnedInPrefix<Input, Output>(
  { returnRank, sources }: PartitionHistory<Input, Output>,
  failedAt: number,
): number[] {
  const rank = returnRank[failedAt] as number;
  const prefix: number[] = [];
  for (let op = 0; op < sources.length; op++) if ((returnRank[op] as number) < rank) prefix.push(sources[op] as number);
  return prefix;
}
