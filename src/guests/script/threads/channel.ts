import { deserialize, serialize } from 'node:v8';

/** Whose turn it is. The last two say why the worker has died. */
export const SIDE = { worker: 0, simulator: 1, outgrown: 2, broken: 3 } as const;
type Side = (typeof SIDE)[keyof typeof SIDE];

const SLOT = { side: 0, used: 1, systemId: 2 } as const;
const HEAD_BYTES = 16;
const DATA_BYTES = 8 * 2 ** 20;
/** Most answers come within microseconds, and sleeping for them takes longer. */
const SPINS = 400;

// A guest shares these with the worker's own code, and may replace them.
const { load, store, notify, wait } = Atomics;

/** Messages in memory that two threads use in turns. Those of a worker that has died or hangs can still be read. */
export class Channel {
  private readonly slots: Int32Array;
  private readonly data: Buffer;

  constructor(readonly shared = new SharedArrayBuffer(HEAD_BYTES + DATA_BYTES)) {
    this.slots = new Int32Array(shared, 0, HEAD_BYTES / 4);
    this.data = Buffer.from(shared, HEAD_BYTES);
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
    const bytes = serialize(message);
    const at = this.data.writeUInt32LE(bytes.length, this.usedBytes);
    this.data.set(bytes, at);
    store(this.slots, SLOT.used, at + bytes.length);
    return bytes.length;
  }

  takeAll(): unknown[] {
    const messages: unknown[] = [];
    for (let at = 0, used = this.usedBytes; at < used; ) {
      const end = at + 4 + this.data.readUInt32LE(at);
      // Bytes in a message are views of what it is read from.
      messages.push(deserialize(Buffer.from(this.data.subarray(at + 4, end))));
      at = end;
    }
    store(this.slots, SLOT.used, 0);
    return messages;
  }

  handTo(side: Side): void {
    store(this.slots, SLOT.side, side);
    notify(this.slots, SLOT.side);
  }

  /** @returns whether the turn of that side has ended in time */
  waitWhile(side: Side, timeoutMs?: number): boolean {
    for (let spin = 0; spin < SPINS; spin++) if (this.side !== side) return true;
    while (this.side === side) if (wait(this.slots, SLOT.side, side, timeoutMs) === 'timed-out') return false;
    return true;
  }
}
