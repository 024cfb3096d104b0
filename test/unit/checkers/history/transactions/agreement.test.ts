import { describe, expect, it } from 'vitest';
import { checkTransactions, type IsolationLevel } from '../../../../../src/checkers/history/transactions/index.js';
import { sized } from '../../../../support/nightly.js';
import { compare } from './agreement.js';
import { type ExecutionShape, execute, spoil } from './executions.js';
import { tinyHistory } from './tiny-histories.js';

type Level = ExecutionShape['level'];

/** For each level of the test's store, the isolation levels that its histories must satisfy. */
const KEPT: Readonly<Record<Level, readonly IsolationLevel[]>> = {
  'read-uncommitted': ['read-uncommitted'],
  'read-committed': ['read-uncommitted', 'read-committed'],
  'snapshot-isolation': ['read-uncommitted', 'read-committed', 'snapshot-isolation'],
  serializable: ['read-uncommitted', 'read-committed', 'repeatable-read', 'snapshot-isolation', 'serializable'],
  'strong-session-serializable': [
    'read-uncommitted',
    'read-committed',
    'repeatable-read',
    'snapshot-isolation',
    'serializable',
    'strong-session-serializable',
  ],
  'strict-serializable': [
    'read-uncommitted',
    'read-committed',
    'repeatable-read',
    'snapshot-isolation',
    'serializable',
    'strong-session-serializable',
    'strict-serializable',
  ],
};
const STORES = Object.keys(KEPT) as Level[];

function shapeOf(seed: number, transactions: number) {
  return {
    transactions,
    clients: 1 + (seed % 5),
    keys: 1 + (seed % 3),
    steps: 1 + (seed % 4),
    aborts: seed % 2 === 0 ? 0 : 0.2,
    crashes: seed % 3 === 0 ? 0 : 0.3,
  };
}

const SEEDS = sized(40, 100);

describe.each(['list-append', 'rw-register'] as const)('%s', (model) => {
  it.each(STORES)('a history of a store with the level %s never violates that level', (level) => {
    let read = 0;
    for (let seed = 0; seed < SEEDS; seed++) {
      const history = execute(seed, { model, level, ...shapeOf(seed, 40) });
      const real = level === 'strict-serializable';
      const result = checkTransactions(history, { model, linearizableKeys: real, sequentialKeys: real });
      read += result.effort.reads;
      expect(
        KEPT[level].filter((kept) => result.excluded.includes(kept)),
        `seed ${seed}`,
      ).toEqual([]);
    }
    expect(read).toBeGreaterThan(10 * SEEDS);
  });

  it.each(['unique', 'few'] as const)(
    'with %s values, the verdict at each level is that of a search through all orders',
    (values) => {
      const seen = { allowed: 0, denied: 0, unknown: 0 };
      for (let seed = 0; seed < 2 * SEEDS; seed++) {
        const executed = execute(seed, { model, level: STORES[seed % STORES.length] as Level, ...shapeOf(seed, 5) });
        for (const history of [tinyHistory(seed, model, values), spoil(seed, executed)]) {
          const { disagreements, ...levels } = compare(model, history);
          expect(disagreements, `seed ${seed}: ${JSON.stringify(history)}`).toEqual([]);
          seen.allowed += levels.allowed;
          seen.denied += levels.denied;
          seen.unknown += levels.unknown;
        }
      }
      expect(seen.allowed).toBeGreaterThan(10 * SEEDS);
      expect(seen.denied).toBeGreaterThan(5 * SEEDS);
      expect(seen.unknown).toBeLessThan(seen.allowed / 2);
    },
  );
});
