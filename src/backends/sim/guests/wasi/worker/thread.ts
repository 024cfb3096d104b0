import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from 'node:worker_threads';
import { AssayError } from '../../../../../core/kernel/errors.js';
import { CALL_NAMES, type CallName } from '../calls/abi.js';
import { Memory } from '../calls/memory.js';
import type { CompiledModule, Ending } from '../engine.js';
import { Channel, ORDER, PREVIEW_BYTES, PREVIEWS, REPORT, type Setup, SIMULATOR, WORKER } from './channel.js';

const SLICE_MS = 50;
/** For a worker that runs none of the guest's code: it starts, or copies bytes. */
const SILENCE_MS = 120_000;

/** A worker, as the simulator's thread sees it. It is also the memory of the guest in it. */
export class Thread extends Memory {
  /** How many it has run. */
  guests = 0;
  private readonly channel = new Channel();
  private readonly port: MessagePort;
  private readonly worker: Worker;
  private storedBytes = 0;
  /** Whether the guest's memory is still as the previews of its call show it. */
  private hasPreviews = false;

  constructor(module: CompiledModule, fuel: number) {
    super();
    const { port1, port2 } = new MessageChannel();
    const fromSource = import.meta.url.endsWith('.ts');
    const workerData: Setup = { module, fuel, shared: this.channel.shared, port: port2 };
    this.port = port1;
    // The worker says when it is ready.
    this.channel.send(WORKER, ORDER.stop);
    this.worker = new Worker(new URL(fromSource ? './worker-from-source.mjs' : './worker.js', import.meta.url), {
      workerData,
      transferList: [port2],
      // Flags of this process, such as a test runner's loader, must not apply to the worker.
      execArgv: [],
      resourceLimits: { maxYoungGenerationSizeMb: 3, stackSizeMb: 8 },
    });
    this.worker.unref();
  }

  order(kind: number, first?: number, second?: number): void {
    this.channel.set('storedBytes', this.storedBytes);
    this.storedBytes = 0;
    this.channel.send(WORKER, kind, first, second);
  }

  /**
   * Waits for the worker's report. Time counts only as far as this process has used a CPU in it, so that a busy or sleeping
   * machine does not make a guest look endless.
   *
   * @returns the CPU time that is left; 0 if there is no report
   */
  await(cpuMs: number): number {
    if (this.channel.wait(SIMULATOR, SLICE_MS)) return cpuMs;
    for (let leftMs = cpuMs; leftMs > 0; ) {
      const before = process.cpuUsage();
      if (this.channel.wait(SIMULATOR, SLICE_MS)) return leftMs;
      const { user, system } = process.cpuUsage(before);
      // A guest that sleeps in `memory.atomic.wait` uses no CPU, and must end too.
      leftMs -= Math.max(SLICE_MS / 20, Math.min(SLICE_MS, (user + system) / 1000));
    }
    return 0;
  }

  /** Waits for a report that needs none of the guest's code. */
  awaitWorker(): void {
    if (!this.channel.wait(SIMULATOR, SILENCE_MS))
      throw new AssayError('harness', `A worker for WebAssembly did not answer within ${SILENCE_MS / 1000} s.`);
  }

  /** The call that was reported. Undefined if the guest has ended. */
  takeCall(): { name: CallName; args: number[] } | undefined {
    const { channel } = this;
    if (channel.get('kind') !== REPORT.call) return undefined;
    this.hasPreviews = true;
    const args: number[] = [];
    for (let index = 0; index < channel.get('second'); index++) args.push(channel.args[index] as number);
    channel.args.fill(Number.NaN, args.length);
    return { name: CALL_NAMES[channel.get('first')] as CallName, args };
  }

  takeEnding(): Ending {
    const ending = receiveMessageOnPort(this.port)?.message as Ending | string;
    if (typeof ending === 'object') return ending;
    throw new AssayError('harness', `Cannot run WebAssembly: ${ending}`, 'If memory ran out, use fewer --jobs.');
  }

  terminate(): void {
    this.port.close();
    void this.worker.terminate();
  }

  protected get size(): number {
    return this.channel.get('memorySize');
  }

  protected load(at: number, length: number): Uint8Array {
    const { args, previews, data } = this.channel;
    for (let index = 0; this.hasPreviews && length <= PREVIEW_BYTES && index < PREVIEWS; index++)
      if (args[index] === at) return previews.slice(index * PREVIEW_BYTES, index * PREVIEW_BYTES + length);
    const bytes = Buffer.allocUnsafe(length);
    for (let done = 0; done < length; done += data.length) {
      const part = Math.min(data.length, length - done);
      this.order(ORDER.load, at + done, part);
      this.awaitWorker();
      bytes.set(data.subarray(0, part), done);
    }
    return bytes;
  }

  /** The bytes travel with the next order: address, length, bytes. */
  protected store(at: number, bytes: Uint8Array): void {
    const { data, dataView } = this.channel;
    this.hasPreviews = false;
    for (let done = 0; done < bytes.length; ) {
      if (this.storedBytes + 8 >= data.length) {
        this.order(ORDER.load);
        this.awaitWorker();
      }
      const part = bytes.subarray(done, done + data.length - this.storedBytes - 8);
      dataView.setUint32(this.storedBytes, at + done);
      dataView.setUint32(this.storedBytes + 4, part.length);
      data.set(part, this.storedBytes + 8);
      this.storedBytes += 8 + part.length;
      done += part.length;
    }
  }
}
