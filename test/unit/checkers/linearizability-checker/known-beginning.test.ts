import { describe, expect, it } from 'vitest';
import {
  casRegister,
  knownBeginning,
  type Model,
  mutex,
  type Operation,
} from '../../../../src/checkers/linearizability-checker/index.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { isLinearizable } from './brute-force.js';
import { registerHistory, spoilRegister } from './histories.js';

const OPTIONS = { most: 12, timeoutMs: 5000 };

/**
 * Whether the operations that `knownBeginning` names contradict each other, given the operations that had returned
 * before them, and whatever the outcomes of all others.
 */
function explains<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: readonly Operation<Input, Output>[],
): boolean | undefined {
  const known = knownBeginning(model, history, OPTIONS);
  if (known === undefined) return undefined;
  const released = history.flatMap((operation, index) => {
    const { input, output, call, return: returned = Number.POSITIVE_INFINITY } = operation;
    if (known.operations.includes(index) || returned <= known.time) return [operation];
    // An operation whose result shows that it changed nothing is left out.
    return model.readOnly?.(input, output) ? [] : [{ input, call }];
  });
  return !isLinearizable(model, released);
}

describe('an explanation from a certain state', () => {
  const lock = (f: 'acquire' | 'release', call: number, returned?: number) => ({
    input: { f },
    call,
    ...(returned !== undefined && { return: returned }),
  });

  it('leaves out all operations before that state', () => {
    const turns = Array.from({ length: 50 }, (_, turn) => [
      lock('acquire', 10 * turn, 10 * turn + 1),
      lock('release', 10 * turn + 2, 10 * turn + 3),
    ]).flat();
    const history = [...turns, lock('acquire', 600, 601), lock('acquire', 602, 603)];
    expect(knownBeginning(mutex(), history, OPTIONS)).toEqual({
      time: 493,
      state: false,
      before: 100,
      operations: [100, 101],
    });
    expect(knownBeginning(mutex(), turns, OPTIONS)).toBeUndefined();
  });

  it('considers that operations that never returned may take effect later', () => {
    const early = [lock('release', 0), lock('acquire', 1, 2), lock('acquire', 3, 4)];
    expect(knownBeginning(mutex(), early, OPTIONS)).toBeUndefined();
    expect(explains(mutex(), [...early, lock('acquire', 5, 6)])).toBe(true);
  });

  it('is a contradiction, according to a search through all orders', () => {
    let told = 0;
    for (let seed = 1; seed <= 3000; seed++) {
      const random = new Random(seed);
      const shape = {
        operations: random.int(4, 9),
        clients: 3,
        crashes: random.pick([0, 0.2]),
        times: 30,
        values: 3,
        cas: 0.3,
      };
      const verdict = explains(casRegister(), spoilRegister(seed, registerHistory(seed, shape)));
      expect(verdict, `seed ${seed}`).not.toBe(false);
      if (verdict) told++;
    }
    expect(told).toBeGreaterThan(300);
  });
});
