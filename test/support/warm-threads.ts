import { createRequire } from 'node:module';
import type { Piscina } from 'piscina';
import { expect, vi } from 'vitest';

type Options = ConstructorParameters<typeof Piscina>[0];

const library: { Piscina: typeof Piscina } = createRequire(import.meta.url)('piscina');

let spare: { readonly key: string; readonly pool: Piscina } | undefined;

/**
 * Until disposal, a campaign leaves its idle threads to the next one of the same test file. A new thread takes seconds
 * to load and compile the simulator, which is more than the runs of a small campaign take.
 */
export function warmThreads(): Disposable {
  const Real = library.Piscina;
  const { destroy } = Real.prototype;

  function poolFor(options: Options): Piscina {
    // A thread keeps the variables with which it started.
    const key = JSON.stringify([options, process.env, expect.getState().testPath]);
    const pool = spare?.key === key ? spare.pool.removeAllListeners('error') : new Real(options);
    if (pool === spare?.pool) spare = undefined;
    pool.destroy = async () => {
      const isIdle = pool.queueSize === 0 && pool.idleThreads === pool.maxThreads;
      const needless = isIdle ? spare?.pool : pool;
      if (isIdle) spare = { key, pool };
      if (needless && needless !== spare?.pool) await destroy.call(needless);
    };
    return pool;
  }

  const reusing = new Proxy(Real, { construct: (_, [options]) => poolFor(options) });
  return vi.spyOn(library, 'Piscina', 'get').mockReturnValue(reusing);
}
