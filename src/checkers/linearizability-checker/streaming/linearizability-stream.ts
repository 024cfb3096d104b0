import { Deadline } from '../budget/deadline.js';
import type { Verdict } from '../check-result.js';
import type { Model, Operation } from '../model.js';
import { KeyStream, OperationEntry, type StreamedPartition, type StreamOptions } from './key-stream.js';
import type { StreamHandle } from './streamed-operation.js';

export interface StreamResult<State, Input, Output, Tag> {
  readonly verdict: Verdict;
  readonly partitions: readonly StreamedPartition<State, Input, Output, Tag>[];
  readonly operations: number;
  readonly states: number;
  /** Time that `conclude` took to decide the remaining keys and explain violations, in milliseconds. */
  readonly elapsedMs: number;
}

/**
 * Checks a history while it is recorded. Memory grows with concurrency, not with the length of the history. Registers
 * with distinct values are decided by the algorithm of Gibbons & Korach (`register/zones.ts`), all other objects by the
 * set of possible configurations. An event is checked as soon as the outcome of every earlier call is known. When no
 * operation is running and the state is certain, earlier events are dropped.
 *
 * Queues and stacks reveal the order of their values late, so with many clients they may have too many configurations.
 * A key with too many is decided at the end, from the operations that were kept, or stays unknown.
 *
 * @example
 * const stream = new LinearizabilityStream(casRegister());
 * const write = stream.call({ f: 'write', value: 1 }, 0, 'w1');
 * stream.return(write, null, 10);
 * stream.conclude().verdict; // 'legal'
 */
export class LinearizabilityStream<State, Input, Output, Tag = undefined> {
  private readonly keys = new Map<string, KeyStream<State, Input, Output, Tag>>();
  private count = 0;
  private latest = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly model: Model<State, Input, Output>,
    private readonly options: StreamOptions = {},
  ) {}

  /** Whether a key is already known to be illegal. */
  get violated(): boolean {
    for (const key of this.keys.values()) if (key.isIllegal) return true;
    return false;
  }

  /**
   * @param time not earlier than that of any previous event
   * @throws RangeError if `time` is earlier
   */
  call(input: Input, time: number, tag: Tag): StreamHandle<Input, Output, Tag> {
    return this.begin(new OperationEntry<Input, Output, Tag>(input, time, tag));
  }

  /**
   * Creates an operation whose outcome is already known, for histories that are read from a file. Call {@link begin} at
   * the time of its call and {@link end} at that of its return.
   */
  known(operation: Operation<Input, Output>, tag: Tag): StreamHandle<Input, Output, Tag> {
    const entry = new OperationEntry<Input, Output, Tag>(operation.input, operation.call, tag);
    if (operation.output !== undefined) entry.output = operation.output;
    if (operation.return !== undefined) entry.return = operation.return;
    entry.outcome = operation.return === undefined ? 'lost' : 'ok';
    return entry;
  }

  begin(handle: StreamHandle<Input, Output, Tag>): StreamHandle<Input, Output, Tag> {
    const entry = handle as OperationEntry<Input, Output, Tag>;
    this.advance(entry.call);
    this.count++;
    const name = this.model.partition?.(entry.input) ?? '';
    let key = this.keys.get(name);
    if (key === undefined) {
      key = new KeyStream(this.model, this.options);
      this.keys.set(name, key);
    }
    entry.key = key as KeyStream<unknown, Input, Output, Tag>;
    key.called(entry);
    return entry;
  }

  end(handle: StreamHandle<Input, Output, Tag>): void {
    const entry = handle as OperationEntry<Input, Output, Tag>;
    this.advance(entry.return as number);
    entry.key?.returned(entry);
  }

  return(handle: StreamHandle<Input, Output, Tag>, output: Output | undefined, time: number): void {
    const entry = handle as OperationEntry<Input, Output, Tag>;
    if (output !== undefined) entry.output = output;
    entry.return = time;
    entry.outcome = 'ok';
    this.end(entry);
  }

  /** Records that the operation surely had no effect. */
  fail(handle: StreamHandle<Input, Output, Tag>): void {
    this.endWithoutAnswer(handle, 'failed');
  }

  /** Records that the operation's outcome will stay unknown. */
  lose(handle: StreamHandle<Input, Output, Tag>): void {
    this.endWithoutAnswer(handle, 'lost');
  }

  /** Ends the history. Operations that are still running count as lost. */
  conclude(): StreamResult<State, Input, Output, Tag> {
    const deadline = new Deadline(this.options.timeoutMs ?? Number.POSITIVE_INFINITY, this.options.now);
    const partitions = [...this.keys].map(([name, key]) => key.conclude(name, deadline));
    const has = (verdict: Verdict) => partitions.some((partition) => partition.verdict === verdict);
    return {
      verdict: has('illegal') ? 'illegal' : has('unknown') ? 'unknown' : 'legal',
      partitions,
      operations: this.count,
      elapsedMs: deadline.elapsedMs(),
      states: [...this.keys.values()].reduce((sum, key) => sum + key.states, 0),
    };
  }

  private endWithoutAnswer(handle: StreamHandle<Input, Output, Tag>, outcome: 'failed' | 'lost'): void {
    const entry = handle as OperationEntry<Input, Output, Tag>;
    entry.outcome = outcome;
    entry.key?.advance();
  }

  private advance(time: number): void {
    if (!(time >= this.latest)) throw new RangeError(`an event at ${time} comes after one at ${this.latest}`);
    this.latest = time;
  }
}
