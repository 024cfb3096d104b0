import { AssayError } from '../kernel/errors.js';
import type { Micros } from '../kernel/units.js';
import type { CompletionEvent, InvokeEvent, OperationEvent, ProcessId } from './events.js';

/** An invocation with its completion, which is absent if the history ends before it. */
export interface PairedOperation {
  readonly invoke: InvokeEvent;
  readonly completion?: CompletionEvent;
}

/**
 * Pairs completions with their invocations, one event at a time, in time order. As in Jepsen, a process has at most one
 * open operation, and none after an operation with the outcome `info`.
 */
export class OperationPairer {
  private readonly outstanding = new Map<ProcessId, InvokeEvent>();
  private readonly retired = new Set<ProcessId>();
  private lastUs: Micros = 0;

  /**
   * Returns the pair that this event completes, if it completes one.
   *
   * @throws AssayError `bad-file` if no client can produce this sequence
   */
  observe(event: OperationEvent): PairedOperation | undefined {
    const { process, timeUs } = event;
    if (timeUs < this.lastUs) throw malformed(event, `follows an event at ${this.lastUs} µs, so time runs backwards`);
    this.lastUs = timeUs;
    const open = this.outstanding.get(process);
    if (event.kind === 'invoke') {
      if (open) throw malformed(event, `still has an open operation, invoked at ${open.timeUs} µs`);
      if (this.retired.has(process))
        throw malformed(event, 'must not continue after an operation with an unknown outcome');
      this.outstanding.set(process, event);
      return undefined;
    }
    if (!open) throw malformed(event, 'has no open operation');
    if (event.f !== open.f || event.key !== open.key) {
      throw malformed(event, `has a different open operation: "${open.f}" of ${open.key ?? 'no key'}`);
    }
    this.outstanding.delete(process);
    if (event.kind === 'info') this.retired.add(process);
    return { invoke: open, completion: event };
  }

  /** The time of the earliest invocation that is still open. Infinity if none is. */
  get earliestOutstandingUs(): Micros {
    // A `Map` iterates in insertion order, and the invocations were added in time order.
    for (const { timeUs } of this.outstanding.values()) return timeUs;
    return Number.POSITIVE_INFINITY;
  }

  /** Invocations without a completion so far. At the end of a history, their outcome is unknown. */
  pending(): PairedOperation[] {
    return [...this.outstanding.values()].map((invoke) => ({ invoke }));
  }
}

function malformed(event: OperationEvent, what: string): AssayError {
  return new AssayError(
    'bad-file',
    `The history is malformed: at ${event.timeUs} µs (the "${event.kind}" event of "${event.f}"), process ${event.process} ${what}`,
    'Each process must complete an operation before it invokes the next one, and the events must be in time order.',
  );
}
