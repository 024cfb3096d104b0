import type { MessagePort, Worker } from 'node:worker_threads';
import { AssayError } from '../../core/kernel/errors.js';
import { startWorker } from '../../core/modules/start-worker.js';
import { Channel, TURN_OWNER } from './channel.js';
import type { SupervisorCommand, WorkerLaunch } from './commands.js';
import { cpuMsOf } from './cpu-time.js';

const SLICE_MS = 50;
/** Timeout for a worker that is not running guest code, but starting or copying bytes. */
const SILENCE_MS = 120_000;
/**
 * A turn counts as out of memory if this process's resident memory grows during it by this multiple of the guest's
 * heap limit.
 */
const MOST_GROWTH = 4;

/** Timeout for sampling the stack of a spinning worker, which normally takes a few milliseconds. */
const SAMPLE_MS = 20_000;

type Failure = 'spun' | 'outgrew';

let supervisor: Worker | undefined;
let started = 0;

/**
 * The simulator's handle on a worker that runs guest code. The two threads take turns, and this class enforces the
 * limits on the worker's turns.
 */
export class WorkerHandle {
  readonly channel = new Channel();
  isDead = false;
  /** Whether a debugger may pause the worker. Only its CPU time is limited then. */
  isInspected = false;
  private readonly id = started++;
  private leftMs = 0;
  /** This process's resident memory when the current turn first outlasted {@link SLICE_MS}. */
  private rssBefore: number | undefined;

  /**
   * Returns when the worker is ready.
   *
   * @param heapMiB the limit of the guest's heap. Default: that of the worker
   */
  constructor(
    launch: WorkerLaunch,
    private readonly heapMiB = launch.resourceLimits.maxOldGenerationSizeMb ?? Number.POSITIVE_INFINITY,
  ) {
    tell({ kind: 'start', id: this.id, shared: this.channel.shared, launch }, launch.transferList);
    this.awaitWorker();
  }

  /** Sends a message that runs no guest code, such as a read of memory, and returns the worker's answer. */
  ask(message: unknown): unknown {
    this.channel.add(message);
    this.channel.handTo(TURN_OWNER.worker);
    return this.awaitWorker();
  }

  /** Sets the CPU time budget that all exchanges share until the next call of this method. */
  beginTurn(cpuMs: number): void {
    this.leftMs = cpuMs;
    this.rssBefore = undefined;
  }

  /**
   * Sends a message, and waits until the worker needs a reply to the last message that it sent. A worker that fails is
   * terminated.
   *
   * @returns the worker's messages and, if it was spinning, its `stack` in the format of an error's
   */
  exchange(message: unknown): { messages: unknown[]; failure: Failure | undefined; stack: string } {
    const failure = this.send(message);
    const messages = this.takeMessages();
    const stack = failure === 'spun' ? this.sampleStack() : '';
    if (failure) this.terminate();
    return { messages, failure, stack };
  }

  /**
   * Like {@link exchange}, for a worker whose guest is dead. Returns its answer, or undefined if the worker has failed
   * and must be terminated.
   */
  tryExchange(message: unknown): unknown {
    const hasAnswered = this.send(message) === undefined && this.channel.side === TURN_OWNER.simulator;
    return hasAnswered ? this.channel.takeAll()[0] : undefined;
  }

  terminate(): void {
    this.isDead = true;
    tell({ kind: 'end', id: this.id });
  }

  /**
   * Sends a message, and waits for the worker within the turn's limits. Only the worker's CPU time is charged, so that
   * a busy or suspended machine does not make a guest look like it is spinning.
   */
  private send(message: unknown): Failure | undefined {
    const { channel } = this;
    channel.add(message);
    channel.handTo(TURN_OWNER.worker);
    let usedMs: number | undefined;
    while (!channel.waitWhile(TURN_OWNER.worker, SLICE_MS)) {
      const beforeMs = usedMs;
      usedMs = cpuMsOf(channel.systemId);
      // Charge a minimum for every slice, so that the turn also ends for a guest that sleeps in WebAssembly's
      // `memory.atomic.wait` and uses no CPU.
      this.leftMs -= Math.max(this.isInspected ? 0 : SLICE_MS / 50, Math.min(SLICE_MS, usedMs - (beforeMs ?? usedMs)));
      if (this.leftMs <= 0) return 'spun';
      // Watch the resident memory too, because the heap limit does not cover buffers.
      const rss = process.memoryUsage.rss();
      this.rssBefore ??= rss;
      const isWorking = usedMs > (beforeMs ?? usedMs);
      if (isWorking && rss - this.rssBefore > MOST_GROWTH * this.heapMiB * 2 ** 20) return 'outgrew';
    }
    return channel.side === TURN_OWNER.outgrown ? 'outgrew' : undefined;
  }

  private awaitWorker(): unknown {
    if (this.channel.waitWhile(TURN_OWNER.worker, this.isInspected ? undefined : SILENCE_MS))
      return this.takeMessages()[0];
    this.terminate();
    throw new AssayError(
      'harness',
      `A worker thread that runs your program did not answer within ${SILENCE_MS / 1000} s.`,
    );
  }

  private takeMessages(): unknown[] {
    const isBroken = this.channel.side === TURN_OWNER.broken;
    const messages = this.channel.takeAll();
    if (!isBroken) return messages;
    this.terminate();
    const message = `A worker thread that runs your program has failed: ${messages.at(-1)}`;
    throw new AssayError('harness', message, 'If memory ran out, use fewer --jobs.');
  }

  private sampleStack(): string {
    const reply = new Channel();
    tell({ kind: 'sample', id: this.id, shared: reply.shared });
    return reply.waitWhile(TURN_OWNER.worker, SAMPLE_MS) ? String(reply.takeAll()[0]) : '';
  }
}

function tell(order: SupervisorCommand, transferList: MessagePort[] = []): void {
  supervisor ??= startWorker(new URL('./supervisor.js', import.meta.url), {}, 'require');
  supervisor.unref();
  supervisor.postMessage(order, transferList);
}
