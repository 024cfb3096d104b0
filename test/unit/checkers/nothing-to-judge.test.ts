import { expect, it } from 'vitest';
import { checkEvents } from '../../../src/checkers/common/check-events.js';
import { leasedLocks } from '../../../src/checkers/history/coordination/locks.js';
import { guarantee } from '../../../src/checkers/history/guarantees/checker.js';
import { lostElements } from '../../../src/checkers/history/guarantees/lost-elements.js';
import { survivingWrites } from '../../../src/checkers/history/guarantees/surviving-writes.js';
import { uniqueIds } from '../../../src/checkers/history/guarantees/unique-ids.js';
import { linearizability } from '../../../src/checkers/history/linearizability/checker.js';
import type { Checker } from '../../../src/core/contracts/checker.js';
import type { RunEvent, Value } from '../../../src/core/history/events.js';
import { done } from './events.js';

type Step = readonly [f: string, value: Value, key?: string];

const lease = (token: number) => ({ lease: `${token}`, token, ttlMs: 1 });
const BOTH = [
  ['r', 'x', 1],
  ['r', 'y', 1],
];

/** For each checker: operations that could not break its rule whatever they returned, and one more with which they could. */
const CASES: Readonly<Record<string, readonly [create: () => Checker, tooFew: readonly Step[], more: Step]>> = {
  linearizability: [() => linearizability({ model: 'cas-register' }), [['write', 1]], ['read', 1]],
  monotonic: [() => guarantee('monotonic'), [['read', 1]], ['read', 2]],
  'long-fork': [
    () => guarantee('long-fork'),
    [
      ['txn', [['w', 'x', 1]]],
      ['txn', [['w', 'y', 1]]],
      ['txn', BOTH],
    ],
    ['txn', BOTH],
  ],
  'final-reads': [() => guarantee('final-reads'), [['final-read', 0]], ['add', 0]],
  'unique-ids': [uniqueIds, [['generate', 1]], ['generate', 2]],
  locks: [
    leasedLocks,
    [
      ['acquire', lease(1), 'a'],
      ['acquire', lease(2), 'b'],
    ],
    ['acquire', lease(3), 'a'],
  ],
};

it.for(Object.entries(CASES))(
  '$0 gets a tick only if its rule could have been broken',
  async ([, [create, tooFew, more]]) => {
    const judge = async (steps: readonly Step[]) => {
      const events = steps.flatMap(([f, value, key = 'k'], at) => done(at * 100, at * 100 + 10, 1, f, { key, value }));
      const [result] = await checkEvents([events], [create()], 1000);
      return result?.caveat ?? result?.verdict;
    };
    expect(await judge(tooFew)).toBe('not-judged');
    expect(await judge([...tooFew, more])).toBe('valid');
  },
);

const reasonOf = async (checker: Checker, events: readonly RunEvent[]) => {
  const [result] = await checkEvents([events], [checker], 1000);
  return [result?.verdict, result?.reason];
};

it('a history without an acknowledged operation is thin evidence', async () => {
  const register = linearizability({ model: 'cas-register' });
  for (const checker of [register, guarantee('monotonic'), uniqueIds(), lostElements(), survivingWrites()]) {
    expect(await reasonOf(checker, []), checker.name).toEqual(['unknown', 'thin-evidence']);
  }
});

it('acknowledged updates that were never read may hide a bug', async () => {
  const update = (f: string) => done(0, 10, 1, f, { key: 'k', value: 1 });
  expect(await reasonOf(lostElements(), update('add'))).toEqual(['unknown', undefined]);
  expect(await reasonOf(survivingWrites(), update('write'))).toEqual(['unknown', undefined]);
});
