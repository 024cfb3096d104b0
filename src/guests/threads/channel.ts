import { workerData } from 'node:worker_threads';
import { ownThreadId } from './cpu-time.js';
import { Cursor } from './encoding.js';

/** Whose turn it is. `outgrown` and `broken` instead say why the worker died. */
export const TURN_OWNER = { worker: 0, simulator: 1, outgrown: 2, broken: 3 } as const;
type Side = (typeof TURN_OWNER)[keyof typeof TURN_OWNER];

/** The maximum size of one message. Once the channel holds more than this, hand it over before adding more. */
export const MAX_MESSAGE_BYTES = 2 ** 20;

const SLOT = { side: 0, used: 1, systemId: 2 } as const;
const HEAD_BYTES = 16;
const DATA_BYTES = 8 * 2 ** 20;
/**
 * How many times to spin before sleeping. Most answers come within microseconds, which is faster than a sleep and
 * wake-up.
 */
const LOOKS = 400;

// Captured now, because a guest shares these globals with the worker's own code and may replace them.
const { load, store, notify, wait } = Atomics;

/**
 * A message buffer in shared memory that two threads use in turns. A dead or hung worker's messages can still be read.
 */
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

  /** The Linux thread id of the worker. 0 on other systems. */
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

  /** @returns whether that side ended its turn before the timeout */
  waitWhile(side: Side, timeoutMs?: number): boolean {
    for (let look = 0; look < LOOKS; look++) if (this.side !== side) return true;
    // Wait in a loop, because a wake-up may be spurious: it can be the late notification for the previous message,
    // which the spin above had already seen.
    while (this.side === side) if (wait(this.slots, SLOT.side, side, timeoutMs) === 'timed-out') return false;
    return true;
  }
}

/** The calling worker's end of its channel. */
export function joinChannel(): Channel {
  const channel = new Channel(workerData.shared);
  channel.systemId = ownThreadId();
  return channel;
}
