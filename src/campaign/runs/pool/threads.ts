import { createRequire } from 'node:module';
import { SHARE_ENV } from 'node:worker_threads';
import type { Piscina } from 'piscina';
import { workerArgumentsOf } from '../../../core/modules/start-worker.js';

export type ThreadPool<Job, Result> = Piscina<Job, Result>;

export function startThreads<Job, Result>(limits: ConstructorParameters<typeof Piscina>[0]): ThreadPool<Job, Result> {
  // A single run loads this module too, and need not pay for the library.
  const library = createRequire(import.meta.url)('piscina') as { Piscina: typeof Piscina };
  const { url, ...flags } = workerArgumentsOf(new URL('./run-worker.js', import.meta.url));
  const piscina = new library.Piscina<Job, Result>({
    filename: url.href,
    ...flags,
    ...limits,
    // An option's secret is kept in a variable, which any thread may set.
    env: SHARE_ENV,
    atomics: 'disabled',
    recordTiming: false,
  });
  // Ignore the error of a thread that dies between two runs: Piscina replaces it, and no run is lost.
  return piscina.on('error', () => {});
}
