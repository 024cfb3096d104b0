import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { KvStore } from '../../../src/consensus/kv/store.js';
import type { Checker } from '../../../src/core/contracts/checker.js';
import type { Workload } from '../../../src/core/contracts/workload.js';
import type { CompletionEvent, Operation, Value } from '../../../src/core/history/events.js';
import { Random } from '../../../src/core/kernel/random.js';
import type { Requests } from '../../../src/core/ports/requests.js';
import etcd from '../../../src/systems/etcd.js';
import append from '../../../workloads/append.js';
import counter from '../../../workloads/counter.js';
import listAppend from '../../../workloads/list-append.js';
import longFork from '../../../workloads/long-fork.js';
import monotonic from '../../../workloads/monotonic.js';
import queue from '../../../workloads/queue.js';
import register from '../../../workloads/register.js';
import rwRegister from '../../../workloads/rw-register.js';
import set from '../../../workloads/set.js';
import transfer from '../../../workloads/transfer.js';
import uniqueIds from '../../../workloads/unique-ids.js';
import { FakeEtcd, type Fate } from '../../support/fake-etcd.js';
import { sized } from '../../support/nightly.js';
import { noAddress } from '../../support/no-address.js';

function clientOf(requests: Requests, id: number, nowUs: () => number = () => 0) {
  return etcd.client({
    options: etcd.options.parse({}),
    nodes: ['n1', 'n2', 'n3'],
    requests,
    address: noAddress,
    id: `c${id}`,
    timeoutMs: 1000,
    random: new Random(id),
    clock: { nowUs, wallMs: () => 0, setTimer: () => 0, clearTimer: () => undefined },
  });
}

const number = fc.nat(5);
const key = fc.constantFrom('a', 'b');
const step = fc.oneof(
  fc.tuple(fc.constant('r'), key, fc.constant(null)),
  fc.tuple(fc.constantFrom('w', 'append'), key, number),
);

/** Operations whose results do not depend on how a system stores its objects. */
const operation: fc.Arbitrary<Operation> = fc.oneof(
  fc.record({ f: fc.constantFrom('read', 'increment'), key }),
  fc.record({ f: fc.constantFrom('write', 'append', 'add', 'increment'), key, value: number }),
  fc.record({ f: fc.constant('cas'), key, value: fc.tuple(number, number) }),
  fc.record({ f: fc.constant('txn'), value: fc.array(step, { minLength: 1, maxLength: 4 }) }),
  fc.record({ f: fc.constant('open'), key: fc.constant('ledger'), value: fc.record({ x: number, y: number }) }),
  fc.record({
    f: fc.constant('transfer'),
    key: fc.constant('ledger'),
    value: fc.constantFrom(
      { from: 'x', to: 'y', amount: 1 },
      { from: 'y', to: 'x', amount: 3 },
      { from: 'x', to: 'z', amount: 1 },
    ),
  }),
  fc.record({ f: fc.constant('read'), key: fc.constant('ledger') }),
  fc.record({ f: fc.constant('enqueue'), key: fc.constant('queue'), value: number }),
  fc.record({ f: fc.constant('dequeue'), key: fc.constant('queue') }),
);

describe("etcd's client", () => {
  it('gives each operation the same result as the reference store', async () => {
    await fc.assert(
      fc.asyncProperty(fc.array(operation, { maxLength: 30 }), async (operations) => {
        const client = clientOf(new FakeEtcd(), 1);
        const store = new KvStore();
        for (const each of operations) {
          const { node: _, ...answer } = await client.invoke(each);
          expect(answer, JSON.stringify(each)).toEqual(store.execute(each));
        }
      }),
      { numRuns: sized(100, 500) },
    );
  });

  it('repeats a transaction only while its comparison fails, and gives up once its time is over', async () => {
    let nowUs = 0;
    const sent: unknown[] = [];
    const client = clientOf(
      {
        async request(_, { body }) {
          sent.push(body);
          nowUs += 300_000;
          const found = {
            response_range: { kvs: [{ key: 'aw==', value: 'MQ==', mod_revision: String(sent.length) }] },
          };
          return { kind: 'answered', status: 200, body: { responses: [found] } };
        },
      },
      1,
      () => nowUs,
    );
    expect(await client.invoke({ f: 'increment', key: 'k' })).toMatchObject({ type: 'fail' });
    expect(sent).toHaveLength(4);
    expect(sent[3]).toMatchObject({ compare: [{ target: 'MOD', mod_revision: '3' }] });
  });

  it('begins a transaction again at another member if the read before its write fails, but not after the write', async () => {
    const fates = async (...given: Fate[]) => {
      const next = [...given];
      return clientOf(new FakeEtcd(() => next.shift() ?? 'served'), 1).invoke({ f: 'append', key: 'k', value: 1 });
    };
    for (const fate of ['refused', 'lost-before', 'timed-out-before', 'dropped'] as const) {
      expect(await fates(fate), fate).toMatchObject({ type: 'ok' });
    }
    expect(await fates('served', 'lost-after')).toMatchObject({ type: 'info' });
    expect(await fates('served', 'timed-out-before')).toMatchObject({ type: 'info' });
    expect(await fates('served', 'refused')).toMatchObject({ type: 'ok' });
    expect(await fates('served', 'dropped')).toMatchObject({ type: 'ok' });
  });
});

const FATES: readonly Fate[] = [
  'refused',
  'dropped',
  'lost-before',
  'lost-after',
  'timed-out-before',
  'timed-out-after',
];

/** Lets clients perform a workload at the same time, with requests that overtake each other and get lost. */
async function perform(workload: Workload, seed: number, count = 400) {
  const random = new Random(seed);
  const options = workload.options.parse({});
  const run = workload.create({ options, random: random.fork('workload'), concurrency: 5 });
  const checkers: Checker[] = run.checkers();
  let isFinal = false;
  let nowUs = 0;
  const requests = new FakeEtcd(async () => {
    for (let turns = random.int(0, 8); turns > 0; turns--) await Promise.resolve();
    nowUs += random.int(1, 200);
    return !isFinal && random.chance(0.03) ? random.pick(FATES) : 'served';
  });
  const observe = (event: Parameters<Checker['observe']>[0]) => {
    for (const checker of checkers) checker.observe(event);
  };
  const acknowledged = { ok: 0, fail: 0, info: 0 };
  const clients = Array.from({ length: 5 }, (_, process) => ({
    process,
    client: clientOf(requests, process, () => nowUs),
  }));
  const work = async (worker: (typeof clients)[number], next: () => Operation | undefined) => {
    for (let operation = next(); operation !== undefined; operation = next()) {
      nowUs++;
      const { process } = worker;
      observe({ kind: 'invoke', timeUs: nowUs, process, ...operation });
      const answer = await worker.client.invoke(operation);
      nowUs++;
      run.learn?.(operation, answer);
      acknowledged[answer.type]++;
      const value: Value | undefined = (answer.type === 'ok' ? answer.value : undefined) ?? operation.value;
      const event = { ...operation, ...(value !== undefined && { value }), kind: answer.type, timeUs: nowUs, process };
      const found = answer.type === 'ok' && answer.value === null ? { ...event, value: null } : event;
      observe({ ...found, ...(answer.type !== 'ok' && { error: answer.error }) } as CompletionEvent);
      if (answer.type !== 'info') continue;
      worker.process += 5;
      worker.client = clientOf(requests, worker.process, () => nowUs);
    }
  };
  const all = (next: () => Operation | undefined) => Promise.all(clients.map((worker) => work(worker, next)));
  await all(() => (count-- > 0 ? run.next() : undefined));
  isFinal = true;
  observe({ kind: 'phase', phase: 'final', timeUs: nowUs });
  const last = run.finalReads();
  await all(() => last.shift());
  const results = await Promise.all(checkers.map((checker) => checker.conclude(10_000)));
  return { acknowledged, results };
}

describe('clients of etcd that compete, with requests that get lost', () => {
  it.each([
    ...[append, counter, listAppend, longFork, monotonic, queue, register, rwRegister, set, transfer, uniqueIds],
  ] as Workload[])('keep every promise of the workload $name', async (workload) => {
    let unknown = 0;
    for (let seed = 1; seed <= sized(3, 10); seed++) {
      const { acknowledged, results } = await perform(workload, seed);
      const wrong = results.filter(({ verdict }) => verdict !== 'valid');
      expect(wrong, `seed ${seed}: ${JSON.stringify(wrong).slice(0, 3000)}`).toEqual([]);
      expect(acknowledged.ok).toBeGreaterThan(200);
      unknown += acknowledged.info;
    }
    expect(unknown).toBeGreaterThan(5);
  });
});
