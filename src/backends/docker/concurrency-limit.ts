import type { ConcurrencyLimit } from '../cluster.js';
import { LABEL_KEYS, thisProcessAsOwner } from './containers/labels.js';
import { removeAtExit } from './containers/remove-at-exit.js';
import { Engine } from './engine/engine.js';

/**
 * Limits on concurrent clusters, in total and per CPU core. Each cluster needs a network; an engine has address ranges
 * for about 30, and other programs use some.
 */
const MOST = { all: 12, perCore: 4 } as const;

/** Memory assumed for one cluster: enough for three servers on a JVM, with their sidecars. */
const BYTES_PER_CLUSTER = 2 ** 31;

/**
 * How many clusters the engine may run concurrently. A remote engine gets one, because its load cannot be seen from
 * here.
 */
export async function engineConcurrencyLimit(): Promise<ConcurrencyLimit> {
  const engine = new Engine();
  if (engine.ssh || !('socketPath' in engine.endpoint)) return { most: 1, close() {} };
  await engine.mustAnswer();
  const { NCPU, MemTotal } = await engine.ask(
    'describe itself',
    (docker) => docker.info() as Promise<{ readonly NCPU: number; readonly MemTotal: number }>,
  );
  const { host, pid, pidStart } = thisProcessAsOwner();
  return {
    most: Math.max(1, Math.min(MOST.all, MOST.perCore * NCPU, Math.floor(MemTotal / BYTES_PER_CLUSTER))),
    // Register the cleanup of all clusters on this thread: when the process exits, its worker threads end without
    // running their own exit handlers.
    close: removeAtExit(engine, {
      [LABEL_KEYS.host]: host,
      [LABEL_KEYS.pid]: String(pid),
      [LABEL_KEYS.pidStart]: pidStart,
    }),
  };
}
