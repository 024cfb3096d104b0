import { describe, expect, it } from 'vitest';
import { Random } from '../../../../src/core/kernel/random.js';
import type { Body } from '../../../../src/systems/maelstrom/message.js';
import { createServices } from '../../../../src/systems/maelstrom/services/index.js';

function open(name: string, seed = 1) {
  const service = createServices(new Random(seed)).get(name);
  if (service === undefined) throw new Error(`no service ${name}`);
  const ask = (request: Body, src = 'n0') => service.answer(src, request);
  return {
    ask,
    read: (key: unknown, src?: string) => ask({ type: 'read', key }, src),
    write: (key: unknown, value: unknown, src?: string) => ask({ type: 'write', key, value }, src),
    cas: (key: unknown, from: unknown, to: unknown, src?: string) => ask({ type: 'cas', key, from, to }, src),
  };
}

const times = <T>(count: number, make: (index: number) => T): T[] => Array.from({ length: count }, (_, i) => make(i));
const values = (answers: readonly Body[]) => new Set(answers.map((answer) => answer.value));
const MISSING = { type: 'error', code: 20, text: 'key does not exist' };

describe.each(['lin-kv', 'seq-kv'])('%s, for one sender', (name) => {
  it('reads, writes and compares', () => {
    const kv = open(name);
    expect([kv.read('x'), kv.cas('x', 1, 2)]).toEqual([MISSING, MISSING]);
    expect(kv.write('x', 1)).toEqual({ type: 'write_ok' });
    expect(kv.cas('x', 1, 3)).toEqual({ type: 'cas_ok' });
    expect(kv.cas('x', 2, 4)).toEqual({ type: 'error', code: 22, text: 'current value 3 is not 2' });
    expect(kv.read('x')).toEqual({ type: 'read_ok', value: 3 });
  });

  it('creates a missing key on request, and still compares one that exists', () => {
    const kv = open(name);
    const cas = (to: number, create_if_not_exists: boolean) =>
      kv.ask({ type: 'cas', key: 'x', from: 0, to, create_if_not_exists });
    expect([cas(1, false), cas(2, true), cas(3, true)]).toMatchObject([MISSING, { type: 'cas_ok' }, { code: 22 }]);
    expect(kv.read('x').value).toBe(2);
  });

  it('compares keys and values by value', () => {
    const kv = open(name);
    kv.write({ a: 1, b: [2] }, { c: null, d: ['e', 1] });
    expect(kv.cas({ b: [2], a: 1 }, [], 0).text).toBe('current value {"c" nil, "d" ["e" 1]} is not []');
    expect(kv.cas({ b: [2], a: 1 }, { d: ['e', 1], c: null }, 0)).toEqual({ type: 'cas_ok' });
    kv.write(1, 1);
    expect([kv.read('1'), kv.read('__proto__'), kv.cas(1, '1', 2)]).toMatchObject([MISSING, MISSING, { code: 22 }]);
  });

  it('takes a missing field for null, which is a value like any other', () => {
    const kv = open(name);
    kv.ask({ type: 'write' });
    expect(kv.read(null)).toEqual({ type: 'read_ok', value: null });
    expect(kv.ask({ type: 'cas', to: 1 })).toEqual({ type: 'cas_ok' });
  });
});

describe('lin-kv', () => {
  it('shows a write to every sender at once', () => {
    const kv = open('lin-kv');
    times(5, (value) => kv.write('x', value));
    expect(values(times(50, (node) => kv.read('x', `n${node}`)))).toEqual(new Set([4]));
  });
});

describe('seq-kv', () => {
  function written(count: number, seed = 1) {
    const kv = open('seq-kv', seed);
    times(count, (value) => kv.write('x', value, 'writer'));
    return kv;
  }

  it('shows a new sender any of the last 32 states', () => {
    const seen = (kv: ReturnType<typeof open>) => values(times(1000, (node) => kv.read('x', `n${node}`)));
    expect(seen(written(2))).toEqual(new Set([undefined, 0, 1]));
    expect(seen(written(100))).toEqual(new Set(times(32, (age) => 99 - age)));
  });

  it('never takes a sender back, and brings it to the newest state', () => {
    for (let seed = 0; seed < 20; seed++) {
      const kv = written(100, seed);
      const seen = times(50, () => kv.read('x').value as number);
      expect(seen).toEqual(seen.toSorted((left, right) => left - right));
      expect(seen.at(-1)).toBe(99);
    }
  });

  it('shows the newest state after a change of any key', () => {
    const kv = written(20);
    const seen = times(100, (node) => kv.write('other', node, `n${node}`) && kv.read('x', `n${node}`));
    expect(values(seen)).toEqual(new Set([19]));
  });

  it('lets an old state answer what changes nothing there', () => {
    const answers = (from: number, to: number) =>
      new Set(times(100, (seed) => written(2, seed).cas('x', from, to)).map(({ type, code }) => code ?? type));
    expect(answers(0, 0)).toEqual(new Set([20, 'cas_ok', 22]));
    expect(answers(0, 5)).toEqual(new Set([20, 22]));
    expect(answers(1, 5)).toEqual(new Set([20, 22, 'cas_ok']));
  });

  it('may order a write of an old value before the newer ones', () => {
    const newest = times(50, (seed) => {
      const kv = written(2, seed);
      kv.write('x', 0);
      kv.write('other', 0);
      return kv.read('x');
    });
    expect(values(newest)).toEqual(new Set([0, 1]));
  });
});

describe('lww-kv', () => {
  it('has replicas that disagree, and later agree', () => {
    const kv = open('lww-kv');
    kv.write('x', 1);
    expect(values(times(20, () => kv.read('x')))).toEqual(new Set([undefined, 1]));
    times(2000, () => kv.read('x'));
    expect(values(times(50, () => kv.read('x')))).toEqual(new Set([1]));
  });

  it('keeps the write with the higher timestamp, which may be the earlier one', () => {
    const settled = times(40, (seed) => {
      const kv = open('lww-kv', seed);
      for (const value of [1, 2, 3]) kv.write('x', value);
      return times(1000, () => kv.read('x')).at(-1) ?? {};
    });
    expect(values(settled)).toEqual(new Set([2, 3]));
  });

  it('compares, but does not create', () => {
    const kv = open('lww-kv');
    expect(kv.ask({ type: 'cas', key: 'x', from: 0, to: 1, create_if_not_exists: true })).toEqual(MISSING);
    times(20, () => kv.write('x', 1));
    expect([kv.cas('x', 0, 2), kv.cas('x', 1, 2)]).toMatchObject([{ code: 22 }, { type: 'cas_ok' }]);
  });
});

describe('lin-tso', () => {
  it('counts from 0 across senders', () => {
    const { ask } = open('lin-tso');
    expect(times(3, (node) => ask({ type: 'ts' }, `n${node}`))).toEqual(times(3, (ts) => ({ type: 'ts_ok', ts })));
  });
});

describe('every service', () => {
  it.each(['lin-kv', 'seq-kv', 'lww-kv', 'lin-tso'])('%s answers a bad request with an error', (name) => {
    const { ask } = open(name);
    expect([ask({ type: 'delete' }), ask({}), ask({ type: 7 })]).toMatchObject([
      { code: 10 },
      { code: 12 },
      { code: 12 },
    ]);
    const value: unknown = JSON.parse(`${'['.repeat(50_000)}${']'.repeat(50_000)}`);
    expect(ask({ type: 'write', key: 1, value }).type).toBe('error');
  });

  it.each(['seq-kv', 'lww-kv'])('%s repeats its choices for a seed', (name) => {
    const answers = (seed: number) => {
      const kv = open(name, seed);
      return times(50, (value) => kv.write('x', value) && kv.read('x', `n${value}`));
    };
    expect(answers(3)).toEqual(answers(3));
    expect(answers(3)).not.toEqual(answers(4));
  });
});
