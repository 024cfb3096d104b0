import { execFileSync } from 'node:child_process';
import { closeSync, constants, mkdtempSync, openSync, readSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const { O_NONBLOCK, O_RDONLY, O_WRONLY } = constants;

/** Pipes are created for this many children at once, because creating them requires starting a process. */
const BATCH = 8;

const scratch = Buffer.allocUnsafeSlow(64 * 1024);

/** The descriptors of stdin, stdout and stderr. */
type Ends = readonly [number, number, number];

/**
 * The pipes of one child. Our ends are non-blocking and work without Node's event loop, which is stopped during a turn.
 * The child's ends block as usual.
 */
export interface Pipes {
  readonly ours: Ends;
  readonly childs: Ends;
}

const spare: Pipes[] = [];

export function takePipes(): Pipes {
  if (spare.length === 0) spare.push(...makePipes());
  return spare.pop() as Pipes;
}

function makePipes(): Pipes[] {
  const folder = mkdtempSync(join(tmpdir(), 'assay-pipes-'));
  try {
    const paths = Array.from({ length: BATCH }, (_, at) => [0, 1, 2].map((end) => join(folder, `${at}-${end}`)));
    execFileSync('mkfifo', paths.flat());
    return paths.map(([input = '', ...outputs]) => {
      // Hold the FIFO open for reading and writing, which never blocks, so that the two real ends can be opened without
      // blocking.
      const opener = openSync(input, 'r+');
      const [ours, childs] = [[openSync(input, O_WRONLY | O_NONBLOCK)], [openSync(input, O_RDONLY)]];
      closeSync(opener);
      for (const path of outputs) {
        ours.push(openSync(path, O_RDONLY | O_NONBLOCK));
        childs.push(openSync(path, O_WRONLY));
      }
      return { ours, childs } as unknown as Pipes;
    });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Reads what is in the pipe. Empty if all writers have closed it; undefined if there is no data yet. */
export function readNow(descriptor: number): Buffer | undefined {
  try {
    return Buffer.from(scratch.subarray(0, readSync(descriptor, scratch)));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EAGAIN') return undefined;
    throw error;
  }
}

/** @returns the bytes that did not fit. If nobody reads any more, all are dropped. */
export function writeNow(descriptor: number, bytes: Buffer): Buffer {
  try {
    return bytes.subarray(writeSync(descriptor, bytes));
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EAGAIN') return bytes;
    if (code === 'EPIPE') return bytes.subarray(bytes.length);
    throw error;
  }
}
