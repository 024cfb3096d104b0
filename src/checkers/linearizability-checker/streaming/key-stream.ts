import { DEADLINE_CHECK_MASK, type Deadline, type DeadlineCheck } from '../budget/deadline.js';
import { unlessOutOfBudget } from '../budget/out-of-budget.js';
import { check } from '../check.js';
import type { Verdict, Violation } from '../check-result.js';
import type { Model, Operation } from '../model.js';
import { Frontier } from './frontier.js';
import type { OnlineDecider } from './online-decider.js';
import { Queue } from './queue.js';
import { RegisterStream } from './register-stream.js';
import type { StreamedOperation, StreamHandle } from './streamed-operation.js';

export interface StreamOptions {
  /**
   * Number of operations of each key that are kept for explanations, and for a second attempt if the first algorithm
   * gives up. Default: 5,000.
   */
  readonly window?: number;
  /** Configurations that each key may have at the same time. Default: 5,000. */
  readonly configurations?: number;
  /** Time for explanations and second attempts at the end. Default: no limit. */
  readonly timeoutMs?: number;
  readonly memoryBytes?: number;
  readonly now?: () => number;
}

export interface StreamedPartition<State, Input, Output, Tag> {
  readonly key: string;
  readonly verdict: Verdict;
  readonly operations: number;
  readonly algorithm: string;
  /** If illegal: the last operations of this key, including those of the violation. */
  readonly recorded?: readonly StreamedOperation<Input, Output, Tag>[];
  /** The object's state before the `recorded` operations. Absent if it is unknown. */
  readonly before?: State;
  /** The violation, with indices into `recorded`. */
  readonly violation?: Violation;
  /** If unknown: the reason. */
  readonly reason?: string;
}

const WINDOW = 5_000;
const CONFIGURATIONS = 5_000;

export class KeyStream<State, Input, Output, Tag> {
  isIllegal = false;
  operations = 0;
  private readonly queue = new Queue<OperationEntry<Input, Output, Tag>>();
  /**
   * Return events with the latest timestamp. They are buffered, because calls with the same timestamp must be processed
   * first.
   */
  private readonly latestReturns: OperationEntry<Input, Output, Tag>[] = [];
  private latestReturnTime = Number.NEGATIVE_INFINITY;
  private decider: OnlineDecider<State, Input, Output> | undefined;
  private readonly gaveUp: OnlineDecider<State, Input, Output>[] = [];
  /** The events since the state was last certain. Each operation occurs at its call and again at its return. */
  private log: OperationEntry<Input, Output, Tag>[] = [];
  /** The state at the beginning of `log`. Absent if the log was shortened. */
  private before: State | undefined;

  constructor(
    private readonly model: Model<State, Input, Output>,
    private readonly options: StreamOptions,
  ) {
    this.before = model.init;
    this.decider = this.chooseDecider(model.init);
  }

  get states(): number {
    const deciders = this.decider ? [...this.gaveUp, this.decider] : this.gaveUp;
    return deciders.reduce((sum, { visited }) => sum + visited, 0);
  }

  called(entry: OperationEntry<Input, Output, Tag>): void {
    this.operations++;
    this.flushReturns(entry.call);
    this.enqueue(entry);
  }

  returned(entry: OperationEntry<Input, Output, Tag>): void {
    this.flushReturns(entry.return as number);
    this.latestReturnTime = entry.return as number;
    this.latestReturns.push(entry);
    this.advance();
  }

  /** Checks the events up to the first operation whose outcome is not known yet. */
  advance(): void {
    for (let entry = this.queue.first; entry && entry.outcome !== 'running'; entry = this.queue.first) {
      this.queue.shift();
      this.judge(entry);
    }
  }

  private enqueue(entry: OperationEntry<Input, Output, Tag>): void {
    if (this.queue.first === undefined && entry.outcome !== 'running') this.judge(entry);
    else this.queue.push(entry);
  }

  private judge(entry: OperationEntry<Input, Output, Tag>): void {
    // Drop a read-only operation without a result, by marking it as failed. It cannot affect the verdict.
    if (entry.output === undefined && this.model.readOnly?.(entry.input, undefined)) entry.outcome = 'failed';
    if (this.isIllegal || entry.outcome === 'failed') return;
    this.log.push(entry);
    const { decider } = this;
    const judged = decider ? judge(decider, entry) : 'legal';
    if (judged === 'illegal') this.isIllegal = true;
    else if (judged === 'gave up') this.switchDecider();
    this.trim();
    entry.callJudged = true;
  }

  conclude(key: string, deadline: Deadline): StreamedPartition<State, Input, Output, Tag> {
    this.flushReturns(Number.POSITIVE_INFINITY);
    for (const entry of this.queue.items()) if (entry.outcome === 'running') entry.outcome = 'lost';
    this.advance();
    while (!this.isIllegal && this.decider?.end() === 'gave up') this.switchDecider();
    const { before, decider } = this;
    const { name: algorithm } = decider ?? (this.gaveUp.at(-1) as OnlineDecider<State, Input, Output>);
    const base = { key, operations: this.operations, algorithm };
    if (!this.isIllegal && decider) return { ...base, verdict: 'legal' };
    const history = unlessOutOfBudget(() => this.recorded(deadline.pulse));
    if (history === undefined) {
      return this.isIllegal
        ? { ...base, verdict: 'illegal' }
        : { ...base, verdict: 'unknown', reason: `out of ${deadline.reason}` };
    }
    const { recorded, operations } = history;
    if (before === undefined) {
      if (this.isIllegal) return { ...base, verdict: 'illegal', recorded };
      const reason =
        'there were too many possible orders to track, and the window of kept operations was too small for a full search';
      return { ...base, verdict: 'unknown', reason };
    }
    const options = { ...this.options, timeoutMs: deadline.leftMs() };
    const { partitions } = check(startingFrom(this.model, before), operations, options);
    const again = partitions[0] as (typeof partitions)[number];
    const evidence = { recorded, before, ...(again.violation && { violation: again.violation }) };
    if (this.isIllegal) return { ...base, verdict: 'illegal', ...evidence };
    return {
      ...base,
      algorithm: again.algorithm,
      verdict: again.verdict,
      ...(again.verdict === 'illegal' && evidence),
      ...(again.undecided && { reason: `out of ${again.undecided.reason}` }),
    };
  }

  /** The operations that are kept, each of them once. @throws OutOfBudget */
  private recorded(pulse: DeadlineCheck): {
    readonly recorded: readonly OperationEntry<Input, Output, Tag>[];
    readonly operations: readonly Operation<Input, Output>[];
  } {
    const known = new Set<OperationEntry<Input, Output, Tag>>();
    const recorded: OperationEntry<Input, Output, Tag>[] = [];
    const operations: Operation<Input, Output>[] = [];
    for (let index = 0; index < this.log.length; index++) {
      if ((index & DEADLINE_CHECK_MASK) === 0) pulse();
      const entry = this.log[index] as OperationEntry<Input, Output, Tag>;
      if (known.has(entry)) continue;
      known.add(entry);
      recorded.push(entry);
      operations.push(operationOf(entry));
    }
    return { recorded, operations };
  }

  private flushReturns(time: number): void {
    if (time <= this.latestReturnTime) return;
    for (const entry of this.latestReturns) this.enqueue(entry);
    this.latestReturns.length = 0;
  }

  /**
   * Trims the log. If the state is certain now, all events so far are dropped. Otherwise the oldest events are dropped
   * once the log exceeds the window.
   */
  private trim(): void {
    const window = 2 * (this.options.window ?? WINDOW);
    if (!this.isIllegal && (this.log.length & 63) === 0) {
      const state = this.decider?.onlyState;
      if (state !== undefined) {
        this.before = state;
        this.log = [];
      }
    }
    if (this.log.length <= window) return;
    this.before = undefined;
    this.log = this.log.slice(window >> 1);
  }

  /**
   * Falls back to another algorithm, and replays the log into it from the last moment at which the state was certain.
   */
  private switchDecider(): void {
    this.gaveUp.push(this.decider as OnlineDecider<State, Input, Output>);
    this.decider = this.before === undefined ? undefined : this.chooseDecider(this.before);
    if (this.decider === undefined) return;
    for (const entry of this.log) entry.callJudged = false;
    for (const entry of this.log) {
      const judged = judge(this.decider, entry);
      entry.callJudged = true;
      if (judged === 'illegal') {
        this.isIllegal = true;
        return;
      }
      if (judged === 'gave up') {
        this.switchDecider();
        return;
      }
    }
  }

  private chooseDecider(initial: State): OnlineDecider<State, Input, Output> | undefined {
    const { register } = this.model;
    if (register && this.gaveUp.length === 0) return new RegisterStream(register, initial);
    if (this.gaveUp.some((decider) => decider instanceof Frontier)) return undefined;
    return new Frontier(this.model, initial, this.options.configurations ?? CONFIGURATIONS);
  }
}

/** Passes an event to the algorithm. The first event of an entry is its call, the second its return. */
function judge<State, Input, Output, Tag>(
  decider: OnlineDecider<State, Input, Output>,
  entry: OperationEntry<Input, Output, Tag>,
): 'legal' | 'illegal' | 'gave up' {
  if (entry.callJudged) return decider.return_(entry.slot);
  const slot = decider.call(entry);
  if (slot === 'gave up') return slot;
  entry.slot = slot;
  return 'legal';
}

function operationOf<Input, Output, Tag>({
  input,
  output,
  call,
  ...entry
}: OperationEntry<Input, Output, Tag>): Operation<Input, Output> {
  return entry.return === undefined
    ? { input, call }
    : { input, call, return: entry.return, ...(output !== undefined && { output }) };
}

/**
 * The model with another initial state. Its fast algorithms are removed, because they may only support the model's own
 * initial state.
 */
function startingFrom<State, Input, Output>(
  model: Model<State, Input, Output>,
  init: State,
): Model<State, Input, Output> {
  if (init === model.init) return model;
  const { monitor: _, ...rest } = model;
  return { ...rest, init };
}

/** One operation. It is in its key's queue twice: for its call and for its return. */
export class OperationEntry<Input, Output, Tag> implements StreamHandle<Input, Output, Tag> {
  output?: Output;
  return?: number;
  outcome: 'running' | 'ok' | 'failed' | 'lost' = 'running';
  key: KeyStream<unknown, Input, Output, Tag> | undefined = undefined;
  /** Whether its call was passed to the algorithm. */
  callJudged = false;
  /** The algorithm's slot for it. */
  slot = -1;

  constructor(
    readonly input: Input,
    readonly call: number,
    readonly tag: Tag,
  ) {}
}
