import { firstIndexWhere } from '../../../core/kernel/binary-search.js';
import { count } from '../../../core/kernel/count.js';
import { AssayError } from '../../../core/kernel/errors.js';
import { unreadableError } from '../../models/event-pairs.js';
import { showRead } from '../../models/formatting.js';
import {
  anomaly,
  type CheckGuarantee,
  type GuaranteeContext,
  type KeyResult,
  nothingToJudgeResult,
  type Operation,
  objectNameOf,
  returnTimeOf,
  showShort,
} from '../../models/operation.js';
import { SUM_TOLERANCE } from './sum-ranges.js';

export interface Addition {
  /** Negative for a decrement. */
  readonly amount: number;
  readonly operation: Operation;
}

/**
 * Checks that each read returns at least the sum of the additions that had completed when it began, and at most the sum
 * of those that had begun when it ended (jepsen.checker, `counter`, which has no decrements). Two reads may disagree on
 * the order of the additions.
 */
export const checkBoundedCounter: CheckGuarantee = (operations, context) => {
  const additions = additionsOf(operations);
  const initial = initialSum(context);
  const reads = successfulReads(operations);
  const window = windowsOf(additions);
  for (const read of reads) {
    const { least, most } = window(read);
    const sum = read.answer as number;
    if (sum >= initial + least - SUM_TOLERANCE && sum <= initial + most + SUM_TOLERANCE) continue;
    const range =
      least === most ? `it was ${initial + least}` : `it was between ${initial + least} and ${initial + most}`;
    const title = `process ${read.process} read ${showRead(objectNameOf(context.key, 'counter'), sum)}, but ${range} at that time`;
    return outOfBounds(title, read);
  }
  if (reads.length === 0) return nothingToJudgeResult('No read of a counter succeeded.');
  const lastUs = (reads.at(-1) as Operation).call;
  const isDue = additions.some(({ operation }) => returnTimeOf(operation) < lastUs);
  return {
    verdict: 'valid',
    untested: isDue ? undefined : 'no read followed an acknowledged addition',
    summary: `${count(reads.length, 'read')} returned possible sums of ${count(additions.length, 'addition')}.`,
    anomalies: [],
  };
};

/**
 * Finds a read whose result is out of range even if any subset of the additions begun by then may have taken effect.
 */
export function checkAnySums(operations: readonly Operation[], context: GuaranteeContext): KeyResult | undefined {
  const initial = initialSum(context);
  const possible = windowsOf(additionsOf(operations));
  for (const read of successfulReads(operations)) {
    const { all } = possible(read);
    const sum = (read.answer as number) - initial;
    if (sum >= all.least - SUM_TOLERANCE && sum <= all.most + SUM_TOLERANCE) continue;
    const title = `process ${read.process} read ${showRead(objectNameOf(context.key, 'counter'), `${read.answer}`)}, which is not a possible sum of the additions up to then`;
    return outOfBounds(title, read);
  }
  return undefined;
}

export function additionsOf(operations: readonly Operation[]): Addition[] {
  return operations.flatMap((operation) => {
    const { f, asked, call, end } = operation;
    if (f === 'read' || end === 'fail') return [];
    const value = asked ?? 1;
    if (typeof value !== 'number') throw unreadableError(call, 'an addition to a counter needs a number');
    return [{ amount: f === 'dec' || f === 'decrement' ? -value : value, operation }];
  });
}

/**
 * The successful reads. A read that returned null counts as 0.
 *
 * @throws AssayError `bad-file` if a read returned anything other than a number
 */
export function successfulReads(operations: readonly Operation[]): Operation[] {
  return operations
    .filter(({ f, end }) => f === 'read' && end === 'ok')
    .map((read) => {
      if (typeof read.answer === 'number') return read;
      if (read.answer === null) return { ...read, answer: 0 };
      throw unreadableError(read.call, `a read of a counter must return a number, not ${showShort(read.answer)}`);
    });
}

/** @throws AssayError `bad-argument` if the counter's initial value is not a number */
export function initialSum({ initial = 0 }: GuaranteeContext): number {
  if (initial === null) return 0;
  if (typeof initial === 'number') return initial;
  throw new AssayError(
    'bad-argument',
    `the initial value cannot be ${JSON.stringify(initial)}`,
    'The initial value must be a number.',
  );
}

/**
 * Returns a function that gives the smallest and the largest value that a read can return. Its field `all` has wider
 * bounds, which allow any addition to be missing, even a completed one.
 */
function windowsOf(additions: readonly Addition[]) {
  const called = [...additions].sort((left, right) => left.operation.call - right.operation.call);
  const returned = [...additions].sort((left, right) => returnTimeOf(left.operation) - returnTimeOf(right.operation));
  const calledUp = sums(called.map(({ amount }) => Math.max(0, amount)));
  const calledDown = sums(called.map(({ amount }) => Math.min(0, amount)));
  const returnedUp = sums(returned.map(({ amount }) => Math.max(0, amount)));
  const returnedDown = sums(returned.map(({ amount }) => Math.min(0, amount)));
  return (read: Operation) => {
    // Find the additions that had begun when the read ended, and those that had ended before it began. An addition that
    // ends exactly when the read begins counts as concurrent.
    const begun = firstIndexWhere(called, ({ operation }) => operation.call > returnTimeOf(read));
    const done = firstIndexWhere(returned, ({ operation }) => returnTimeOf(operation) >= read.call);
    const all = { least: calledDown[begun] as number, most: calledUp[begun] as number };
    return {
      least: (returnedUp[done] as number) + all.least,
      most: (returnedDown[done] as number) + all.most,
      all,
    };
  };
}

/** Prefix sums, starting with 0. */
function sums(numbers: readonly number[]): number[] {
  const result = [0];
  for (const [index, number] of numbers.entries()) result.push((result[index] as number) + number);
  return result;
}

function outOfBounds(title: string, read: Operation): KeyResult {
  const anomalies = [{ ...anomaly('impossible-sum', title, [read]), isSafety: true }];
  return { verdict: 'invalid', summary: `${title}.`, anomalies };
}
