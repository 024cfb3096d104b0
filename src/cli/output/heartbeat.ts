import { Worker } from 'node:worker_threads';

/** Indexes into the shared array. `beats` changes whenever the main thread has written, and is negative at the end. */
const AT = { beats: 0, length: 1, quietMs: 2 } as const;

const MOST_BYTES = 1024;

/** Plain JavaScript without imports of Assay, so that the thread starts at once. */
const PROGRAM = `
const { writeSync } = require('node:fs');
const { numbers, bytes, file, end } = require('node:worker_threads').workerData;
for (let beats = 0; beats >= 0; beats = Atomics.load(numbers, ${AT.beats})) {
  const fromMs = Date.now();
  while (Atomics.wait(numbers, ${AT.beats}, beats, Atomics.load(numbers, ${AT.quietMs})) === 'timed-out') {
    const text = Buffer.from(bytes.slice(0, Atomics.load(numbers, ${AT.length}))).toString();
    try {
      writeSync(file, text + ' (for ' + Math.round((Date.now() - fromMs) / 1000) + ' s)' + end);
    } catch {}
  }
}`;

/**
 * Repeats the latest line when nothing has been written for some time. It runs on its own thread, because a checker or
 * a guest may block the main thread for minutes.
 */
export class Heartbeat {
  private readonly numbers = new Int32Array(new SharedArrayBuffer(3 * Int32Array.BYTES_PER_ELEMENT));
  private readonly bytes = new Uint8Array(new SharedArrayBuffer(MOST_BYTES));

  /** @param file the descriptor to write to. `end` is appended to each line. */
  constructor({ file, end }: { readonly file: number; readonly end: string }, line: string, quietMs: number) {
    const { numbers, bytes } = this;
    this.remember(line, quietMs);
    new Worker(PROGRAM, { eval: true, execArgv: [], workerData: { numbers, bytes, file, end } })
      // The command must not fail just because this thread cannot start.
      .on('error', () => {})
      .unref();
  }

  /** Records that output was just written. If no further call comes within `quietMs`, the thread writes `line`. */
  beat(line: string, quietMs: number): void {
    this.remember(line, quietMs);
    Atomics.add(this.numbers, AT.beats, 1);
    Atomics.notify(this.numbers, AT.beats);
  }

  stop(): void {
    Atomics.store(this.numbers, AT.beats, -(2 ** 31));
    Atomics.notify(this.numbers, AT.beats);
  }

  private remember(line: string, quietMs: number): void {
    const encoded = Buffer.from(line).subarray(0, MOST_BYTES);
    this.bytes.set(encoded);
    Atomics.store(this.numbers, AT.length, encoded.length);
    Atomics.store(this.numbers, AT.quietMs, quietMs);
  }
}
