import { count } from '../../../core/kernel/count.js';
import { AssayError } from '../../../core/kernel/errors.js';
import type { Balances } from '../../linearizability-checker/index.js';
import { balancesOf } from '../../models/bank-operations.js';
import { unreadableError } from '../../models/event-pairs.js';
import {
  areAlike,
  type CheckGuarantee,
  nothingToJudgeResult,
  type Operation,
  objectNameOf,
  resultWithAnomaly,
  showShort,
} from '../../models/operation.js';
import { totalOf } from '../ledgers/balance-bounds.js';

/**
 * Checks that transfers neither create nor lose money: every read returns the same accounts, the same total and no
 * balance below zero (jepsen.tests.bank). Reads may be stale. If the initial balances are unknown, the first read gives
 * the total.
 */
export const checkBankTotals: CheckGuarantee = (operations, { key, initial, assumed }) => {
  const reads = operations.filter(({ f, end, answer }) => f === 'read' && end === 'ok' && answer !== null);
  const bank = objectNameOf(key, 'bank');
  let before: { readonly balances: Balances; readonly read?: Operation } | undefined = opening(operations, initial);
  let overdrawn: Operation | undefined;
  for (const read of reads) {
    const balances = balancesOf(read.answer);
    if (balances === undefined) {
      if (!hasGap(read)) throw unreadableError(read.call, 'a read of a bank must return a balance for each account');
      return resultWithAnomaly(
        'missing-balance',
        `process ${read.process} read ${bank} with an account that has no balance`,
        [read],
      );
    }
    if (before !== undefined) {
      const shown = before.read ? [before.read, read] : [read];
      const [held, holds] = [totalOf(before.balances), totalOf(balances)];
      if (Math.abs(held - holds) > 1e-6) {
        return resultWithAnomaly(
          'wrong-total',
          `process ${read.process} read ${bank} with a total of ${holds}, but the total had been ${held}`,
          shown,
        );
      }
      const accounts = Object.keys({ ...before.balances, ...balances });
      const stranger = accounts.find(
        (name) => !Object.hasOwn(before?.balances ?? {}, name) || !Object.hasOwn(balances, name),
      );
      if (stranger !== undefined) {
        return resultWithAnomaly(
          'wrong-accounts',
          `process ${read.process} read ${bank} with different accounts: ${stranger} is not in every read`,
          shown,
        );
      }
    }
    before ??= { balances, read };
    if (Object.values(balances).some((balance) => balance < 0)) overdrawn ??= read;
  }
  if (reads.length === 0) return nothingToJudgeResult('No read of the balances succeeded.');
  const same = `${count(reads.length, 'read')} returned the same total, ${totalOf((before as { balances: Balances }).balances)}`;
  const isStill = areAlike(before?.read ? reads : [...reads, { answer: before?.balances ?? null }]);
  const untested = isStill ? 'no read saw a balance change' : undefined;
  if (overdrawn === undefined)
    return { verdict: 'valid', summary: `${same}, and no balance below zero.`, anomalies: [], untested };
  const title = `process ${overdrawn.process} read ${bank} with an account below zero: ${showShort(overdrawn.answer)}`;
  if (!assumed) return resultWithAnomaly('overdraft', title, [overdrawn]);
  const wayOut =
    'The history does not say whether negative balances are allowed. To forbid them, pass --model bank-totals';
  return { verdict: 'unknown', summary: `${same}, but ${title}. ${wayOut}.`, anomalies: [] };
};

/** The initial balances, if they are known. */
function opening(operations: readonly Operation[], initial: unknown): { readonly balances: Balances } | undefined {
  const given = initial ?? operations.find(({ f }) => f === 'open')?.asked;
  if (given === undefined) return undefined;
  const balances = balancesOf(given as Operation['asked']);
  if (balances) return { balances };
  throw new AssayError(
    'bad-argument',
    `the initial value cannot be ${JSON.stringify(given)}`,
    'The initial value must be a balance for each account: {"a1":100,"a2":100}.',
  );
}

function hasGap({ answer }: Operation): boolean {
  return typeof answer === 'object' && answer !== null && Object.values(answer).includes(null);
}
