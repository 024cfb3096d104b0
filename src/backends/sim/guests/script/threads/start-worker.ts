import { Worker, type WorkerOptions } from 'node:worker_threads';

/** @param name of a module in this folder */
export function startWorker(name: 'supervisor' | 'worker', options: WorkerOptions): Worker {
  const fromSource = new URL(import.meta.url).pathname.endsWith('.ts');
  const url = new URL(fromSource ? './worker-from-source.mjs' : `./${name}.js`, import.meta.url);
  // Flags of this process, such as a test runner's loader, must not apply to the worker.
  return new Worker(url, { execArgv: [], argv: [name], ...options });
}
