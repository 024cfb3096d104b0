import { WAITS } from '../calls/abi.js';
import type { CompiledModule, Ending } from '../engine.js';
import { type Answer, type Executor, type Limits, STOPS } from '../executor.js';
import { ORDER } from './channel.js';
import { Thread } from './thread.js';

/** Each instance reserves gigabytes of addresses, and small ones do not make a worker collect its garbage. */
const MOST_GUESTS = 200;

/** Gives each process a worker, on which any module can block. The workers of ended processes are used again. */
export function onWorkers(module: CompiledModule, limits: Limits): () => Executor {
  const idle: Thread[] = [];
  return () => new OnWorker(idle.pop() ?? new Thread(module, limits.fuel), limits, idle);
}

class OnWorker implements Executor {
  private state: 'idle' | 'busy' | 'in-call' = 'idle';

  constructor(
    readonly memory: Thread,
    private readonly limits: Limits,
    private readonly idle: Thread[],
  ) {}

  proceed(answer: Answer, errno: number | undefined): Ending | undefined {
    const thread = this.memory;
    this.state = 'busy';
    if (errno === undefined) {
      thread.awaitWorker();
      thread.order(ORDER.start);
    } else thread.order(ORDER.answer, errno, 1);
    for (let leftMs = thread.await(this.limits.cpuMs); leftMs > 0; leftMs = thread.await(leftMs)) {
      const call = thread.takeCall();
      if (call === undefined) {
        this.state = 'idle';
        return thread.takeEnding();
      }
      const result = answer(call.name, call.args);
      if (result === WAITS) {
        this.state = 'in-call';
        return undefined;
      }
      thread.order(result === STOPS ? ORDER.stop : ORDER.answer, result);
    }
    thread.terminate();
    return { kind: 'spun', message: '', stack: [] };
  }

  release(): void {
    const thread = this.memory;
    if (this.state === 'in-call') {
      thread.order(ORDER.stop);
      if (thread.await(this.limits.cpuMs) === 0) this.state = 'busy';
      else thread.takeEnding();
    }
    if (this.state === 'busy' || ++thread.guests >= MOST_GUESTS) thread.terminate();
    else this.idle.push(thread);
  }
}
