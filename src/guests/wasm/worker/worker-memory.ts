import { MOST_BYTES } from '../../threads/channel.js';
import type { Thread } from '../../threads/thread.js';
import { Memory } from '../calls/memory.js';
import { type Call, ORDER, type Order } from './messages.js';

/** The memory of a guest that is suspended in a call on a worker. */
export class WorkerMemory extends Memory {
  protected size = 0;
  private args: readonly number[] = [];
  /** The memory that came with the call; see `PREVIEW_BYTES`. It is dropped once the guest's memory has changed. */
  private previews: readonly Uint8Array[] = [];

  constructor(private readonly thread: Thread) {
    super();
  }

  enter([, args, size, previews]: Call): void {
    this.args = args;
    this.size = size;
    this.previews = previews;
  }

  protected load(at: number, length: number): Uint8Array {
    const preview = this.previews[this.args.indexOf(at)];
    if (preview && length <= preview.length) return preview.subarray(0, length);
    if (length <= MOST_BYTES) return this.ask(at, length);
    return Buffer.concat([this.ask(at, MOST_BYTES), this.load(at + MOST_BYTES, length - MOST_BYTES)]);
  }

  /** The write is buffered, and sent with the next order. */
  protected store(at: number, bytes: Uint8Array): void {
    const { channel } = this.thread;
    this.previews = [];
    for (let done = 0; done < bytes.length; done += MOST_BYTES) {
      if (channel.usedBytes > MOST_BYTES) this.ask(0, 0);
      channel.add([ORDER.store, at + done, bytes.subarray(done, done + MOST_BYTES)] satisfies Order);
    }
  }

  private ask(at: number, length: number): Uint8Array {
    return this.thread.ask([ORDER.load, at, length] satisfies Order) as Uint8Array;
  }
}
