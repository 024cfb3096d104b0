import { describe, expect, it } from 'vitest';
import { CompiledModel } from '../../../../src/checkers/linearizability-checker/compiled-model.js';
import {
  casRegister,
  counter,
  type Model,
  type RegisterInput,
  type RegisterOutput,
  type Scalar,
} from '../../../../src/checkers/linearizability-checker/index.js';
import { NEVER } from '../../../../src/checkers/linearizability-checker/model.js';
import { partitionHistory } from '../../../../src/checkers/linearizability-checker/partition-history.js';
import { isLinearization } from '../../../../src/checkers/linearizability-checker/replay.js';
import { Search } from '../../../../src/checkers/linearizability-checker/search.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { sized } from '../../../support/nightly.js';
import { isLinearizable } from './brute-force.js';
import { answered } from './core.js';
import { type RegisterHistory, registerHistory, spoilRegister } from './histories.js';
import { prefix } from './prefix.js';

const CASES = sized(800, 2000);

function problemFor(seed: number, model = casRegister()) {
  const random = new Random(seed);
  const history = registerHistory(seed, {
    operations: random.int(3, 8),
    clients: random.int(2, 4),
    crashes: random.pick([0, 0.15, 0.3]),
    times: random.int(4, 40),
    values: random.int(1, 3),
    cas: random.pick([0, 0.3]),
  });
  const spoilt = spoilRegister(seed, history);
  return partitionHistory(model, spoilt, Int32Array.from(spoilt.keys()));
}

/**
 * A history with few values and some lost updates. Its reads may need a lost update's value more often than it was
 * written, or less often.
 */
function wantedAgain(random: Random): RegisterHistory {
  const value = () => random.int(1, 2);
  const update = (writes: number): RegisterInput =>
    random.chance(writes) ? { f: 'write', value: value() } : { f: 'cas', expected: value(), value: value() };
  const lost = Array.from({ length: random.int(1, 3) }, () => ({ input: update(0.7), call: random.int(0, 12) }));
  const others = Array.from({ length: random.int(4, 6) }, (_, index) => {
    const call = 3 * index + random.int(0, 2);
    const times = { call, return: call + random.int(0, 6) };
    if (random.chance(0.6)) return { input: { f: 'read' } as const, output: value(), ...times };
    const input = update(0.5);
    return { input, output: input.f === 'write' ? null : random.chance(0.7), ...times };
  });
  return random.shuffle([...lost, ...others]);
}

type RegisterProblem = ReturnType<typeof problemFor>;

const searchOf = (problem: RegisterProblem) => new Search(problem, new CompiledModel(casRegister(), problem));

/** The same register with fewer hints for the search. */
const { step, ...told } = casRegister();
const MODELS: readonly Model<Scalar, RegisterInput, RegisterOutput>[] = [
  casRegister(),
  { ...told, step, finite: false },
  { name: 'a register of which nothing is known', init: null, step },
];

describe('the general search', () => {
  const agrees = (problem: RegisterProblem, model: (typeof MODELS)[number], words: string) => {
    const outcome = new Search(problem, new CompiledModel(model, problem)).run(Number.POSITIVE_INFINITY);
    const expected = isLinearizable(model, prefix(problem, NEVER - 1)) ? 'legal' : 'illegal';
    expect(outcome?.verdict, words).toBe(expected);
    if (outcome?.verdict === 'legal') expect(isLinearization(model, problem, outcome.order), words).toBe(true);
    return expected;
  };

  it('agrees with a search through all orders, and proves it with an order, for models with and without hints', () => {
    const seen = { legal: 0, illegal: 0 };
    for (let seed = 1; seed <= 2 * CASES; seed++) {
      const model = MODELS[seed % 3] as (typeof MODELS)[number];
      seen[agrees(problemFor(seed, model), model, `seed ${seed}`)]++;
    }
    expect(Math.min(seen.legal, seen.illegal)).toBeGreaterThan(CASES / 4);
  });

  it('does the same if few values are read repeatedly and some of their writes were lost', () => {
    const seen = { legal: 0, illegal: 0 };
    for (let seed = 1; seed <= 3 * CASES; seed++) {
      const model = MODELS[seed % 3] as (typeof MODELS)[number];
      const history = wantedAgain(new Random(seed));
      const problem = partitionHistory(model, history, Int32Array.from(history.keys()));
      seen[agrees(problem, model, `seed ${seed}`)]++;
    }
    expect(Math.min(seen.legal, seen.illegal)).toBeGreaterThan(CASES / 4);
  });

  it('names the first return that makes the history illegal, if it names one', () => {
    let told = 0;
    for (let seed = 1; seed <= CASES; seed++) {
      const problem = problemFor(seed);
      const outcome = searchOf(problem).run(Number.POSITIVE_INFINITY);
      if (outcome?.verdict !== 'illegal' || outcome.reached === undefined) continue;
      told++;
      const { reached } = outcome;
      expect(problem.returnRank.includes(reached), `seed ${seed}`).toBe(true);
      expect(isLinearizable(casRegister(), prefix(problem, reached - 1)), `seed ${seed}`).toBe(true);
      // An operation that was still running either took effect with its later result, or had not taken effect yet.
      const inputs = problem.inputs.map((input, op) => ({ input, output: problem.outputs[op] }));
      const running = prefix({ ...problem, inputs }, reached);
      expect(isLinearizable(answered(casRegister()), running), `seed ${seed}`).toBe(false);
    }
    expect(told).toBeGreaterThan(CASES / 10);
  });

  it('never claims to have passed a return that makes the history illegal', () => {
    let told = 0;
    for (let seed = 1; seed <= CASES / 2; seed++) {
      const problem = problemFor(seed);
      const search = searchOf(problem);
      while (search.run(1) === undefined) {
        const { reached } = search;
        if (reached === undefined || reached < 0) continue;
        told++;
        expect(reached).toBeLessThan(NEVER);
        expect(isLinearizable(casRegister(), prefix(problem, reached - 1)), `seed ${seed}`).toBe(true);
      }
    }
    expect(told).toBeGreaterThan(CASES / 2);
  });

  it('gives the same result in small steps as in one piece', () => {
    for (let seed = 1; seed <= CASES / 4; seed++) {
      const problem = problemFor(seed);
      const [steps, whole] = [searchOf(problem), searchOf(problem)];
      let outcome = steps.run(1);
      let before = 0;
      for (; outcome === undefined; outcome = steps.run(1)) {
        expect(steps.visited - before, `seed ${seed}`).toBeLessThanOrEqual(2);
        before = steps.visited;
      }
      expect(outcome, `seed ${seed}`).toEqual(whole.run(Number.POSITIVE_INFINITY));
    }
  });

  describe('if a lost operation was used more often than it was called', () => {
    const write = (value: number, call: number, returned?: number): RegisterHistory[number] => ({
      input: { f: 'write', value },
      call,
      ...(returned !== undefined && { return: returned }),
    });
    const read = (value: number, call: number): RegisterHistory[number] => ({
      input: { f: 'read' },
      output: value,
      call,
      return: call + 5,
    });
    const run = (history: RegisterHistory) =>
      searchOf(partitionHistory(casRegister(), history, Int32Array.from(history.keys()))).run(Number.POSITIVE_INFINITY);

    it('starts again, and finds an order without the excess use', () => {
      // The search first applies the write of 1 that must return soon. The last read then needs the lost write a second
      // time, which forces a restart.
      const history = [write(1, 0), write(2, 10, 20), read(1, 30), write(1, 50, 90), write(3, 50, 95), read(1, 100)];
      expect(run(history)?.verdict).toBe('legal');
    });

    it('starts again as often as necessary, each time without any uses', () => {
      const compared = { input: { f: 'cas', expected: 3, value: 1 }, call: 0 } as const;
      const often = [write(3, 10, 20), read(1, 30), write(3, 40, 45), read(1, 50)];
      // The lost write of 1 is used up first, then the compare-and-set. The last read needs neither.
      const history = [write(1, 0), compared, ...often, write(1, 60, 90), write(3, 60, 95), read(1, 100)];
      expect(run(history)?.verdict).toBe('legal');
    });

    it('does not continue from the states that needed the excess use', () => {
      const compared = (expected: number, value: number, returned: number) =>
        ({ input: { f: 'cas', expected, value }, output: true, call: 0, return: returned }) as const;
      const all = [compared(1, 5, 110), compared(1, 6, 120), compared(6, 1, 125)];
      // That write can be the last one only after the state 1, which the lost write caused before.
      const history = [write(1, 0), write(7, 0, 100), ...all, read(1, 130)];
      expect(run(history)?.verdict).toBe('illegal');
    });

    it('uses no lost operation before its call, in whatever order the operations are listed', () => {
      const history = [read(1, 50), write(1, 0), write(1, 70), write(2, 10, 20), read(1, 30), write(2, 40, 45)];
      expect(run(history)?.verdict).toBe('illegal');
    });

    it('forgets the returns that it passed with the excess use', () => {
      const history = [write(1, 0), write(2, 10, 20), read(1, 30), write(3, 50, 60), read(1, 70), write(4, 80, 90)];
      const { returnRank } = partitionHistory(casRegister(), history, Int32Array.from(history.keys()));
      expect(run(history)).toEqual({ verdict: 'illegal', reached: returnRank[4] });
    });

    it('may end without naming a return', () => {
      const history = [write(1, 0), write(2, 10, 20), read(1, 30), write(3, 50, 60), read(1, 70), read(9, 80)];
      expect(run(history)).toEqual({ verdict: 'illegal' });
    });

    it('names a return only if every lost operation was counted', () => {
      const again = [10, 50, 90].flatMap((time) => [write(2, time, time + 5), read(1, time + 20)]);
      const history = [write(1, 0), write(7, 0), read(7, 2), ...again];
      const { returnRank } = partitionHistory(casRegister(), history, Int32Array.from(history.keys()));
      expect(run(history.filter((_, op) => op !== 1 && op !== 2))).toMatchObject({ verdict: 'illegal' });
      expect(run([write(1, 0), ...again])).toHaveProperty('reached');
      // The lost write of 7 was not used too often, so the search does not count its uses.
      expect(run(history)).toEqual({ verdict: 'illegal' });
      expect(returnRank[1]).toBe(NEVER);
    });
  });

  it('ends even if a lost operation leads to unlimited states', () => {
    const history = [
      { input: { f: 'add', value: 1 }, call: 0 },
      { input: { f: 'read' }, output: -1, call: 0, return: 5 },
    ] as const;
    const problem = partitionHistory(counter(), history, Int32Array.from(history.keys()));
    expect(new Search(problem, new CompiledModel(counter(), problem)).run(100)).toMatchObject({ verdict: 'illegal' });
  });

  describe('with little effort', () => {
    const effort = (history: RegisterHistory) => {
      const search = searchOf(partitionHistory(casRegister(), history, Int32Array.from(history.keys())));
      expect(search.run(Number.POSITIVE_INFINITY)?.verdict).toBe('illegal');
      return search.visited;
    };
    const write = (value: number, returned?: number) => ({
      input: { f: 'write', value } as const,
      call: 0,
      ...(returned !== undefined && { return: returned }),
    });
    const impossible = { input: { f: 'read' } as const, output: 99, call: 0, return: 100 };

    it('tries the operation that returned first', () => {
      const history = [0, 1, 2, 3, 4, 5].flatMap((value) => [
        { input: { f: 'write', value } as const, call: value, return: 100 - 10 * value },
        { input: { f: 'read' } as const, output: value, call: 101 - 10 * value, return: 102 - 10 * value },
      ]);
      const search = searchOf(partitionHistory(casRegister(), history, Int32Array.from(history.keys())));
      expect(search.run(Number.POSITIVE_INFINITY)?.verdict).toBe('legal');
      expect(search.visited).toBe(7);
    });

    it('tries only one of several equal operations', () => {
      const equal = Array.from({ length: 8 }, (_, index) => write(1, 200 + index));
      expect(effort([...equal, impossible])).toBe(9);
    });

    it('skips a lost operation that changes nothing', () => {
      expect(effort([write(1, 200), write(1), impossible])).toBe(3);
    });

    it('skips a lost operation whose effect the next operation overwrites', () => {
      expect(effort([write(1, 200), write(2), impossible])).toBe(4);
    });
  });
});
