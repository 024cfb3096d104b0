import { closeSync, constants, openSync, readSync, writeSync } from 'node:fs';

/** The capacity of a pipe on Linux. */
export const PIPE_BYTES = 64 * 1024;

const scratch = Buffer.allocUnsafeSlow(PIPE_BYTES);

/**
 * A named pipe. The harness holds both ends open in non-blocking mode. Node's own "pipes" to a child are sockets: a
 * program cannot open them as `/dev/stdin`, and there is no way to find out how much is unread.
 */
export class Fifo {
  private readonly reader: number;
  private readonly writer: number;

  constructor(readonly path: string) {
    this.reader = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    this.writer = openSync(path, constants.O_WRONLY | constants.O_NONBLOCK);
  }

  /** Opens one end in blocking mode, for a child process. The caller closes it. */
  open(end: 'read' | 'write'): number {
    return openSync(this.path, end === 'read' ? constants.O_RDONLY : constants.O_WRONLY);
  }

  /** Reads what is in the pipe. The buffer is shared, so it is valid only until the next read of any pipe. */
  read(): Buffer {
    const length = unlessItWouldWait(() => readSync(this.reader, scratch));
    return scratch.subarray(0, length);
  }

  /** Returns how many of the bytes fitted. */
  write(bytes: Buffer): number {
    return unlessItWouldWait(() => writeSync(this.writer, bytes));
  }

  close(): void {
    closeSync(this.writer);
    closeSync(this.reader);
  }
}

function unlessItWouldWait(transfer: () => number): number {
  try {
    return transfer();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EAGAIN') return 0;
    throw error;
  }
}
