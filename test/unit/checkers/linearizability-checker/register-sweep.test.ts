import { describe, expect, it } from 'vitest';
import { MemoryBudget } from '../../../../src/checkers/linearizability-checker/budget/memory-budget.js';
import { CompiledModel } from '../../../../src/checkers/linearizability-checker/compiled-model.js';
import {
  casRegister,
  type Operation,
  type RegisterInput,
  type Scalar,
} from '../../../../src/checkers/linearizability-checker/index.js';
import { partitionHistory } from '../../../../src/checkers/linearizability-checker/partition-history.js';
import {
  type RegisterHistory as History,
  registerHistory,
} from '../../../../src/checkers/linearizability-checker/register/register-history.js';
import { CrashedUpdateGroup } from '../../../../src/checkers/linearizability-checker/register/sweep/crashed-kind.js';
import { RegisterSweep } from '../../../../src/checkers/linearizability-checker/register/sweep/register-sweep.js';
import { isLinearization } from '../../../../src/checkers/linearizability-checker/replay.js';
import { Search } from '../../../../src/checkers/linearizability-checker/search.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { registers } from '../../../support/history-families/cells.js';
import { generate } from '../../../support/history-families/generate.js';
import { sized } from '../../../support/nightly.js';
import { isLinearizable } from './brute-force.js';
import { answered } from './core.js';
import { type RegisterHistory, registerHistory as randomHistory, spoilRegister } from './histories.js';
import { prefix } from './prefix.js';

const model = casRegister();

function sweepOf(operations: readonly Operation<RegisterInput, Scalar>[]) {
  const problem = partitionHistory(model, operations, Int32Array.from(operations.keys()));
  return { problem, sweep: new RegisterSweep(registerHistory(problem, model) as History) };
}

/** A history in which half of the operations crashed, or none. */
function crashedHistory(seed: number): RegisterHistory {
  const random = new Random(seed);
  const history = randomHistory(seed, {
    operations: random.int(4, 8),
    clients: random.int(2, 4),
    crashes: random.pick([0, 0.5]),
    times: random.int(4, 40),
    values: random.int(1, 3),
    cas: random.pick([0, 0.3, 0.5]),
  });
  return random.chance(0.6) ? spoilRegister(seed, history) : history;
}

/** Shuffles a list, because operations may be listed in any order. */
function shuffled<Item>(random: Random, items: readonly Item[]): Item[] {
  return items
    .map((item) => ({ item, rank: random.float() }))
    .sort((left, right) => left.rank - right.rank)
    .map(({ item }) => item);
}

describe('a register sweep', () => {
  it('agrees with a search through all orders, even if half of the operations crashed', () => {
    const count = { legal: 0, illegal: 0 };
    for (let seed = 1; seed <= sized(1200, 3000); seed++) {
      const history = shuffled(new Random(seed), crashedHistory(seed));
      const { problem, sweep } = sweepOf(history);
      const outcome = sweep.run(Number.POSITIVE_INFINITY);
      const expected = isLinearizable(model, history) ? 'legal' : 'illegal';
      expect(outcome?.verdict, `seed ${seed}`).toBe(expected);
      if (outcome?.verdict === 'legal')
        expect(isLinearization(model, problem, outcome.order), `seed ${seed}`).toBe(true);
      count[expected]++;
    }
    expect(Math.min(count.legal, count.illegal)).toBeGreaterThan(sized(200, 500));
  });

  it('names the first return that makes the history illegal, if it names one', () => {
    let told = 0;
    for (let seed = 1; seed <= 3000; seed++) {
      const { problem, sweep } = sweepOf(crashedHistory(seed));
      const outcome = sweep.run(Number.POSITIVE_INFINITY);
      if (outcome?.verdict !== 'illegal' || outcome.reached === undefined) continue;
      told++;
      expect(sweep.reached).toBe(outcome.reached);
      expect(isLinearizable(model, prefix(problem, outcome.reached - 1)), `seed ${seed}`).toBe(true);
      // An operation that was still running either took effect with its later result, or had not taken effect yet.
      const inputs = problem.inputs.map((input, op) => ({ input, output: problem.outputs[op] }));
      const running = prefix({ ...problem, inputs }, outcome.reached);
      expect(isLinearizable(answered(model), running), `seed ${seed}`).toBe(false);
    }
    expect(told).toBeGreaterThan(100);
  });

  it('uses each of hundreds of crashed updates at most once, with few configurations', () => {
    const shape = { operations: 2000, clients: 10, crashed: 150, overlap: 'heavy', values: 'few' } as const;
    for (const seed of [1, 2, 3]) {
      const { problem, sweep } = sweepOf(generate(registers, shape, seed));
      const outcome = sweep.run(400_000);
      expect(outcome?.verdict).toBe('legal');
      expect(outcome?.verdict === 'legal' && isLinearization(model, problem, outcome.order)).toBe(true);
      // `reached` is undefined only if the sweep never had to count the uses of crashed updates.
      expect(sweep.reached).toBeUndefined();
    }
  });

  it('agrees with the general search if more than 32 operations run at once', () => {
    const count = { legal: 0, illegal: 0 };
    for (let seed = 1; seed <= 60; seed++) {
      const random = new Random(seed);
      const shape = { operations: 150, clients: random.pick([33, 40, 70]), crashes: 0, times: 9, values: 3, cas: 0.1 };
      const history = spoilRegister(seed, randomHistory(seed, { ...shape, reads: 0.85 }));
      const { problem, sweep } = sweepOf(history);
      const outcome = sweep.run(10_000);
      const expected = new Search(problem, new CompiledModel(model, problem)).run(10_000);
      if (outcome === undefined || expected === undefined) continue;
      expect(outcome.verdict, `seed ${seed}`).toBe(expected.verdict);
      count[outcome.verdict]++;
    }
    expect(Math.min(count.legal, count.illegal)).toBeGreaterThan(3);
  });

  it('releases its memory', () => {
    const shape = { operations: 2000, clients: 10, crashed: 40, overlap: 'heavy', values: 'few' } as const;
    const { problem } = sweepOf(generate(registers, shape, 1));
    const history = registerHistory(problem, model) as History;
    const memory = new MemoryBudget(4_000_000);
    expect(new RegisterSweep(history, { memory }).run(Number.POSITIVE_INFINITY)?.verdict).toBe('legal');
    expect(memory.array(1_000_000)).toHaveLength(1_000_000);
  });

  it('pauses at the limit on configurations, and can continue from there', () => {
    const shape = { operations: 600, clients: 30, crashed: 10, overlap: 'heavy', values: 'few' } as const;
    const { sweep } = sweepOf(generate(registers, shape, 1));
    let rests = 0;
    let most = 0;
    for (let outcome = sweep.run(1); outcome === undefined; rests++) {
      const before = sweep.visited;
      outcome = sweep.run(1);
      most = Math.max(most, sweep.visited - before);
    }
    expect(rests).toBeGreaterThan(20);
    expect(most).toBeLessThan(8000);
    expect(sweep.run(1)?.verdict).toBe('legal');
  });

  it('does not report a violation if it dropped a configuration as too expensive that was needed', () => {
    const write = (value: number, call: number, end: number): Operation<RegisterInput, Scalar> => ({
      input: { f: 'write', value },
      output: null,
      call,
      return: end,
    });
    const read = (output: number, call: number): Operation<RegisterInput, Scalar> => ({
      input: { f: 'read' },
      output,
      call,
      return: call + 1,
    });
    const crashed = (input: RegisterInput, call: number): Operation<RegisterInput, Scalar> => ({ input, call });
    const history = [
      // Both the crashed write and the crashed compare-and-set can write 1, once each. Only prices show which of them
      // is used up.
      crashed({ f: 'write', value: 1 }, 0),
      crashed({ f: 'cas', expected: 2, value: 1 }, 0),
      write(2, 2, 3),
      read(1, 4),
      write(2, 6, 7),
      read(1, 8),
      // The compare-and-set must replace 5 by 3, because the write of 3 is needed after 7. But using that write at once
      // has the lower price.
      crashed({ f: 'cas', expected: 5, value: 3 }, 10),
      write(5, 11, 12),
      write(3, 13, 100),
      read(3, 20),
      write(7, 30, 31),
      read(3, 40),
    ];
    const { problem, sweep } = sweepOf(history);
    const outcome = sweep.run(Number.POSITIVE_INFINITY);
    expect(isLinearizable(model, history)).toBe(true);
    expect(outcome?.verdict).toBe('legal');
    expect(outcome?.verdict === 'legal' && isLinearization(model, problem, outcome.order)).toBe(true);
  });

  it('uses another crashed update if the prices show that the first one is used up', () => {
    // One write and one compare-and-set can write 1 again. For the first read, either of them will do.
    const history: Operation<RegisterInput, Scalar>[] = [
      { input: { f: 'write', value: 1 }, call: 0 },
      { input: { f: 'cas', expected: 2, value: 1 }, call: 0 },
      ...[1, 2, 1, 2, 1].map(
        (value, index): Operation<RegisterInput, Scalar> =>
          value === 1
            ? { input: { f: 'read' }, output: 1, call: 10 * index + 1, return: 10 * index + 2 }
            : { input: { f: 'write', value }, output: null, call: 10 * index + 1, return: 10 * index + 2 },
      ),
    ];
    const { sweep } = sweepOf(history);
    expect(sweep.run(Number.POSITIVE_INFINITY)?.verdict).toBe('illegal');
    const enough = sweepOf([...history, { input: { f: 'cas', expected: 2, value: 1 }, call: 0 }]);
    expect(enough.sweep.run(Number.POSITIVE_INFINITY)?.verdict).toBe('legal');
  });
});

describe('crashed updates of one kind', () => {
  const kind = () =>
    new CrashedUpdateGroup(
      true,
      0,
      1,
      [7, 8, 9],
      Int32Array.from({ length: 10 }, (_, op) => 10 * (op - 6)),
    );

  it('allow no more uses before a return than there were calls', () => {
    expect([9, 10, 11].map((rank) => kind().allows(0, rank))).toEqual([false, false, true]);
    expect([20, 21].map((rank) => kind().allows(1, rank))).toEqual([false, true]);
    expect(kind().allows(2, 31)).toBe(true);
    expect(kind().allows(3, 100)).toBe(false);
  });

  it('cost more before the call that had too many uses before it: one more for each excess use', () => {
    const raised = kind();
    raised.setPrice(4);
    // Three uses before the second call are two too many. Four uses before the third call are two too many as well.
    raised.raisePrices([11, 12, 13, 21]);
    expect([1, 2, 3].map((called) => raised.priceAfter(called))).toEqual([6, 4, 4]);
    raised.raisePrices([11, 21, 31, 32, 33, 34]);
    expect([1, 2, 3].map((called) => raised.priceAfter(called))).toEqual([9, 7, 7]);
  });

  it('cost more after a single excess use', () => {
    const raised = kind();
    raised.setPrice(4);
    raised.raisePrices([11, 12, 21]);
    expect([1, 2, 3].map((called) => raised.priceAfter(called))).toEqual([5, 4, 4]);
  });

  it('keep their prices if there was no excess use', () => {
    const kept = kind();
    kept.setPrice(4);
    kept.raisePrices([11, 21, 31]);
    expect([1, 2, 3].map((called) => kept.priceAfter(called))).toEqual([4, 4, 4]);
  });
});
