import type { Limits } from '../../limits.js';
import { WorkerHandle } from '../../threads/thread.js';
import { CALL_NAMES, type CallName, WOULD_BLOCK } from '../calls/abi.js';
import { type CompiledModule, type WasmExit, wasmFramesOf } from '../engine.js';
import { CALL_LIMIT_REACHED, type CallHandler, type Executor } from '../executor.js';
import { COMMAND_CODE, type WorkerCommand, type WorkerReply, type WorkerSetup } from './messages.js';
import { WorkerMemory } from './worker-memory.js';

/**
 * A worker is replaced after running this many guests. Each instance reserves gigabytes of address space, and small
 * instances never trigger the garbage collection that would free it.
 */
const MOST_GUESTS = 200;

/** Gives each process a worker, on which any module can block. The workers of ended processes are used again. */
export function workerExecutors(module: CompiledModule, limits: Limits): () => Executor {
  const idle: OnWorker[] = [];
  return () => idle.pop() ?? new OnWorker(module, limits, idle);
}

class OnWorker implements Executor {
  readonly memory: WorkerMemory;
  private readonly thread: WorkerHandle;
  private isInCall = false;
  /** How many guests this worker has run. */
  private guests = 0;

  constructor(
    module: CompiledModule,
    private readonly limits: Limits,
    private readonly idle: OnWorker[],
  ) {
    this.thread = new WorkerHandle({
      program: new URL('./worker.js', import.meta.url).href,
      data: { module, fuel: limits.fuel } satisfies WorkerSetup,
      resourceLimits: { maxYoungGenerationSizeMb: 3, stackSizeMb: 8 },
    });
    this.memory = new WorkerMemory(this.thread);
  }

  proceed(answer: CallHandler, errno: number | undefined): WasmExit | undefined {
    this.thread.beginTurn(this.limits.cpuMs);
    for (
      let order: WorkerCommand = errno === undefined ? [COMMAND_CODE.start] : [COMMAND_CODE.answer, errno, true];
      ;
    ) {
      const { messages, failure, stack } = this.thread.exchange(order);
      const report: WorkerReply = failure
        ? { kind: failure, message: '', stack: wasmFramesOf({ stack }) }
        : (messages[0] as WorkerReply);
      this.isInCall = !('kind' in report);
      if ('kind' in report) return report;
      this.memory.enter(report);
      const result = answer(CALL_NAMES[report[0]] as CallName, report[1]);
      if (result === WOULD_BLOCK) return undefined;
      order = result === CALL_LIMIT_REACHED ? [COMMAND_CODE.stop] : [COMMAND_CODE.answer, result, false];
    }
  }

  release(): void {
    const { thread } = this;
    thread.beginTurn(this.limits.cpuMs);
    const isFree =
      !thread.isDead &&
      (!this.isInCall || thread.tryExchange([COMMAND_CODE.stop] satisfies WorkerCommand) !== undefined);
    this.isInCall = false;
    if (isFree && ++this.guests < MOST_GUESTS) this.idle.push(this);
    else thread.terminate();
  }
}
