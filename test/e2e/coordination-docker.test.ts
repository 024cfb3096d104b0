import { describe, expect, it } from 'vitest';
import { loadCatalogue } from '../../src/catalogue/catalogue.js';
import type { System } from '../../src/contracts/system.js';
import { runOptions } from '../../src/run/defaults.js';
import { executeRun } from '../../src/run/execute-run.js';
import etcd from '../../src/systems/etcd.js';
import { type AnswerProxy, PLANTED_BUGS } from '../support/coordination/planted-bugs.js';
import { lacksDocker } from '../support/requirements.js';
import { runUntil } from '../support/run-until.js';

/** etcd behind a proxy that changes some of its answers. */
function behind(proxy: AnswerProxy): System {
  return {
    ...(etcd as System),
    client(context) {
      const client = (etcd as System).client(context);
      return { ...client, invoke: async (operation) => proxy(operation, await client.invoke(operation)) };
    },
  };
}

describe.skipIf(await lacksDocker())('a real etcd behind a proxy', () => {
  it.each(['skips an event', 'lets two clients hold a lock'])('that %s is found out', async (bug) => {
    const { workload, kind, proxy } = PLANTED_BUGS[bug] as (typeof PLANTED_BUGS)[string];
    const given = { system: 'etcd', backend: 'docker', nodes: 1, workload, timeLimitMs: 3000 } as const;
    const workloadOptions = workload === 'watch' ? { compactions: 0 } : {};
    const catalogue = await loadCatalogue('.');
    const record = await runUntil(
      (seed) =>
        executeRun(runOptions({ ...given, workloadOptions, seed }), {
          catalogue: { ...catalogue, systems: new Map([['etcd', behind(proxy())]]) },
          signal: new AbortController().signal,
          onProgress: () => {},
        }),
      ({ verdict }) => verdict === 'invalid',
    );
    const found = record.checks.filter(({ verdict }) => verdict === 'invalid');
    expect(found.map(({ anomalies }) => anomalies[0]?.kind)).toEqual([kind]);
  });
});
