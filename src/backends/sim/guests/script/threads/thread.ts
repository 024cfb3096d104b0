import { MessageChannel, type MessagePort, type Worker } from 'node:worker_threads';
import { AssayError } from '../../../../../core/kernel/errors.js';
import type { Code } from '../code.js';
import type { Limits } from '../limits.js';
import { Channel, SIDE } from './channel.js';
import { cpuMsOf } from './cpu-time.js';
import type { Answer, Order, Request } from './messages.js';
import { startWorker } from './start-worker.js';

const SLICE_MS = 50;
/** For a worker that starts, and runs none of a guest's code yet. */
const SILENCE_MS = 120_000;
/** CPU time for what a dead guest has left in the queues of promises and ticks. */
const CLEAN_UP_MS = 500;
/** A turn has outgrown its memory if this process grows by so many times the limit in it. */
const MOST_GROWTH = 4;

/** For the stack of a worker that spins. It takes a few milliseconds. */
const SAMPLE_MS = 20_000;

type Failure = 'spun' | 'outgrew';

const idle: Thread[] = [];
let supervisor: Worker | undefined;
let started = 0;

/** A worker, as the simulator's thread sees it. It runs one process after another, of any program. */
export class Thread {
  private readonly id = started++;
  private readonly channel = new Channel();
  private readonly port: MessagePort;
  private hash: string | undefined;
  private isDead = false;
  private leftMs = 0;
  /** The size of this process when the turn became a long one. */
  private rssBefore: number | undefined;

  /** A worker that waits for the start of a process. */
  static take(code: Code, { memoryMiB }: Limits): Thread {
    const fitting = idle.filter((thread) => thread.memoryMiB === memoryMiB);
    const known = fitting.findLast(({ hash }) => hash === code.hash) ?? fitting.at(-1);
    if (known) idle.splice(idle.indexOf(known), 1);
    const thread = known ?? new Thread(memoryMiB);
    if (thread.hash !== code.hash) thread.port.postMessage(code);
    thread.hash = code.hash;
    return thread;
  }

  private constructor(private readonly memoryMiB: number) {
    const { port1, port2 } = new MessageChannel();
    this.port = port1;
    supervisor ??= startWorker('supervisor', {});
    supervisor.unref();
    const order: Order = { id: this.id, setup: { shared: this.channel.shared, port: port2, memoryMiB } };
    supervisor.postMessage(order, [port2]);
    if (!this.channel.waitWhile(SIDE.worker, SILENCE_MS))
      throw new AssayError('harness', `A worker for JavaScript did not start within ${SILENCE_MS / 1000} s.`);
    this.receive();
  }

  beginTurn(cpuMs: number): void {
    this.leftMs = cpuMs;
    this.rssBefore = undefined;
  }

  answer(answer: Answer): void {
    this.channel.add(answer);
    this.channel.handTo(SIDE.worker);
  }

  /** Waits until the worker needs an answer to its last request, or has failed. */
  receive(): { requests: Request[]; failure: Failure | undefined; stack: string } {
    const failure = this.await();
    const isBroken = this.channel.side === SIDE.broken;
    const requests = this.channel.takeAll();
    const stack = failure === 'spun' ? this.sampleStack() : '';
    if (failure || isBroken) this.terminate();
    if (isBroken) throw new AssayError('harness', `A worker for JavaScript has failed: ${requests.at(-1)}`);
    return { requests: requests as Request[], failure, stack };
  }

  /** Ends the process. The worker serves another one if it could undo all that this one did to it. */
  release(): void {
    if (this.isDead) return;
    this.beginTurn(CLEAN_UP_MS);
    this.answer({ isOver: true });
    const isIdle = this.await() === undefined && this.channel.side === SIDE.simulator;
    if (isIdle && this.channel.takeAll()[0] === true) idle.push(this);
    else this.terminate();
  }

  /** Time counts only as far as the worker has had a CPU, so that a busy or sleeping machine makes no guest look endless. */
  private await(): Failure | undefined {
    const { channel } = this;
    let usedMs: number | undefined;
    while (!channel.waitWhile(SIDE.worker, SLICE_MS)) {
      const beforeMs = usedMs;
      usedMs = cpuMsOf(channel.systemId);
      // A guest that sleeps in WebAssembly's `memory.atomic.wait` uses no CPU, and must end too.
      this.leftMs -= Math.max(SLICE_MS / 50, Math.min(SLICE_MS, usedMs - (beforeMs ?? usedMs)));
      if (this.leftMs <= 0) return 'spun';
      // The limit of the heap does not cover buffers.
      const rss = process.memoryUsage.rss();
      this.rssBefore ??= rss;
      const isWorking = usedMs > (beforeMs ?? usedMs);
      if (isWorking && rss - this.rssBefore > MOST_GROWTH * this.memoryMiB * 2 ** 20) return 'outgrew';
    }
    return channel.side === SIDE.outgrown ? 'outgrew' : undefined;
  }

  private sampleStack(): string {
    const reply = new Channel();
    supervisor?.postMessage({ id: this.id, stackTo: reply.shared } satisfies Order);
    return reply.waitWhile(SIDE.worker, SAMPLE_MS) ? String(reply.takeAll()[0]) : '';
  }

  private terminate(): void {
    this.isDead = true;
    this.port.close();
    supervisor?.postMessage({ id: this.id } satisfies Order);
  }
}
