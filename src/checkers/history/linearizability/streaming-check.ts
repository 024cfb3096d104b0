import {
  LinearizabilityStream,
  type Model,
  type Operation,
  type StreamHandle,
} from '../../linearizability-checker/index.js';
import { ReorderBuffer } from './reorder-buffer.js';
import { type LinearizabilityResult, violationOf } from './result.js';

/** Number of operations to collect before they are checked. */
const BATCH = 256;

/** Checks operations while the history is read, and discards those that are decided. For histories too long to keep. */
export class StreamingCheck<State, Input, Output, Recorded extends Operation<Input, Output>> {
  private readonly stream: LinearizabilityStream<State, Input, Output, Recorded>;
  private readonly order: Pick<ReorderBuffer<StreamHandle<Input, Output, Recorded>>, 'add' | 'upTo'>;
  private waiting = 0;
  private readonly options: { timeoutMs?: number } = {};

  constructor(model: Model<State, Input, Output>) {
    this.stream = new LinearizabilityStream(model, this.options);
    this.order = new ReorderBuffer<StreamHandle<Input, Output, Recorded>>(
      (operation) => this.stream.begin(operation),
      (operation) => this.stream.end(operation),
    );
  }

  /** @param earliest call time of the earliest operation that is still running */
  add(operation: Recorded, earliest: number): void {
    this.order.add(this.stream.known(operation, operation));
    if (++this.waiting < BATCH || earliest === Number.NEGATIVE_INFINITY) return;
    this.waiting = 0;
    this.order.upTo(earliest);
  }

  conclude(timeoutMs: number): LinearizabilityResult<Recorded> {
    this.options.timeoutMs = timeoutMs;
    this.order.upTo(Number.POSITIVE_INFINITY);
    const { verdict, partitions, operations, states, elapsedMs } = this.stream.conclude();
    const algorithms: Record<string, number> = {};
    for (const { algorithm } of partitions) algorithms[algorithm] = (algorithms[algorithm] ?? 0) + 1;
    return {
      verdict,
      effort: { operations, states, algorithms, elapsedMs },
      partitions: partitions.map(({ recorded = [], violation, reason, ...partition }) => {
        const kept = recorded.map(({ tag }) => tag);
        return {
          key: partition.key,
          verdict: partition.verdict,
          operations: partition.operations,
          algorithm: partition.algorithm,
          ...(reason !== undefined && { undecided: { reason } }),
          ...(violation && { violation: violationOf(violation, kept, kept) }),
        };
      }),
    };
  }
}
