import { expect, it } from 'vitest';
import { checkEvents } from '../../../../src/checkers/common/check-events.js';
import { registrations } from '../../../../src/checkers/history/coordination/registrations.js';
import { guarantee } from '../../../../src/checkers/history/guarantees/checker.js';
import { ledgers } from '../../../../src/checkers/history/ledgers/checker.js';
import { linearizability } from '../../../../src/checkers/history/linearizability/checker.js';
import { transactions } from '../../../../src/checkers/history/transactions/checker.js';
import type { Checker } from '../../../../src/core/contracts/checker.js';
import type { RunEvent, Value } from '../../../../src/core/history/events.js';
import { fail, info, invoke, ok } from '../../checkers/events.js';
import { rowsOf } from './rows.js';

/** Makes the events of an operation from its start, in milliseconds. Each takes 10 ms. */
type Step = (atMs: number) => RunEvent[];

const step =
  (f: string, value: Value, answer: Value = value, process = 1): Step =>
  (atMs) => [invoke(atMs, process, f, { key: 'k', value }), ok(atMs + 10, process, f, { key: 'k', value: answer })];
const read = (answer: Value, process = 1): Step => step('read', null, answer, process);
const failed =
  (f: string, value: Value, error: string): Step =>
  (atMs) => [invoke(atMs, 1, f, { key: 'k', value }), fail(atMs + 10, 1, f, { key: 'k', error })];
const unknown =
  (f: string, value: Value): Step =>
  (atMs) => [invoke(atMs, 9, f, { key: 'k', value }), info(atMs + 10, 9, f, { key: 'k' })];
const together =
  (...steps: Step[]): Step =>
  (atMs) =>
    steps.flatMap((each) => each(atMs)).sort((one, other) => one.timeUs - other.timeUs);
const txn = (...steps: Value[][]): Step =>
  step(
    'txn',
    steps.map(([f = null, key = null, value = null]) => [f, key, f === 'r' ? null : value]),
    steps,
  );

const register = () => linearizability({ model: 'cas-register' });
const [OPENED, MOVED] = [
  { a: 5, b: 5 },
  { a: 4, b: 6 },
];
const transfer = step('transfer', { from: 'a', to: 'b', amount: 1 }, null);
const [readX, readY] = [
  ['r', 'x', 1],
  ['r', 'y', 1],
];

// biome-ignore format: a case has its name and checker, a history that could not have failed, and what would test it
const CASES: readonly (readonly [string, () => Checker, useless: Step[], more: Step[]])[] = [
  ['an ignored read and an unknown write', register, [failed('read', null, 'nil-read'), unknown('write', 1)], [read(1)]],
  ['an ignored read of a write', register, [step('write', 1), failed('read', null, 'nil-read')], [read(1)]],
  ['an unexplained failure', register, [step('write', 1), failed('cas', [2, 3], 'failed')], [read(1)]],
  ['a mismatch alone', register, [failed('cas', [2, 3], 'cas-mismatch')], [step('write', 1), read(1)]],
  ['writes that answer OK', register, [step('write', 1, 'OK'), step('delete', null)], [read(null)]],
  ['increments alone', () => linearizability({ model: 'counter' }), [step('increment', 1, 7)], [read(1)]],
  ['one transaction', () => transactions({ model: 'rw-register' }), [txn(['w', 'x', 1], readX)], [txn(readX)]],
  ['a ledger without a transfer', ledgers, [step('open', OPENED), read(OPENED)], [transfer, read(MOVED)]],
  ['a counter that is read too early', () => guarantee('bounded-counter'), [read(0), step('add', 1)], [read(1)]],
  ['a set that is read too early', () => guarantee('set-full'), [together(step('add', 1), read([1], 2))], [read([1])]],
  ['a bank that never changes', () => guarantee('bank-totals'), [read(OPENED), read(OPENED)], [transfer, read(MOVED)]],
  ['a number that never grows', () => guarantee('monotonic'), [read(1), read(1)], [read(2)]],
  ['one read of each client', () => guarantee('monotonic'), [read(1), read(2, 2)], [read(2)]],
  [
    'reads of single keys',
    () => guarantee('long-fork'),
    [txn(['w', 'x', 1]), txn(['w', 'y', 1]), txn(readX), txn(readY)],
    [txn(readX, readY), txn(readX, readY)],
  ],
  [
    'a lookup before the registration',
    registrations,
    [step('discover', null, []), step('register', { instance: 'a', ttlMs: 9000 }, { lease: 'l', ttlMs: 9000 })],
    [step('discover', null, ['a'])],
  ],
];

async function rowAfter(checker: Checker, steps: readonly Step[]): Promise<string | undefined> {
  const events = steps.flatMap((each, at) => each(100 * at));
  const checks = await checkEvents([events], [checker], 10_000);
  expect(checks).toMatchObject([{ verdict: 'valid' }]);
  return Object.values(rowsOf({ checks }))[0];
}

it.each(CASES)('a valid history with %s earns no tick', async (_, create, useless, more) => {
  expect(await rowAfter(create(), useless)).toMatch(/^unchecked: not checked: /);
  expect(await rowAfter(create(), [...useless, ...more])).toMatch(/^holds: /);
});

it('a ledger that was never opened earns no tick', async () => {
  const row = await rowAfter(ledgers(), [transfer, read(MOVED)]);
  expect(row).toBe('unchecked: not checked: the opening balances are unknown');
});
