import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Workload, WorkloadRun } from '../../../src/core/contracts/workload.js';
import type { Operation, Value } from '../../../src/core/history/events.js';
import { lifetimeMsOf } from '../../../src/core/history/lifetime.js';
import { Random } from '../../../src/core/kernel/random.js';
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
import watch from '../../../workloads/watch.js';
import { sized } from '../../support/nightly.js';

function start(workload: Workload, given: object, seed: number): WorkloadRun {
  return workload.create({ options: workload.options.parse(given), random: new Random(seed), concurrency: 10 });
}

function draw(workload: Workload, given: object, seed: number, count = 1000): Operation[] {
  const run = start(workload, given, seed);
  return Array.from({ length: count }, () => run.next());
}

const share = (operations: readonly Operation[], f: string) =>
  operations.filter((operation) => operation.f === f).length / operations.length;

describe.each([
  ['register', register as Workload],
  ['append', append as Workload],
  ['transfer', transfer as Workload],
  ['set', set as Workload],
  ['queue', queue as Workload],
  ['counter', counter as Workload],
])('workload %s', (_, workload) => {
  it('invokes only declared operations, and the same ones for the same seed', () => {
    fc.assert(
      fc.property(fc.nat(), (seed) => {
        const operations = draw(workload, {}, seed, 200);
        for (const { f } of operations) expect([...workload.needs, ...(workload.uses ?? [])]).toContain(f);
        expect(draw(workload, {}, seed, 200)).toEqual(operations);
      }),
      { numRuns: sized(20, 100) },
    );
  });

  it('reads every key in its final reads', () => {
    fc.assert(
      fc.property(fc.nat(), (seed) => {
        const run = start(workload, { uses: 20 }, seed);
        const operations = Array.from({ length: 500 }, () => run.next());
        const keys = new Set(operations.map(({ key }) => key));
        expect(new Set(run.finalReads().map(({ key }) => key))).toEqual(keys);
        expect(keys.size).toBeGreaterThan(5);
      }),
      { numRuns: sized(20, 100) },
    );
  });
});

describe.each([
  ['register', register as Workload],
  ['append', append as Workload],
  ['set', set as Workload],
])('workload %s', (_, workload) => {
  it('never writes the same value twice', () => {
    fc.assert(
      fc.property(fc.nat(), (seed) => {
        const operations = draw(workload, { uses: 20 }, seed, 500);
        const values = operations.flatMap(({ f, value }) =>
          f === 'read' ? [] : Array.isArray(value) ? [value[1]] : [value],
        );
        expect(new Set(values).size).toBe(values.length);
      }),
      { numRuns: sized(20, 100) },
    );
  });
});

const stepsOf = ({ f, key = '', value }: Operation) =>
  (f === 'txn' ? value : [[f, key, value]]) as readonly (readonly [f: string, key: string, value: Value])[];

describe.each([listAppend, rwRegister, longFork, monotonic] as Workload[])('workload $name', (workload) => {
  it('invokes the same transactions for the same seed, and reads every key in its final reads', () => {
    fc.assert(
      fc.property(fc.nat(), (seed) => {
        const run = start(workload, { uses: 20 }, seed);
        const operations = Array.from({ length: 200 }, () => run.next());
        expect(draw(workload, { uses: 20 }, seed, 200)).toEqual(operations);
        for (const { f } of operations) expect(workload.needs).toContain(f);
        const used = new Set(operations.flatMap((each) => stepsOf(each).map(([, key]) => key)));
        const read = run.finalReads().flatMap(stepsOf);
        expect(new Set(read.map(([f]) => f))).toEqual(new Set(['r']));
        for (const key of used) expect(read.map(([, each]) => each)).toContain(key);
      }),
      { numRuns: sized(20, 100) },
    );
  });
});

describe.each([listAppend, rwRegister, longFork] as Workload[])('workload $name', (workload) => {
  it('never writes a value twice to the same key', () => {
    const writes = draw(workload, {}, 1)
      .flatMap(stepsOf)
      .filter(([f]) => f !== 'r');
    expect(writes.length).toBeGreaterThan(200);
    expect(new Set(writes.map(([, key, value]) => `${key} ${value}`)).size).toBe(writes.length);
  });
});

it('a burst of long-fork writes a group at once, and reads it until these writes have ended', () => {
  const run = start(longFork as Workload, { bursts: true, uses: 5 }, 1);
  const next = (count: number) => Array.from({ length: count }, () => run.next());
  const groupsOf = (operations: Operation[]) =>
    operations.flatMap(stepsOf).map(([f, key]) => `${f} ${key.slice(0, -2)}`);
  const writes = next(3);
  expect(groupsOf(writes)).toEqual(['w k1', 'w k1', 'w k1']);
  expect(new Set(groupsOf(next(20)))).toEqual(new Set(['r k1']));
  for (const write of writes) run.learn?.(write, { type: 'ok' });
  expect(groupsOf(next(1))).toEqual(['w k1.1']);
  expect(groupsOf(next(50)).at(-1)).toBe('w k1.2');
});

describe('workload register', () => {
  it('has the requested shares of reads and compare-and-sets', () => {
    const operations = draw(register, { reads: 0.9, cas: 0.5 }, 1, 20_000);
    expect(share(operations, 'read')).toBeCloseTo(0.9, 1);
    expect(share(operations, 'write')).toBeCloseTo(0.05, 1);
    expect(share(operations, 'cas')).toBeCloseTo(0.05, 1);
  });

  it('expects the last known value in a compare-and-set, so that many succeed', () => {
    const run = start(register, { keys: 2 }, 5);
    const registers = new Map<string, Value>();
    let succeeded = 0;
    let tried = 0;
    for (let operation = 0; operation < 1000; operation++) {
      const { f, key = '', value = null } = run.next();
      const held = registers.get(key) ?? null;
      if (f === 'read') run.learn?.({ f, key }, { type: 'ok', value: held });
      if (f === 'write') registers.set(key, value);
      if (f === 'cas' && Array.isArray(value)) {
        tried++;
        if (value[0] !== held) continue;
        succeeded++;
        registers.set(key, value[1] as Value);
      }
      if (f !== 'read') run.learn?.({ f, key, value }, { type: 'ok' });
    }
    expect(tried).toBeGreaterThan(100);
    expect(succeeded / tried).toBeGreaterThan(0.9);
  });
});

describe('workload queue', () => {
  it('dequeues at the end until each queue must be empty', () => {
    const run = start(queue, { keys: 1 }, 1);
    const values: Value[] = [];
    const execute = ({ f, key, value = null }: Operation) => {
      if (f === 'enqueue') values.push(value);
      const found = f === 'dequeue' ? (values.shift() ?? null) : null;
      run.learn?.({ f, ...(key !== undefined && { key }), value }, { type: 'ok', value: found });
      return found;
    };
    do for (let count = 0; count < 100; count++) execute(run.next());
    while (values.length === 0);
    const found = run.finalReads().map(execute);
    expect(found.length).toBeGreaterThan(1);
    expect(found.indexOf(null)).toBe(found.length - 1);
  });
});

describe('workload transfer', () => {
  /**
   * The workload's operations on a cluster in which the first `lostOpens` opens time out, and everything else succeeds
   * at once.
   */
  function served(given: object, lostOpens = 0): Operation[] {
    const run = start(transfer, given, 3);
    const operations: Operation[] = [];
    let opens = 0;
    for (let count = 0; count < 5000; count++) {
      const operation = run.next();
      operations.push(operation);
      const lost = operation.f === 'open' && ++opens <= lostOpens;
      run.learn?.(operation, lost ? { type: 'info', error: 'timeout' } : { type: 'ok' });
    }
    return operations;
  }

  it('opens a ledger with the requested balances until that is acknowledged, and then uses it', () => {
    const operations = served({ keys: 1, uses: 100, accounts: 2, balance: 7 }, 3);
    expect(operations.slice(0, 4)).toEqual(Array(4).fill({ f: 'open', key: 'k1', value: { a1: 7, a2: 7 } }));
    expect(operations.filter(({ f }) => f === 'open').length).toBe(3 + 50);
  });

  it('transfers whole amounts up to the largest, between two different existing accounts', () => {
    const seen = new Set<Value>();
    for (const { f, value } of served({ accounts: 3, amount: 4 })) {
      if (f !== 'transfer') continue;
      const { from, to, amount } = value as { readonly [field: string]: Value };
      expect(from).not.toBe(to);
      for (const each of [from, to, amount]) seen.add(each as Value);
    }
    expect([...seen].sort()).toEqual([1, 2, 3, 4, 'a1', 'a2', 'a3']);
  });

  it('has the requested share of reads', () => {
    expect(share(served({ reads: 0.8, keys: 1, uses: 1000 }), 'read')).toBeCloseTo(0.8, 1);
  });

  it('rejects options that are not whole numbers', () => {
    for (const given of [{ balance: 0.5 }, { amount: 1.5 }, { accounts: 2.5 }]) {
      expect(transfer.options.safeParse(given).success).toBe(false);
    }
  });
});

it('the final watches do not wait for the revision of an update that changed nothing', () => {
  const run = start(watch as Workload, { topics: 1, watchers: 1 }, 1);
  const publish = { f: 'publish', key: 'topic1', value: { item1: null } };
  run.learn?.(publish, { type: 'ok', value: { revision: 4, changed: ['item1'] } });
  run.learn?.(publish, { type: 'ok', value: { revision: 9, changed: [] } });
  expect(run.finalReads?.()).toMatchObject([{ value: { until: 4 } }]);
});

it('long watches take a third of the clients, and one that ends is replaced', () => {
  const run = start(watch as Workload, { life: '8s' }, 1);
  const lasting = () => Array.from({ length: 200 }, () => run.next()).filter((each) => lifetimeMsOf(each) >= 4000);
  const first = lasting();
  expect(first).toHaveLength(3);
  run.learn?.(first[0] as Operation, { type: 'fail', error: 'down' });
  expect(lasting()).toHaveLength(1);
});
