import { spawnSync } from 'node:child_process';
import { availableParallelism } from 'node:os';
import {
  BaseSequencer,
  ForksPoolWorker,
  type PoolOptions,
  type PoolRunnerInitializer,
  type TestSpecification,
  type WorkerRequest,
  type WorkerResponse,
} from 'vitest/node';

// Vitest has one queue and one limit for the workers of all projects. Files that mostly wait would hold all workers while
// the cores idle. So only the first of them enter that queue, and their workers, the lanes, go on with the others.

/** How many files with containers run at a time. More would delay each other's nodes. */
export const LANES = 2;

/**
 * The number of workers for all projects. Each worker loads and compiles all hot code again, so there are no more than keep
 * the cores busy. With a Docker engine, the lanes mostly wait, and together use about one core.
 */
export function workers(): number {
  const hasEngine = spawnSync('docker', ['version'], { timeout: 10_000 }).status === 0;
  return hasEngine ? Math.max(1, availableParallelism() - 1) + LANES : availableParallelism();
}

/** The files that no lane has begun. */
let waiting: TestSpecification[] = [];

/** The `pool` of a project whose files run in lanes. They share the modules of their lane. */
export const inLanes: PoolRunnerInitializer = { name: 'lanes', createPoolWorker: (options) => new Lane(options) };

/** Starts the lanes at once. The other files follow in Vitest's order. */
export class LanesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    waiting = sorted.filter(({ pool }) => pool === inLanes.name);
    return [...waiting.splice(0, LANES), ...sorted.filter(({ pool }) => pool !== inLanes.name)];
  }
}

class Lane extends ForksPoolWorker {
  private request: Extract<WorkerRequest, { type: 'run' | 'collect' }> | undefined;

  constructor(options: PoolOptions) {
    super(options);
    options.project.vitest.onCancel(() => void waiting.splice(0));
  }

  override send(message: WorkerRequest): void {
    if (message.type === 'run' || message.type === 'collect') this.request = message;
    super.send(message);
  }

  /** While files wait, Vitest does not learn that the worker has finished: it gets the next file instead. */
  override on(event: string, listener: (message: unknown) => void): void {
    const goOn = (message: WorkerResponse) => {
      const next = message.type === 'testfileFinished' && !message.error && waiting.shift();
      if (!next || !this.request) return listener(message);
      const files = [{ filepath: next.moduleId, testLocations: next.testLines }];
      this.send({ ...this.request, context: { ...this.request.context, files } });
    };
    super.on(event, event === 'message' ? goOn : listener);
  }
}
