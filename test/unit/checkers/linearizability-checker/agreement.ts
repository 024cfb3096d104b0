import { expect } from 'vitest';
import {
  type CheckResult,
  check,
  type Model,
  type Operation,
} from '../../../../src/checkers/linearizability-checker/index.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { isLinearizable } from './brute-force.js';

/** The same model without its monitor and register view, so that only the general search can decide. */
function searched<State, Input, Output>(model: Model<State, Input, Output>): Model<State, Input, Output> {
  const { monitor: _, register: __, ...rest } = model;
  return rest;
}

/**
 * Numbers of legal and illegal cases, and of cases that a monitor decided. A test needs some of each to be meaningful.
 */
export class Census {
  cases = 0;
  legal = 0;
  illegal = 0;
  monitored = 0;

  count(expected: boolean, result: CheckResult): void {
    this.cases++;
    if (expected) this.legal++;
    else this.illegal++;
    if (result.partitions[0]?.algorithm.includes('monitor')) this.monitored++;
  }
}

/**
 * Checks small random histories in three ways: with all fast algorithms, with the general search alone, and by trying
 * every order. Fails at the first seed whose verdicts differ.
 *
 * @param history has one key and up to nine operations
 */
export function compareWithBruteForce<State, Input, Output>(
  cases: number,
  model: (seed: number) => Model<State, Input, Output>,
  history: (seed: number) => Operation<Input, Output>[],
): Census {
  const census = new Census();
  for (let seed = 1; seed <= cases; seed++) {
    // The verdict must not depend on the order in which operations are listed.
    const operations = seed % 2 === 0 ? history(seed) : new Random(seed).shuffle(history(seed));
    const judge = model(seed);
    const expected = isLinearizable(judge, operations);
    const fast = check(judge, operations);
    const slow = check(searched(judge), operations);
    if ((fast.verdict === 'legal') !== expected || (slow.verdict === 'legal') !== expected) {
      expect.fail(
        `seed ${seed}: brute force says ${expected ? 'legal' : 'illegal'}, monitor or search ${fast.verdict}, ` +
          `search alone ${slow.verdict}: ${JSON.stringify(operations)}`,
      );
    }
    census.count(expected, fast);
  }
  return census;
}
