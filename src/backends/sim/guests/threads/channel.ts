import { workerData } from 'node:worker_threads';
import { ownSystemId } from './cpu-time.js';
import { Cursor } from './encoding.js';

/** Whose turn it is. The last two say why the worker has died. */
export const SIDE = { worker: 0, simulator: 1, outgrown: 2, broken: 3 } as const;
type Side = (typeof SIDE)[keyof typeof SIDE];

/** The most bytes in one message. Hand the channel over before you add to more than so many. */
export const MOST_BYTES = 2 ** 20;

const SLOT = { side: 0, used: 1, systemId: 2 } as const;
const HEAD_BYTES = 16;
const DATA_BYTES = 8 * 2 ** 20;
/** Most answers come within microseconds, and sleeping for them takes longer. */
const LOOKS = 400;

// A guest shares these with the worker's own code, and may replace them.
const { load, store, notify, wait } = Atomics;

/** Messages in memory that two threads use in turns. Those of a worker that has died or hangs can still be read. */
export class Channel {
  private readonly slots: Int32Array;
  private readonly cursor: Cursor;

  constructor(readonly shared = new SharedArrayBuffer(HEAD_BYTES + DATA_BYTES)) {
    this.slots = new Int32Array(shared, 0, HEAD_BYTES / 4);
    this.cursor = new Cursor(Buffer.from(shared, HEAD_BYTES));
  }

  get side(): number {
    return load(this.slots, SLOT.side);
  }

  get usedBytes(): number {
    return load(this.slots, SLOT.used);
  }

  /** Linux's number of the worker's thread. 0 on other systems. */
  get systemId(): number {
    return load(this.slots, SLOT.systemId);
  }

  set systemId(id: number) {
    store(this.slots, SLOT.systemId, id);
  }

  /** @returns its size in bytes */
  add(message: unknown): number {
    const { cursor, usedBytes } = this;
    cursor.at = usedBytes;
    cursor.write(message);
    store(this.slots, SLOT.used, cursor.at);
    return cursor.at - usedBytes;
  }

  takeAll(): unknown[] {
    const { cursor, usedBytes } = this;
    const messages: unknown[] = [];
    for (cursor.at = 0; cursor.at < usedBytes; ) messages.push(cursor.read());
    store(this.slots, SLOT.used, 0);
    return messages;
  }

  handTo(side: Side): void {
    store(this.slots, SLOT.side, side);
    notify(this.slots, SLOT.side);
  }

  /** @returns whether the turn of that side has ended in time */
  waitWhile(side: Side, timeoutMs?: number): boolean {
    for (let look = 0; look < LOOKS; look++) if (this.side !== side) return true;
    // A notification may be a late one for the last message, which was already seen above.
    while (this.side === side) if (wait(this.slots, SLOT.side, side, timeoutMs) === 'timed-out') return false;
    return true;
  }
}

/** The calling worker's end of its channel. */
export function joinChannel(): Channel {
  const channel = new Channel(workerData.shared);
  channel.systemId = ownSystemId();
  return channel;
}
