import { describe, expect, it } from 'vitest';
import type { Consistency } from '../../../src/core/contracts/consistency.js';
import type { Client, System } from '../../../src/core/contracts/system.js';
import type { Operation } from '../../../src/core/history/events.js';
import type { RunRecord } from '../../../src/results/store/run-record.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { executeRun } from '../../../src/run/execution/execute-run.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import raft from '../../../src/systems/raft.js';
import { sized } from '../../support/nightly.js';

const STORE = [...raft.offers, 'add', 'enqueue', 'dequeue', 'increment', 'generate'];
const NEW_WORKLOADS = ['set', 'queue', 'counter', 'unique-ids'];

/** The reference Raft, with all operations of its store. */
const correct = { ...raft, offers: STORE } as System;

/** Now and then an update is acknowledged, but never sent. If it is a `generate`, it returns the previous id again. */
const forgetful: System = {
  ...correct,
  client(context) {
    const client = correct.client(context);
    let updates = 0;
    let last: Awaited<ReturnType<Client['invoke']>> = { type: 'ok' };
    const isUpdate = ({ f }: Operation) => f !== 'read' && f !== 'dequeue';
    return {
      async invoke(operation) {
        if (isUpdate(operation) && ++updates % sized(15, 40) === 0)
          return operation.f === 'generate' ? last : { type: 'ok' };
        last = await client.invoke(operation);
        return last;
      },
    };
  },
};

interface Setting {
  readonly workload: string;
  readonly promises?: Consistency;
  readonly options?: Record<string, string>;
  readonly reads?: string;
}

async function run(system: System, { workload, promises, options = {}, reads = 'log' }: Setting): Promise<RunRecord> {
  const ours = await loadCatalogue('test');
  const tested = promises === undefined ? system : { ...system, promises };
  return executeRun(
    runOptions({
      system: 'raft',
      workload,
      workloadOptions: options,
      systemOptions: { reads },
      nodes: 3,
      nemeses: [
        { name: 'partition', options: sized({ shape: 'isolate-leader', interval: '1s', duration: '1500ms' }, {}) },
      ],
      timeLimitMs: sized(4000, 15_000),
      // A register shows a forgotten write only if no later one replaces it, so it needs more operations.
      ...sized({ rate: workload === 'register' ? 100 : 50 }, {}),
      seed: 3,
    }),
    {
      catalogue: { ...ours, systems: new Map([['raft', tested]]) },
      signal: new AbortController().signal,
      onProgress: () => {},
    },
  );
}

const judged = ({ checks, error }: RunRecord) =>
  (error ? `${error.message}\n` : '') +
  checks.map(({ checker, verdict, summary }) => `${checker}: ${verdict}: ${summary}`).join('\n');

describe.each([...NEW_WORKLOADS, 'register', 'append'])('a workload', (workload) => {
  it.each(['linearizable', 'sequential', 'eventual'] as const)(
    `${workload} is valid on a correct cluster that promises to be %s, and invalid if updates are forgotten`,
    async (promises) => {
      const good = await run(correct, { workload, promises });
      expect(good.verdict, judged(good)).toBe('valid');
      const bad = await run(forgetful, { workload, promises });
      expect(bad.verdict, judged(bad)).toBe('invalid');
    },
  );
});

describe('workload queue', () => {
  it('also accepts queues without an order, as long as they lose nothing', async () => {
    const setting = { workload: 'queue', options: { order: 'any' } };
    const good = await run(correct, setting);
    expect(good.verdict, judged(good)).toBe('valid');
    const bad = await run(forgetful, setting);
    expect(bad.verdict, judged(bad)).toBe('invalid');
  });
});

describe('workload register', () => {
  it('goes without compare-and-set where a client does not offer it, and says so', async () => {
    const record = await run({ ...correct, offers: ['read', 'write'] }, { workload: 'register' });
    expect(record.verdict, judged(record)).toBe('valid');
    expect(record.facts.notTested).toContain('register without cas (the client of raft does not offer it)');
  });
});

describe('a register that promises less than linearizability', () => {
  it.each(['sequential', 'eventual'] as const)('may not lose all writes: %s', async (promises) => {
    const amnesiac: System = {
      ...correct,
      offers: ['read', 'write'],
      client(context) {
        const client = correct.client(context);
        const isLost = ({ f, key }: Operation) => f === 'read' && key === 'k1';
        return {
          invoke: async (operation) => (isLost(operation) ? { type: 'ok', value: null } : client.invoke(operation)),
        };
      },
    };
    const record = await run(amnesiac, { workload: 'register', promises });
    expect(record.verdict, judged(record)).toBe('invalid');
    expect(judged(record)).toContain('the final read of k1 found nothing, but writes had been acknowledged');
  });
});

describe('reads from any follower', () => {
  it.each(sized(['register', 'append', 'transfer'], ['register', 'append', 'set', 'counter', 'transfer']))(
    'violate linearizability, but not eventual consistency: %s',
    async (workload) => {
      const strict = await run(correct, { workload, reads: 'follower' });
      expect(strict.verdict, judged(strict)).toBe('invalid');
      const lax = await run(correct, { workload, reads: 'follower', promises: 'eventual' });
      expect(lax.verdict, judged(lax)).toBe('valid');
    },
  );

  it('violate sequential consistency, because a client does not see its own write', async () => {
    const record = await run(correct, { workload: 'register', reads: 'follower', promises: 'sequential' });
    expect(record.verdict, judged(record)).toBe('invalid');
    expect(record.checks[0]?.anomalies[0]?.kind).toBe('not-sequential');
  });
});
