import { fileURLToPath } from 'node:url';
import { Worker, type WorkerOptions } from 'node:worker_threads';

/** How a thread loads TypeScript in a checkout. `require` is quicker, but bears no plugin and no top-level `await`. */
type Loader = 'import' | 'require';

/** What a thread is started with, to run the compiled `program`, or in a checkout its TypeScript source. */
export function workerArgumentsOf(
  program: URL,
  loader: Loader = 'import',
): { url: URL; argv: string[]; execArgv: string[] } {
  // A thread must not inherit this process's flags, such as a test runner's loader.
  const execArgv: string[] = [];
  if (!new URL(import.meta.url).pathname.endsWith('.ts')) return { url: program, argv: [], execArgv };
  const argv = [fileURLToPath(program).replace(/js$/, 'ts'), loader];
  return { url: new URL('./worker-from-source.mjs', import.meta.url), argv, execArgv };
}

export function startWorker(program: URL, options: WorkerOptions = {}, loader?: Loader): Worker {
  const { url, ...flags } = workerArgumentsOf(program, loader);
  return new Worker(url, { ...flags, ...options });
}
