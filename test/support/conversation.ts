import type { Socket } from 'node:net';
import { setTimeout as wait } from 'node:timers/promises';

/** The script of one side of a connection: in each step it writes `bytes` and waits for `restMs`. Then it closes. */
export interface Part {
  readonly steps: readonly { readonly bytes: number; readonly restMs: number }[];
  /** `end`: it stops writing and continues to read. `reset`: it resets the connection. */
  readonly closing: 'end' | 'reset';
}

export interface Heard {
  readonly bytes: Buffer;
  /** `end`, the code of an error, or `closed` if the reader itself closed the connection. */
  readonly ending: string;
}

/** Socket options that `hear` needs: Node then stops after each chunk that it reads. */
export const HEARING = { allowHalfOpen: true, highWaterMark: 1 };

/** All bytes that a side writes: numbers that count up, so that lost, repeated or moved bytes are noticed. */
export function speech({ steps }: Part): Buffer {
  const length = steps.reduce((sum, { bytes }) => sum + bytes, 0);
  const words = new Uint32Array(Math.ceil(length / 4)).map((_, index) => index);
  return Buffer.from(words.buffer, 0, length);
}

export async function speak(socket: Socket, part: Part): Promise<void> {
  let rest = speech(part);
  for (const { bytes, restMs } of part.steps) {
    const piece = rest.subarray(0, bytes);
    rest = rest.subarray(bytes);
    await new Promise((resolve) => (socket.writable ? socket.write(piece, resolve) : resolve(undefined)));
    await wait(restMs);
  }
  if (part.closing === 'reset') socket.resetAndDestroy();
  else socket.end();
}

/**
 * Reads until the end. Each read waits for a later turn of the event loop, because otherwise libuv reports a reset that
 * follows bytes as an orderly end.
 */
export function hear(socket: Socket): Promise<Heard> {
  const pieces: Buffer[] = [];
  const take = () => {
    for (let piece = socket.read(); piece !== null; piece = socket.read()) pieces.push(piece);
  };
  return new Promise((resolve) => {
    const done = (ending: string) => resolve({ bytes: Buffer.concat(pieces), ending });
    socket.on('readable', () => setImmediate(take));
    socket.on('end', () => done('end'));
    socket.on('error', (error: NodeJS.ErrnoException) => done(error.code ?? error.message));
    socket.on('close', () => done('closed'));
  });
}
