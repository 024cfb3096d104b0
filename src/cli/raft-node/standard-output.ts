import { writeSync } from 'node:fs';

const NEVER_SIGNALLED = new Int32Array(new SharedArrayBuffer(4));

/**
 * Writes lines to stdout, batched per turn of the event loop. Unlike `process.stdout`, it blocks instead of buffering
 * when the pipe is full. So after `flush`, a SIGKILL loses no step of the trace.
 */
export class StandardOutput {
  private lines: string[] = [];

  write(line: string): void {
    if (this.lines.push(line) === 1) queueMicrotask(() => this.flush());
  }

  flush(): void {
    if (this.lines.length === 0) return;
    const bytes = Buffer.from(`${this.lines.join('\n')}\n`);
    this.lines = [];
    for (let written = 0; written < bytes.length; ) {
      try {
        written += writeSync(1, bytes, written);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
        Atomics.wait(NEVER_SIGNALLED, 0, 0, 1);
      }
    }
  }
}
