import { fileURLToPath } from 'node:url';
import { Worker, type WorkerOptions } from 'node:worker_threads';

/** @param program the URL of a module, as an import would name it */
export function startWorker(program: string, options: WorkerOptions = {}): Worker {
  const fromSource = new URL(import.meta.url).pathname.endsWith('.ts');
  const url = fromSource ? new URL('./worker-from-source.mjs', import.meta.url) : new URL(program);
  // Flags of this process, such as a test runner's loader, must not apply to the worker.
  return new Worker(url, { execArgv: [], argv: [fileURLToPath(program)], ...options });
}
