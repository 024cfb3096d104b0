import { closeSync, fstatSync, ftruncateSync, openSync, readSync, writeSync } from 'node:fs';
import type { TraceStep } from '../../../core/history/trace.js';
import { encodeTraceEvent, eventOfStep } from '../../../core/history/trace-codec.js';
import { AssayError, messageOf } from '../../../core/kernel/errors.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { monotonicUs } from './clock.js';

/**
 * The node's trace, one `TraceEvent` in each line. Its `timeUs` is the machine's monotonic clock, which faults of the
 * node's clock do not change. Steps of one turn of the event loop are written together by `flush`. The other ports call
 * `flush` before anything leaves the process, so that the trace contains everything that others can have seen, even
 * after a SIGKILL.
 */
export class TraceFile {
  private readonly descriptor: number;
  private lines: string[] = [];
  private closed = false;

  constructor(
    private readonly path: string,
    private readonly node: NodeId,
    /**
     * Whether the steps belong to a user's specification. They are then written as plain JSON, with no field omitted.
     */
    private readonly hasOwnSteps = false,
  ) {
    this.descriptor = openSync(path, 'a+');
    cutTornLine(this.descriptor);
  }

  record(step: TraceStep): void {
    const event = eventOfStep(monotonicUs(), this.node, step);
    this.lines.push(this.hasOwnSteps ? JSON.stringify(event) : encodeTraceEvent(event));
    if (this.lines.length === 1) queueMicrotask(() => this.flush());
  }

  /** @throws AssayError `no-space`: a node must not take steps that it cannot record */
  flush(): void {
    if (this.lines.length === 0 || this.closed) return;
    const bytes = Buffer.from(`${this.lines.join('\n')}\n`);
    this.lines = [];
    try {
      for (let written = 0; written < bytes.length; ) written += writeSync(this.descriptor, bytes, written);
    } catch (error) {
      throw new AssayError(
        'no-space',
        `cannot write the trace file ${this.path}: ${messageOf(error)}`,
        'Free some space.',
        {
          cause: error,
        },
      );
    }
  }

  close(): void {
    if (this.closed) return;
    this.flush();
    this.closed = true;
    closeSync(this.descriptor);
  }
}

/**
 * Removes an unfinished last line, which a SIGKILL can leave. That is safe: the trace is flushed before anything leaves
 * the node, so nobody has seen the effects of that step.
 */
function cutTornLine(descriptor: number): void {
  const NEWLINE = 10;
  const chunk = Buffer.alloc(64 * 1024);
  const size = fstatSync(descriptor).size;
  for (let end = size; end > 0; ) {
    const start = Math.max(0, end - chunk.length);
    const count = readSync(descriptor, chunk, 0, end - start, start);
    const newline = chunk.subarray(0, count).lastIndexOf(NEWLINE);
    if (newline >= 0) {
      if (start + newline + 1 < size) ftruncateSync(descriptor, start + newline + 1);
      return;
    }
    end = start;
  }
  if (size > 0) ftruncateSync(descriptor, 0);
}
