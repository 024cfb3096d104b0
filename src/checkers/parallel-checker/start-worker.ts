import { Worker, type WorkerOptions } from 'node:worker_threads';

/** Starts the worker's program: the compiled one, or the TypeScript source if there is no build. */
export function startWorker(options: WorkerOptions): Worker {
  const fromSource = import.meta.url.endsWith('.ts');
  const program = new URL(fromSource ? './worker-from-source.mjs' : './worker.js', import.meta.url);
  // Clear `execArgv`, so that flags of this process, such as a test runner's loader, do not apply to the worker.
  return new Worker(program, { ...options, execArgv: [] });
}
