import { Worker } from 'node:worker_threads';

/** Indexes into the shared array. `beats` changes whenever the main thread has written, and is negative at the end. */
const AT = { beats: 0, length: 1, quietMs: 2, laterMs: 3 } as const;

/** Indexes into the shared times, on the clock `Date.now`: when either thread last wrote, and when the line changed. */
const WHEN = { written: 0, changed: 1 } as const;

const MOST_BYTES = 1024;

/** Plain JavaScript without imports of Assay, so that the thread starts at once. */
const PROGRAM = `
const { writeSync } = require('node:fs');
const { numbers, times, bytes, file, end } = require('node:worker_threads').workerData;
for (let beats = 0; beats >= 0; beats = Atomics.load(numbers, ${AT.beats})) {
  while (Atomics.wait(numbers, ${AT.beats}, beats, Atomics.load(numbers, ${AT.quietMs})) === 'timed-out') {
    const text = Buffer.from(bytes.slice(0, Atomics.load(numbers, ${AT.length}))).toString();
    const seconds = Math.round((Date.now() - times[${WHEN.changed}]) / 1000);
    times[${WHEN.written}] = Date.now();
    Atomics.store(numbers, ${AT.quietMs}, Atomics.load(numbers, ${AT.laterMs}));
    try {
      writeSync(file, text + ' (for ' + seconds + ' s)' + end);
    } catch {}
  }
}`;

/**
 * Repeats the latest line when nothing has been written for some time. It runs on its own thread, because a checker or
 * a guest may block the main thread for minutes.
 */
export class Heartbeat {
  private readonly numbers = new Int32Array(new SharedArrayBuffer(4 * Int32Array.BYTES_PER_ELEMENT));
  private readonly times = new Float64Array(new SharedArrayBuffer(2 * Float64Array.BYTES_PER_ELEMENT));
  private readonly bytes = new Uint8Array(new SharedArrayBuffer(MOST_BYTES));

  /**
   * @param file the descriptor to write to. `end` is appended to each line.
   * @param firstMs replaces `quietMs` before the first line
   */
  constructor(
    { file, end }: { readonly file: number; readonly end: string },
    line: string,
    quietMs: number,
    firstMs = quietMs,
  ) {
    const { numbers, times, bytes } = this;
    this.remember(line, quietMs, firstMs);
    new Worker(PROGRAM, { eval: true, execArgv: [], workerData: { numbers, times, bytes, file, end } })
      // The command must not fail just because this thread cannot start.
      .on('error', () => {})
      .unref();
  }

  /** Records that output was just written. If no further call comes within `quietMs`, the thread writes `line`. */
  beat(line: string, quietMs: number): void {
    this.remember(line, quietMs);
    this.times[WHEN.written] = Date.now();
    Atomics.add(this.numbers, AT.beats, 1);
    Atomics.notify(this.numbers, AT.beats);
  }

  /** When either thread last wrote a line, on the clock `Date.now`. 0 before the first. */
  get writtenMs(): number {
    return this.times[WHEN.written] as number;
  }

  /** Changes the line that the thread writes next, but not when it does so. */
  replace(line: string): void {
    const encoded = Buffer.from(line).subarray(0, MOST_BYTES);
    this.bytes.set(encoded);
    Atomics.store(this.numbers, AT.length, encoded.length);
    this.times[WHEN.changed] = Date.now();
  }

  stop(): void {
    Atomics.store(this.numbers, AT.beats, -(2 ** 31));
    Atomics.notify(this.numbers, AT.beats);
  }

  private remember(line: string, quietMs: number, firstMs = quietMs): void {
    this.replace(line);
    Atomics.store(this.numbers, AT.quietMs, firstMs);
    Atomics.store(this.numbers, AT.laterMs, quietMs);
  }
}
