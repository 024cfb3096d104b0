import { describe, expect, it } from 'vitest';
import type { System } from '../../src/core/contracts/system.js';
import type { RunRecord } from '../../src/results/store/run-record.js';
import { loadCatalogue } from '../../src/run/catalogue/catalogue.js';
import { executeRun } from '../../src/run/execution/execute-run.js';
import { runOptions } from '../../src/run/plan/defaults.js';
import etcd from '../../src/systems/etcd.js';
import { type AnswerProxy, PLANTED_BUGS } from '../support/coordination/planted-bugs.js';
import { nightly } from '../support/nightly.js';
import { repeatIfUnlucky, searchFor } from '../support/repeat-run.js';
import { lacksDocker } from '../support/requirements.js';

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

async function run(system: System, workload: string, seed: number): Promise<RunRecord> {
  const given = { system: 'etcd', backend: 'docker', nodes: 1, workload, timeLimitMs: 3000 } as const;
  const workloadOptions = workload === 'watch' ? { compactions: 0 } : {};
  return executeRun(runOptions({ ...given, workloadOptions, seed }), {
    catalogue: { ...(await loadCatalogue('.')), systems: new Map([['etcd', system]]) },
    signal: new AbortController().signal,
    onProgress: () => {},
  });
}

async function expectValid(workload: string): Promise<void> {
  const record = await repeatIfUnlucky((seed) => run(etcd as System, workload, seed));
  expect(record.verdict, record.narrative.join(' ')).toBe('valid');
}

describe.skipIf(await lacksDocker())('a real etcd behind a proxy', () => {
  it('that changes nothing is valid: lock', () => expectValid('lock'));
  it('that changes nothing is valid: watch', () => expectValid('watch'));

  nightly(it.each(['skips an event', 'lets two clients hold a lock']))('that %s is found out', async (bug) => {
    const { workload, kind, proxy } = PLANTED_BUGS[bug] as (typeof PLANTED_BUGS)[string];
    const record = await searchFor(
      ({ verdict }) => verdict === 'invalid',
      (seed) => run(behind(proxy()), workload, seed),
    );
    const found = record.checks.filter(({ verdict }) => verdict === 'invalid');
    expect(found.map(({ anomalies }) => anomalies[0]?.kind)).toEqual([kind]);
  });
});
