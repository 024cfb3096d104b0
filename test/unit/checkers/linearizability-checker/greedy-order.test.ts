import { describe, expect, it } from 'vitest';
import { noDeadline } from '../../../../src/checkers/linearizability-checker/budget/deadline.js';
import { GREEDY_ALGORITHM, greedyOrder } from '../../../../src/checkers/linearizability-checker/greedy-order.js';
import { casRegister, check, keyValue } from '../../../../src/checkers/linearizability-checker/index.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { keyValues, registers } from '../../../support/history-families/cells.js';
import { generate } from '../../../support/history-families/generate.js';
import type { RegisterHistory } from './histories.js';

describe('the greedy order', () => {
  it('exists for exactly the legal ones among short histories, also unsorted and with equal or negative times', () => {
    const model = casRegister();
    const seen = { legal: 0, illegal: 0, unknown: 0 };
    for (let seed = 0; seed < 2000; seed++) {
      const random = new Random(seed);
      const legal = generate(registers, { operations: 7, clients: 3, overlap: 'heavy', values: 'few' }, seed);
      const history = random.shuffle(
        legal.map((operation, index) => {
          const call = index - random.int(0, 4);
          return { ...operation, call, return: call + random.int(0, 2) };
        }),
      );
      const { verdict } = check(model, history, { explain: 0 });
      const order = greedyOrder(model, history, Int32Array.from(history.keys()), noDeadline);
      expect(order ? 'legal' : 'illegal', `seed ${seed}`).toBe(verdict);
      seen[verdict]++;
    }
    expect(Math.min(seen.legal, seen.illegal)).toBeGreaterThan(200);
  });

  it('uses operations that never returned, and exists for no illegal history with them', () => {
    const model = casRegister();
    const seen = { helped: 0, illegal: 0 };
    for (let seed = 0; seed < 1000; seed++) {
      const random = new Random(seed);
      const legal = generate(registers, { operations: 12, clients: 3, overlap: 'heavy', values: 'few' }, seed);
      const history = legal.map((operation, index) => {
        const call = index - random.int(0, 4);
        return random.chance(0.3)
          ? { input: operation.input, call }
          : { ...operation, call, return: call + random.int(0, 2) };
      });
      const order = greedyOrder(model, history, Int32Array.from(history.keys()), noDeadline);
      if (order && order.length > history.filter((each) => 'return' in each).length) seen.helped++;
      if (check(model, history, { explain: 0 }).verdict === 'legal') continue;
      expect(order, `seed ${seed}`).toBeUndefined();
      seen.illegal++;
    }
    expect(Math.min(seen.helped, seen.illegal)).toBeGreaterThan(100);
  });

  it("decides the legal keys of a long history, with the caller's indices, and leaves the illegal one to be explained", () => {
    const shape = {
      operations: 6000,
      clients: 20,
      keys: 50,
      overlap: 'heavy',
      values: 'unique',
      fault: 'dead',
    } as const;
    const history = generate(keyValues, shape, 1);
    const { partitions, effort } = check(keyValue(), history);
    expect(effort.algorithms[GREEDY_ALGORITHM]).toBe(49);
    expect(partitions.filter(({ violation }) => violation)).toHaveLength(1);
    for (const { key, order, operations } of partitions.filter(({ verdict }) => verdict === 'legal')) {
      expect(order?.map((op) => history[op]?.input.key)).toEqual(Array(operations).fill(key));
    }
  });

  const long: RegisterHistory = generate(
    registers,
    { operations: 5000, clients: 5, overlap: 'heavy', values: 'few' },
    1,
  );

  it('decides a long history, in whatever order its operations are given', () => {
    for (const history of [long, long.toReversed(), new Random(1).shuffle([...long])]) {
      expect(check(casRegister(), history).effort.algorithms).toEqual({ [GREEDY_ALGORITHM]: 1 });
    }
  });

  it('leaves out reads without a result, and ignores the output of an operation with an infinite return', () => {
    const end = Math.max(...long.map((operation) => operation.return ?? 0));
    const history: RegisterHistory = [
      { input: { f: 'read' }, call: 0, return: 1 },
      { input: { f: 'read' }, output: 77, call: 0 },
      ...long,
      { input: { f: 'write', value: 8 }, call: end + 1, return: end + 2 },
      { input: { f: 'cas', expected: 8, value: 9 }, output: false, call: end + 3, return: Number.POSITIVE_INFINITY },
      { input: { f: 'read' }, output: 9, call: end + 4, return: end + 5 },
    ];
    const [partition] = check(casRegister(), history).partitions;
    expect(partition?.algorithm).toBe(GREEDY_ALGORITHM);
    expect(partition?.order?.toSorted((left, right) => left - right)).toEqual([...history.keys()].slice(2));
  });

  it.each([
    [{ call: 10, return: 5 }, 'operation 5000 returns at 5, before its call at 10'],
    [{ call: 10, return: Number.NaN }, 'operation 5000 returns at NaN'],
    [{ call: Number.NaN }, 'operation 5000 has no call time'],
  ])('does not hide the impossible times %o', (times, message) => {
    expect(() => check(casRegister(), [...long, { input: { f: 'write', value: 1 }, ...times }])).toThrow(message);
  });

  it('is tried from a thousand operations on', () => {
    const algorithmFor = (operations: number) =>
      check(casRegister(), generate(registers, { operations, clients: 5, overlap: 'heavy', values: 'few' }, 1))
        .partitions[0]?.algorithm;
    expect(algorithmFor(1000)).toBe(GREEDY_ALGORITHM);
    expect(algorithmFor(999)).not.toBe(GREEDY_ALGORITHM);
  });
});
