import type { MessagePort } from 'node:worker_threads';
import type { CompiledModule } from '../engine.js';

/** What a worker is started with. */
export interface Setup {
  readonly module: CompiledModule;
  readonly fuel: number;
  readonly shared: SharedArrayBuffer;
  /** Takes each guest's `Ending`, or the text of an error that the guest did not cause. */
  readonly port: MessagePort;
}

/** What the simulator's thread asks of the worker. Before each order, the worker stores the bytes in `data`. */
export const ORDER = {
  /** Makes a new instance and runs it. */
  start: 1,
  /** The call returns `first`. If `second` is 1, a new turn begins. */
  answer: 2,
  /** Copies `second` bytes at the address `first` into `data`. */
  load: 3,
  /** Ends the guest where it is. */
  stop: 4,
} as const;

export const REPORT = {
  /** The guest makes the call number `first` with `second` arguments. */
  call: 1,
  loaded: 2,
  /** The worker has started, or its guest has ended. */
  idle: 3,
} as const;

const DATA_BYTES = 256 * 1024;
/** A call comes with so many bytes from where each of its first two arguments points, which saves most loads. */
export const PREVIEW_BYTES = 384;
export const PREVIEWS = 2;
/** Most answers come within microseconds, and sleeping for them takes longer. */
const SPINS = 400;

const SIDE = 0;
const SLOT = { kind: 0, first: 1, second: 2, memorySize: 3, storedBytes: 4, args: 5 } as const;
const MOST_ARGS = 9;

export const SIMULATOR = 0;
export const WORKER = 1;
type Side = typeof SIMULATOR | typeof WORKER;

/** Memory that two threads use in turns. Only one of them runs at a time. */
export class Channel {
  private readonly side: Int32Array;
  private readonly slots: Float64Array;
  readonly args: Float64Array;
  readonly previews: Uint8Array;
  readonly data: Uint8Array;
  readonly dataView: DataView;

  constructor(readonly shared = new SharedArrayBuffer(1024 + DATA_BYTES)) {
    this.side = new Int32Array(shared, 0, 1);
    this.slots = new Float64Array(shared, 8, SLOT.args);
    this.args = new Float64Array(shared, 8 + 8 * SLOT.args, MOST_ARGS);
    this.previews = new Uint8Array(shared, 128, PREVIEWS * PREVIEW_BYTES);
    this.data = new Uint8Array(shared, 1024);
    this.dataView = new DataView(shared, 1024);
  }

  get(slot: keyof typeof SLOT): number {
    return this.slots[SLOT[slot]] as number;
  }

  set(slot: keyof typeof SLOT, value: number): void {
    this.slots[SLOT[slot]] = value;
  }

  send(to: Side, kind: number, first = 0, second = 0): void {
    this.slots[SLOT.kind] = kind;
    this.slots[SLOT.first] = first;
    this.slots[SLOT.second] = second;
    Atomics.store(this.side, SIDE, to);
    Atomics.notify(this.side, SIDE);
  }

  /** @returns whether a message for this side has come in time */
  wait(side: Side, timeoutMs?: number): boolean {
    for (let spin = 0; spin < SPINS; spin++) if (Atomics.load(this.side, SIDE) === side) return true;
    // A notification may be a late one for the last message, which was already seen while spinning.
    while (Atomics.load(this.side, SIDE) !== side)
      if (Atomics.wait(this.side, SIDE, 1 - side, timeoutMs) === 'timed-out') return false;
    return true;
  }
}
