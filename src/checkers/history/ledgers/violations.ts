import type { Anomaly } from '../../../core/contracts/checker.js';
import { type Micros, showTime } from '../../../core/kernel/units.js';
import type { Balances } from '../../linearizability-checker/index.js';
import { type AcknowledgedSums, type BalanceBounds, type Bounds, type Transfer, totalOf } from './balance-bounds.js';

/** The balances in the result of an operation. A read returns all accounts, a transfer only its two. */
export interface ReturnedBalances {
  readonly process: number;
  readonly key: string;
  readonly balances: Balances;
  /** The operation, if it is a transfer. Undefined for a read. */
  readonly transfer: Transfer | undefined;
  readonly certain: AcknowledgedSums;
  readonly call: Micros;
  readonly return: Micros;
}

/**
 * The violation that a result shows, if any.
 *
 * @param lastCorrect the ledger's last read with correct balances
 */
export function findViolation(
  ledger: BalanceBounds,
  result: ReturnedBalances,
  lastCorrect: ReturnedBalances | undefined,
): Anomaly | undefined {
  const violation =
    overdraft(result) ??
    (result.transfer ? undefined : wrongTotal(ledger, result, lastCorrect)) ??
    impossibleBalance(ledger, result, lastCorrect);
  if (violation === undefined) return undefined;
  const { kind, title, because, cause } = violation;
  const before = lastCorrect ? [lastCorrect] : [];
  const causes = cause === undefined || cause === result.transfer ? [] : [cause];
  const shown = [...before, ...causes].sort((left, right) => left.call - right.call);
  return {
    kind,
    title,
    story: [
      `${nameOf(result.key)} was opened with ${showBalances(ledger.opening)} (total ${totalOf(ledger.opening)}).`,
      ...shown.map((each) => ('balances' in each ? resultSentence(each) : transferSentence(each))),
      `${resultSentence(result)} This is the violation.`,
      ...because,
    ],
    operations: [...shown, result].map(({ process, call }) => ({ process, invokeUs: call })),
    fromUs: Math.min(result.call, ...shown.map(({ call }) => call)),
    toUs: result.return,
  };
}

interface Violation {
  readonly kind:
    | 'overdraft'
    | 'wrong-accounts'
    | 'torn-read'
    | 'wrong-sum'
    | 'executed-twice'
    | 'lost-transfer'
    | 'wrong-balance';
  readonly title: string;
  /** Sentences that explain why this is wrong. */
  readonly because: readonly string[];
  /** The transfer that went wrong, if a single one explains all balances. */
  readonly cause?: Transfer | undefined;
}

/** Amounts to add to balances, by account. */
type Correction = Readonly<Record<string, number>>;

function overdraft(result: ReturnedBalances): Violation | undefined {
  const [name, balance] = Object.entries(result.balances).find(([, each]) => each < 0) ?? [];
  if (name === undefined) return undefined;
  return {
    kind: 'overdraft',
    title: returned(result, `${name} = ${balance}`),
    because: ['A transfer must be refused if the account has insufficient funds.'],
  };
}

/** Checks that a read returned exactly the accounts that were opened, and that their total is unchanged. */
function wrongTotal(
  ledger: BalanceBounds,
  read: ReturnedBalances,
  lastCorrect: ReturnedBalances | undefined,
): Violation | undefined {
  const { balances } = read;
  const unknown = Object.keys(balances).filter((name) => !Object.hasOwn(ledger.opening, name));
  const missing = Object.keys(ledger.opening).filter((name) => !Object.hasOwn(balances, name));
  if (unknown.length > 0 || missing.length > 0) {
    const what =
      missing.length > 0
        ? `no balance for ${missing.join(', ')}`
        : `a balance for ${unknown.join(', ')}, which was never opened,`;
    return {
      kind: 'wrong-accounts',
      title: returned(read, what),
      because: ['No account is added to a ledger or removed after the ledger is opened.'],
    };
  }
  const paidIn = totalOf(ledger.opening);
  const total = totalOf(balances);
  if (total === paidIn) return undefined;
  const difference = total < paidIn ? `${paidIn - total} too little` : `${total - paidIn} too much`;
  const title = `${returned(read, `a total of ${total}`)}, but it must be ${paidIn}: ${difference}`;
  const half = suspects(ledger, read, lastCorrect).findLast((transfer) => explainsHalf(ledger, read, transfer));
  const rule = 'A transfer changes both accounts at the same moment, so the total never changes.';
  if (half === undefined) return { kind: 'wrong-sum', title, because: [rule] };
  const { process, from, to, amount } = half;
  const what =
    total < paidIn
      ? `An amount of ${amount} was taken from ${from} but not added to ${to}`
      : `An amount of ${amount} was added to ${to} but not taken from ${from}`;
  return {
    kind: 'torn-read',
    title: `${title}, as if only half of process ${process}'s transfer of ${amount} had happened`,
    because: [`${what}. With both halves of the transfer, or neither, all balances would be correct.`, rule],
    cause: half,
  };
}

/**
 * Whether the read looks like it saw only half of this transfer: all balances would be correct with both halves
 * (withdrawal and deposit), or with neither.
 */
function explainsHalf(ledger: BalanceBounds, read: ReturnedBalances, { from, to, amount }: Transfer): boolean {
  const missing = totalOf(ledger.opening) - totalOf(read.balances);
  if (Math.abs(missing) !== amount) return false;
  // Compute the corrections that complete the transfer (`both`) or undo it (`neither`). If money is missing, only the
  // withdrawal is visible. If there is too much, only the deposit is.
  const both = missing > 0 ? { [to]: amount } : { [from]: -amount };
  const neither = missing > 0 ? { [from]: amount } : { [to]: -amount };
  return [both, neither].some((correction) => isPossible(ledger, read, correction));
}

function impossibleBalance(
  ledger: BalanceBounds,
  result: ReturnedBalances,
  lastCorrect: ReturnedBalances | undefined,
): Violation | undefined {
  const name = Object.keys(result.balances).find((each) => !isWithinBounds(ledger, result, each, {}));
  if (name === undefined) return undefined;
  const bounds = boundsOf(ledger, result, name);
  const balance = result.balances[name] as number;
  const isTooLow = balance < bounds.least;
  const limit = isTooLow ? `must have at least ${bounds.least}` : `can have at most ${bounds.most}`;
  const title = `${returned(result, `${name} = ${balance}`)}, but ${name} ${limit}`;
  const because = [`${name} started with ${bounds.first}. ${turnover(bounds, isTooLow)}, so ${name} ${limit}.`];
  const cause = findCause(ledger, result, lastCorrect);
  if (cause === undefined) return { kind: 'wrong-balance', title, because };
  const { transfer, fate } = cause;
  return {
    kind: fate === 'lost' ? 'lost-transfer' : 'executed-twice',
    title: `${title}, as if process ${transfer.process}'s transfer of ${transfer.amount} had been ${fate}`,
    because: [...because, `All balances would be correct if that transfer had been ${fate}.`],
    cause: transfer,
  };
}

function turnover({ sure, possible }: Bounds, isTooLow: boolean): string {
  return isTooLow
    ? `At least ${sure.in} had come in before this operation began, and at most ${possible.out} had gone out before it ended`
    : `At most ${possible.in} had come in before this operation ended, and at least ${sure.out} had gone out before it began`;
}

/**
 * The transfers that may explain a wrong result. For a read, these are all but those that ended before the last correct
 * read began. For the result of a transfer, which shows only two accounts, it is only that transfer.
 */
function suspects(
  ledger: BalanceBounds,
  { transfer }: ReturnedBalances,
  lastCorrect: ReturnedBalances | undefined,
): readonly Transfer[] {
  if (transfer) return [transfer];
  const since = lastCorrect?.call ?? 0;
  return ledger.transfers.filter((each) => each.return === undefined || each.return >= since);
}

/** A transfer that explains all balances if it was carried out twice, or not at all. */
function findCause(
  ledger: BalanceBounds,
  result: ReturnedBalances,
  lastCorrect: ReturnedBalances | undefined,
): { readonly transfer: Transfer; readonly fate: 'carried out twice' | 'lost' } | undefined {
  const candidates = suspects(ledger, result, lastCorrect);
  const twice = candidates.findLast((transfer) => isPossible(ledger, result, effectOf(transfer, -1)));
  if (twice) return { transfer: twice, fate: 'carried out twice' };
  const lost = candidates.findLast(
    (each) => each.return !== undefined && isPossible(ledger, result, effectOf(each, 1)),
  );
  return lost && { transfer: lost, fate: 'lost' };
}

/** The effect of carrying out this transfer `times` times; -1 undoes it. */
function effectOf({ from, to, amount }: Transfer, times: number): Correction {
  return { [from]: -times * amount, [to]: times * amount };
}

/** Whether all balances are possible after this correction. */
function isPossible(ledger: BalanceBounds, result: ReturnedBalances, correction: Correction): boolean {
  return Object.keys(result.balances).every((name) => isWithinBounds(ledger, result, name, correction));
}

function isWithinBounds(
  ledger: BalanceBounds,
  result: ReturnedBalances,
  name: string,
  correction: Correction,
): boolean {
  const { least, most } = boundsOf(ledger, result, name);
  const balance = (result.balances[name] as number) + (correction[name] ?? 0);
  return balance >= least && balance <= most;
}

function boundsOf(ledger: BalanceBounds, { certain, transfer }: ReturnedBalances, name: string): Bounds {
  return ledger.bounds(name, certain, transfer);
}

/** Describes a result, such as "process 2 read alice = 39 in k1 at 12.310 s". */
function returned({ process, key, transfer, return: at }: ReturnedBalances, what: string): string {
  if (transfer === undefined) return `process ${process} read ${what} in ${nameOf(key)} at ${showTime(at)}`;
  const { amount, from, to } = transfer;
  return `process ${process}'s transfer of ${amount} from ${from} to ${to} returned ${what} in ${nameOf(key)} at ${showTime(at)}`;
}

function resultSentence({ process, key, balances, transfer, call, return: at }: ReturnedBalances): string {
  const when = `${showTime(call)} to ${showTime(at)}`;
  const shown = showBalances(balances);
  return transfer
    ? `${when}: process ${process} transferred ${transfer.amount} from ${transfer.from} to ${transfer.to} in ${nameOf(key)}, which returned ${shown}.`
    : `${when}: process ${process} read ${shown} in ${nameOf(key)} (total ${totalOf(balances)}).`;
}

function transferSentence({ process, from, to, amount, call, return: at }: Transfer): string {
  const what = `process ${process} transferred ${amount} from ${from} to ${to}`;
  if (at === undefined) return `from ${showTime(call)}: ${what}, no answer yet.`;
  return `${showTime(call)} to ${showTime(at)}: ${what}, acknowledged.`;
}

/** Formats balances, such as "a1 = 100, a2 = 80". */
function showBalances(balances: Balances): string {
  return Object.entries(balances)
    .map(([name, balance]) => `${name} = ${balance}`)
    .join(', ');
}

function nameOf(key: string): string {
  return key === '' ? 'the ledger' : key;
}
