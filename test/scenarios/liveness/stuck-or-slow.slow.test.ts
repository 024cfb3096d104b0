import { describe, expect, it } from 'vitest';
import type { System } from '../../../src/core/contracts/system.js';
import type { Workload } from '../../../src/core/contracts/workload.js';
import type { Operation } from '../../../src/core/history/events.js';
import { run } from '../../../src/library.js';
import { ResultsStore } from '../../../src/results/store/results.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { isOnlySlow } from '../../../src/results/verdict/slow-service.js';
import { findPlugin, loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { checkFile } from '../../../src/run/recordings/check-history.js';
import { temporaryFolder } from '../../support/program.js';
import { type Queueing, queueingSystem } from '../../support/queueing-system.js';

const all = await loadCatalogue(process.cwd());
const register = findPlugin('workload', 'register', all.workloads);
const unread: Workload = { ...register, create: (context) => ({ ...register.create(context), finalReads: () => [] }) };
const workloads = new Map([...all.workloads, ['unread', unread]]);

/** 20 operations a second, of which a cluster with `workMs: 200` executes five. */
const LOAD = { nodes: 3, timeLimitMs: 3000, recoveryMs: 2000, rate: 20, concurrency: 20, operationTimeoutMs: 500 };

function catalogueWith(queueing: Partial<Queueing>) {
  return { ...all, workloads, systems: new Map([['queueing', queueingSystem({ workMs: 200, ...queueing })]]) };
}

function runWith(queueing: Partial<Queueing>, options: Partial<RunOptions> = {}) {
  return run({ system: 'queueing', ...LOAD, ...options }, { catalogue: catalogueWith(queueing) });
}

type Case = readonly [name: string, queueing: Partial<Queueing>, options?: Partial<RunOptions>];

const isUpdate = ({ f }: Operation) => f !== 'read';
const ONLY_CAS = { workloadOptions: { cas: 1 } };

describe('a cluster that does not recover in time', () => {
  it.for<Case>([
    ['it is overloaded', {}],
    ['its backlog takes 10 minutes', { workMs: 5000 }],
    ['it refuses most updates with good reason', {}, ONLY_CAS],
    ['its clients only read', {}, { workloadOptions: { reads: 1 } }],
    ['a node catches up late', { workMs: 1, deafUntilMs: 200_000 }],
  ])('is only slow if $0', async ([, queueing, options]) => {
    const record = await runWith(queueing, options);
    expect([record.verdict, isOnlySlow(record)]).toEqual(['invalid', true]);
    expect(record.narrative.join(' ')).toContain('The cluster was slow, not stuck');
  });

  it('is not called slow if a later fault may have ended the hang', async () => {
    const nemeses = [{ name: 'pause', options: { rounds: '1', interval: '100s', duration: '100ms' } }];
    const record = await runWith(
      { workMs: 1, deafUntilMs: 60_000 },
      { nemeses, rate: 2, timeLimitMs: 200_000, seed: 1 },
    );
    const { summary } = record.checks.find(({ checker }) => checker === 'catch-up') ?? {};
    expect(summary).toMatch(/^n3 stayed at commit index 0 .* under load/);
    expect(summary).not.toContain('not stuck');
  });

  it.for<readonly [said: string, ...Case]>([
    ['no (read|write|cas) of k', 'everything hangs', { wedges: () => true }],
    ['no (read|write|cas) of k', 'no final read shows it', { wedges: () => true }, { workload: 'unread' }],
    ['no (write|cas) of k', 'only updates hang', { wedges: isUpdate }],
    ['no read of k', 'only reads are refused', { wedges: ({ f }) => f === 'read', refuses: true }],
    ['no update', 'every cas is refused', { wedges: isUpdate, refuses: true }, ONLY_CAS],
    ['no \\w+ of k2', 'one key hangs', { wedges: ({ key }) => key === 'k2' }],
    [
      'no write of k2',
      'one key refuses updates',
      { wedges: (each) => isUpdate(each) && each.key === 'k2', refuses: true },
    ],
    ['n3 did not catch up', 'a node never catches up', { workMs: 1, deafUntilMs: Number.POSITIVE_INFINITY }],
    ['n3 did not catch up', 'overload hides a node that never catches up', { deafUntilMs: Number.POSITIVE_INFINITY }],
  ])('is stuck if $1', async ([said, , queueing, options]) => {
    const record = await runWith(queueing, options);
    expect([record.verdict, isOnlySlow(record)]).toEqual(['invalid', false]);
    expect(record.narrative[1]).toMatch(new RegExp(`the cluster was stuck, not slow: without load, ${said}`));
  });

  it('is asked for the next operation as soon as it has answered', async () => {
    const load = { timeLimitMs: 1000, recoveryMs: 3000, rate: 380, concurrency: 2, operationTimeoutMs: 2000 };
    const { checks } = await runWith({ workMs: 400 }, { ...load, workloadOptions: { keys: 3 }, seed: 2211026258 });
    const restedMs = checks.find(({ checker }) => checker === 'at-rest')?.facts.restedMs;
    expect(restedMs).toBeGreaterThan(400);
    expect(restedMs).toBeLessThan(15_000);
  });

  it('gets no time for a backlog of requests that it has refused', async () => {
    const load = { nodes: 1, rate: 200, workloadOptions: { reads: 1 }, operationTimeoutMs: 5000 };
    const record = await runWith({ workMs: 1, wedges: () => true, refuses: true }, load);
    expect(record.counts.fail).toBeGreaterThan(1000);
    expect(record.narrative[1]).toMatch(/stuck, not slow: .* tried for [5-9] min/);
  });

  const WRITES_OF_K2 = ({ f, key }: Operation) => f === 'write' && key === 'k2';
  /** Options with so short a recovery time that no client sends a request during it. */
  const UNASKED = { nodes: 1, rate: 3, recoveryMs: 10, operationTimeoutMs: 100 };

  it.for<Case>([
    ['valid', { workMs: 20, wedges: WRITES_OF_K2, refuses: true }, { rate: 40 }],
    ['unknown', { workMs: 2000, wedges: () => true }, UNASKED],
  ])('is stuck although its history shows availability as $0', async ([shown, queueing, options]) => {
    const catalogue = catalogueWith(queueing);
    const store = new ResultsStore(temporaryFolder());
    const record = await run({ system: 'queueing', ...LOAD, ...options }, { catalogue, store });
    expect(record.narrative[0]).toContain('without load, no ');
    expect([record.verdict, isOnlySlow(record)]).toEqual(['invalid', false]);

    const folder = store.open(record.id);
    const judged = async () => {
      const { checks } = await checkFile(folder.path, { catalogue, budgetMs: 60_000 });
      return checks.find(({ checker }) => checker === 'availability')?.verdict;
    };
    expect(await judged()).toBe('invalid');
    folder.remove('liveness.ndjson');
    folder.writeRecord({ ...record, checks: [] });
    expect(await judged()).toBe(shown);
  });

  it('is not stuck because it refuses some kinds of transactions', async () => {
    const raft = findPlugin('system', 'raft', all.systems);
    const client: System['client'] = (context) => {
      const real = raft.client(context);
      const invoke: typeof real.invoke = async (operation) =>
        operation.f === 'txn' && (operation.value as unknown[]).length === 3
          ? { type: 'fail', error: 'spans two shards' }
          : real.invoke(operation);
      return { invoke, close: () => real.close?.() };
    };
    const catalogue = { ...all, systems: new Map([['raft', { ...raft, client }]]) };
    const options = {
      system: 'raft',
      nodes: 3,
      workload: 'rw-register',
      nemeses: [],
      timeLimitMs: 2000,
      rate: 20,
      seed: 1,
    };
    const record = await run(options, { catalogue });
    expect([record.verdict, record.counts.fail > 0]).toEqual(['valid', true]);
  });

  it('stays unknown if it is correct and no client asked in time', async () => {
    const record = await runWith({ workMs: 2000 }, UNASKED);
    expect([record.verdict, record.counts.info > 0]).toEqual(['unknown', true]);
  });

  it.for([true, false])('is only slow if a removed node is added when the harness asks later: %s', async (relents) => {
    const raft = findPlugin('system', 'raft', all.systems);
    // Remove the time limit on membership changes: with it, the run would already be invalid.
    const { membershipChangeMs: _, ...unpromised } = raft;
    let hasEnded = false;
    const system: System = {
      ...unpromised,
      changeMembership: async (requests, leader, wish, address) =>
        (wish.change === 'remove' || (relents && hasEnded)
          ? await raft.changeMembership?.(requests, leader, wish, address)
          : undefined) ?? { confirmed: false, detail: 'busy' },
    };
    const nemeses = [{ name: 'membership', options: { interval: '1s', duration: '1s', rounds: 1 } }];
    const record = await run(
      { system: 'raft', nodes: 3, nemeses, timeLimitMs: 3000, rate: 2 },
      {
        catalogue: { ...all, systems: new Map([['raft', system]]) },
        onProgress: ({ phase }) => {
          hasEnded = phase === 'checking';
        },
      },
    );
    expect(record.narrative[0]).toContain('did not become a member again');
    expect(isOnlySlow(record)).toBe(relents);
  });

  it('is not excused if a node crashes while it works off its backlog', async () => {
    const record = await runWith({ workMs: 5000, crashesAfter: 5 });
    expect(record.checks[0]).toMatchObject({ checker: 'crashes', verdict: 'invalid' });
    expect(record.checks[0]?.anomalies[0]?.fromUs).toBeGreaterThan(record.durationUs);
  });

  it('has the same events as before it was asked again, which no listener hears', async () => {
    const systemOptions = { batchRequests: 1, batchesInFlight: 1, batchIntervalMs: '200ms' };
    const sentUs: number[] = [];
    const record = await run(
      { system: 'pbft', systemOptions, ...LOAD, nodes: 4, recoveryMs: 4000, operationTimeoutMs: 1000 },
      { hashed: true, onSend: (timeUs) => sentUs.push(timeUs) },
    );
    expect([isOnlySlow(record), record.streamHash?.slice(0, 16)]).toEqual([true, '5a77029a85b5b5bd']);
    expect(sentUs.at(-1)).toBeLessThanOrEqual(record.durationUs);
  });
});
