import { MessageChannel, type MessagePort } from 'node:worker_threads';
import type { Limits } from '../../limits.js';
import { WorkerHandle } from '../../threads/thread.js';
import type { ProgramFiles } from '../code.js';
import type { SyscallReply, WorkerSetup } from './messages.js';

/** CPU time allowed for draining the microtasks and ticks that a dead guest left behind. */
const CLEAN_UP_MS = 500;

/**
 * V8 aborts the whole process if one allocation, such as the doubled table of a `Map`, goes far beyond a worker's limit.
 * So that limit is this many times the guest's, and Assay's own watches end the guest first.
 */
const HEADROOM = 16;

const sharedIdle: ScriptWorker[] = [];

/** A worker for JavaScript. It runs one process after another, of any program. */
export class ScriptWorker {
  readonly thread: WorkerHandle;
  private readonly port: MessagePort;
  private hash: string | undefined;

  /**
   * Takes an idle worker, preferably one that already has this code, or starts a new one.
   *
   * @param idle where the worker comes from, and returns to
   */
  static take(code: ProgramFiles, { memoryMiB }: Limits, idle = sharedIdle): ScriptWorker {
    const fitting = idle.filter((worker) => worker.memoryMiB === memoryMiB);
    const known = fitting.findLast(({ hash }) => hash === code.hash) ?? fitting.at(-1);
    if (known) idle.splice(idle.indexOf(known), 1);
    const worker = known ?? new ScriptWorker(memoryMiB, idle);
    if (worker.hash !== code.hash) worker.port.postMessage(code);
    worker.hash = code.hash;
    return worker;
  }

  private constructor(
    private readonly memoryMiB: number,
    private readonly idle: ScriptWorker[],
  ) {
    const { port1, port2 } = new MessageChannel();
    this.port = port1;
    const launch = {
      program: new URL('./worker.js', import.meta.url).href,
      data: { port: port2 } satisfies WorkerSetup,
      transferList: [port2],
      execArgv: ['--experimental-vm-modules', '--no-warnings'],
      resourceLimits: { maxOldGenerationSizeMb: HEADROOM * memoryMiB, maxYoungGenerationSizeMb: 12 },
    };
    this.thread = new WorkerHandle(launch, memoryMiB);
  }

  /** Ends the process. The worker is reused if it could undo all the changes that the process made to it. */
  release(): void {
    const { thread } = this;
    thread.beginTurn(CLEAN_UP_MS);
    if (!thread.isDead && thread.tryExchange({ isOver: true } satisfies SyscallReply) === true) this.idle.push(this);
    else this.terminate();
  }

  terminate(): void {
    this.port.close();
    this.thread.terminate();
  }
}
