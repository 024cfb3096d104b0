import { describe, expect, it } from 'vitest';
import { MemoryBudget } from '../../../../src/checkers/linearizability-checker/budget/memory-budget.js';
import { CompiledModel, ILLEGAL_STEP } from '../../../../src/checkers/linearizability-checker/compiled-model.js';
import type { Model, Operation } from '../../../../src/checkers/linearizability-checker/model.js';
import { partitionHistory } from '../../../../src/checkers/linearizability-checker/partition-history.js';

type Collected = Model<readonly unknown[], unknown, unknown>;

/** A list to which each operation appends its input. The output must equal the input. */
const list: Collected = {
  name: 'list',
  init: [],
  step: (state, input, output) => (output === undefined || output === input ? [...state, input] : undefined),
};

function compiled(model: Collected, operations: readonly Operation<unknown, unknown>[], memory?: MemoryBudget) {
  const problem = partitionHistory(model, operations, Int32Array.from(operations.keys()));
  return new CompiledModel(model, problem, memory);
}

const called = (...inputs: readonly unknown[]) => inputs.map((input) => ({ input, call: 0 }));

describe('classes of operations', () => {
  it('distinguish all different inputs, even those with the same JSON', () => {
    const inputs = [
      1,
      '1',
      null,
      undefined,
      'null',
      Number.NaN,
      Number.POSITIVE_INFINITY,
      Number.NEGATIVE_INFINITY,
      1n,
      2n,
      true,
      'true',
      [1, 2],
      [1, [2]],
      [Number.NaN],
      [null],
      [undefined],
      {},
      { a: 1 },
      { a: Number.NaN },
      { a: null },
      { a: undefined },
      { a: { b: 1n } },
      { a: { b: 2n } },
      new Map([[1, 2]]),
      new Map([[1, 3]]),
      new Set([1]),
      new Set([2]),
      Symbol.for('a'),
      Symbol.for('b'),
      { a: Symbol.for('a') },
    ];
    const model = compiled(list, called(...inputs, ...inputs));
    expect([...model.classOf]).toEqual([...inputs.keys(), ...inputs.keys()]);
  });

  it('distinguish operations by their results, and by whether they returned', () => {
    const model = compiled(list, [
      { input: 1, call: 0, return: 1, output: 1 },
      { input: 1, call: 0, return: 1, output: '1' },
      { input: 1, call: 0, return: 1 },
      { input: 1, call: 0 },
      { input: 1, call: 5, return: 6, output: 1 },
      { input: 1, call: 5 },
    ]);
    expect([...model.classOf]).toEqual([0, 1, 2, 3, 0, 3]);
  });

  it('know which operations only read, and which lead to the same state from every other', () => {
    const answered = (input: unknown) => ({ input, output: 7, call: 0, return: 1 });
    const model = compiled(
      {
        ...list,
        readOnly: (input, output) => input === 'read' && output === 7,
        blind: (input, output) => input === 'clear' && output === 7,
      },
      [answered('read'), answered('clear'), answered('append'), { input: 'clear', call: 0, return: 1 }],
    );
    expect(model.readOnly).toEqual([true, false, false, false]);
    expect(model.blind).toEqual([false, true, false, false]);
    const plain = compiled(list, called(1));
    expect([plain.readOnly, plain.blind, plain.finite]).toEqual([[false], [false], false]);
    expect(compiled({ ...list, finite: true }, []).finite).toBe(true);
  });
});

describe('states', () => {
  it('are recognized if several steps lead to them, and each step is computed once', () => {
    let steps = 0;
    const model = compiled(
      {
        name: 'bag',
        init: [],
        step(state, input, output) {
          steps++;
          return output === undefined || output === input ? [...state, input].sort() : undefined;
        },
      },
      [...called('a', 'b'), { input: 'a', output: 'x', call: 0, return: 1 }],
    );
    const [a, b, impossible] = model.classOf as unknown as [number, number, number];
    const step = (...classes: number[]) => classes.reduce((state, each) => model.step(state, each), model.initial);
    expect(step(a, b)).toBe(step(b, a));
    expect(new Set([step(), step(a), step(b), step(a, b), step(a, a)]).size).toBe(5);
    expect(step(a, impossible)).toBe(ILLEGAL_STEP);
    const before = steps;
    expect(step(a, impossible)).toBe(ILLEGAL_STEP);
    step(a, b);
    expect(steps).toBe(before);
  });

  it('with equal hashes are distinguished if the model can compare them', () => {
    const model = compiled(
      {
        ...list,
        hash: () => 1,
        equals: (left, right) => JSON.stringify(left) === JSON.stringify(right),
      },
      called('a', 'b'),
    );
    const ends = [[], [0], [1], [0, 0], [0, 1], [1, 0], [1, 1]].map((classes) =>
      classes.reduce((state, each) => model.step(state, each), model.initial),
    );
    expect(new Set([...ends, ILLEGAL_STEP]).size).toBe(8);
    // Both the first and the last state are found again.
    const lamp = compiled(
      {
        name: 'switch',
        init: ['off'],
        step: (_, input) => [input],
        hash: () => 1,
        equals: ([left], [right]) => left === right,
      },
      called('off', 'on', 'broken'),
    );
    const turn = (...classes: number[]) => classes.reduce((state, each) => lamp.step(state, each), lamp.initial);
    expect([turn(1, 0), turn(2, 0), turn(0)]).toEqual([lamp.initial, lamp.initial, lamp.initial]);
    expect(turn(2, 1)).toBe(turn(1));
    expect(turn(1, 2)).toBe(turn(2));
  });

  it('with equal JSON are distinguished if the model can hash them', () => {
    const sets: Model<ReadonlySet<unknown>, unknown, unknown> = {
      name: 'set',
      init: new Set(),
      step: (state, input) => new Set([...state, input]),
      hash: (state) => [...state].sort().join(),
    };
    const operations = called('a', 'b');
    const model = new CompiledModel(sets, partitionHistory(sets, operations, Int32Array.of(0, 1)));
    const step = (...classes: number[]) => classes.reduce((state, each) => model.step(state, each), model.initial);
    expect(new Set([step(), step(0), step(1), step(0, 1)]).size).toBe(4);
    expect(step(0, 1)).toBe(step(1, 0));
  });

  it('count towards the memory limit, and so do the steps', () => {
    const walk = (model: Collected, bytes: number, length: number) => {
      const walked = compiled(model, called('a'), new MemoryBudget(bytes));
      let state = walked.initial;
      for (let step = 0; step < length; step++) state = walked.step(state, 0);
    };
    const byLength = { ...list, hash: (state: readonly unknown[]) => state.length };
    const alike = {
      ...list,
      hash: () => 0,
      equals: (left: readonly unknown[], right: readonly unknown[]) => left.length === right.length,
    };
    for (const model of [list, byLength, alike]) {
      expect(() => walk(model, 100_000, 10)).not.toThrow();
      expect(() => walk(model, 100_000, 1000)).toThrow('out of memory');
    }
    // A single state with a long name exceeds the budget too.
    expect(() => compiled({ ...list, init: ['a'.repeat(50_000)] }, [], new MemoryBudget(10_000))).toThrow(
      'out of memory',
    );
    // So does a single state with a cached step for each of many inputs.
    const inputs = called(...Array(1000).keys());
    const still = compiled({ ...list, step: (state) => state }, inputs, new MemoryBudget(20_000));
    expect(() => inputs.map((_, each) => still.step(still.initial, each))).toThrow('out of memory');
  });

  it('are prepared with regular checks of the time limit, but not at every operation', () => {
    let pulses = 0;
    const operations = called(...Array(5000).keys());
    const problem = partitionHistory(list, operations, Int32Array.from(operations.keys()));
    new CompiledModel(list, problem, undefined, () => pulses++);
    expect(pulses).toBe(20);
  });
});
