import { MAX_MESSAGE_BYTES } from '../../threads/channel.js';
import type { WorkerHandle } from '../../threads/thread.js';
import { Memory } from '../calls/memory.js';
import { type Call, COMMAND_CODE, type WorkerCommand } from './messages.js';

/** The memory of a guest that is suspended in a call on a worker. */
export class WorkerMemory extends Memory {
  protected size = 0;
  private args: readonly number[] = [];
  /** The memory that came with the call; see `PREFETCH_BYTES`. It is dropped once the guest's memory has changed. */
  private previews: readonly Uint8Array[] = [];

  constructor(private readonly thread: WorkerHandle) {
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
    if (length <= MAX_MESSAGE_BYTES) return this.ask(at, length);
    return Buffer.concat([
      this.ask(at, MAX_MESSAGE_BYTES),
      this.load(at + MAX_MESSAGE_BYTES, length - MAX_MESSAGE_BYTES),
    ]);
  }

  /** The write is buffered, and sent with the next order. */
  protected store(at: number, bytes: Uint8Array): void {
    const { channel } = this.thread;
    this.previews = [];
    for (let done = 0; done < bytes.length; done += MAX_MESSAGE_BYTES) {
      if (channel.usedBytes > MAX_MESSAGE_BYTES) this.ask(0, 0);
      channel.add([
        COMMAND_CODE.store,
        at + done,
        bytes.subarray(done, done + MAX_MESSAGE_BYTES),
      ] satisfies WorkerCommand);
    }
  }

  private ask(at: number, length: number): Uint8Array {
    return this.thread.ask([COMMAND_CODE.load, at, length] satisfies WorkerCommand) as Uint8Array;
  }
}
