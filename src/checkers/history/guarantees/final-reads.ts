import { count } from '../../../core/kernel/count.js';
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
  tooFewOperationsResult,
} from '../../models/operation.js';
import { additionsOf, checkAnySums, initialSum, successfulReads } from './counters.js';
import { checkSetFull } from './set-full.js';
import { SumRanges } from './sum-ranges.js';

/**
 * Checks counters and sets that are eventually consistent: only the final reads must return everything (Maelstrom's
 * `g-counter` and `pn-counter`, jepsen.checker's `set`). Final reads have a name such as `final-read`. If there is none,
 * the last read counts, provided that it began after all updates had ended. Any read that returns an impossible value is
 * a violation.
 */
export const checkFinalReads: CheckGuarantee = (operations, context) => {
  const isRead = operations.some(({ f, end }) => f === 'read' && end === 'ok');
  const isSet = readsLists(operations) || Array.isArray(context.initial) || operations.some(isElement);
  const result = !isRead ? noFinalRead() : isSet ? judgeSet(operations, context) : judgeCounter(operations, context);
  const isUpdated = operations.some(({ f, end }) => f !== 'read' && end === 'ok');
  if (result.verdict === 'valid' && !isUpdated)
    return tooFewOperationsResult('no update was acknowledged, so none can be lost');
  return result.verdict === 'unknown' && !isUpdated ? nothingToJudgeResult(result.summary) : result;
};

export function readsLists(operations: readonly Operation[]): boolean {
  return operations.some(({ f, answer }) => f === 'read' && Array.isArray(answer));
}

const isElement = ({ f }: Operation): boolean => f === 'broadcast';

function judgeSet(operations: readonly Operation[], context: GuaranteeContext): KeyResult {
  const reads = finalReads(operations);
  if (reads.length === 0) return noFinalRead();
  const updates = operations.filter(({ f }) => f !== 'read');
  // Check each final read separately: every one of them must contain all acknowledged elements.
  for (const read of reads) {
    const found = checkSetFull([...updates.filter(({ call }) => call <= returnTimeOf(read)), read], context);
    if (found.verdict === 'invalid') return found;
  }
  const result = allThere(reads);
  if (Array.isArray(context.initial ?? [])) return result;
  return {
    ...result,
    summary: `${result.summary} The initial value had no effect, because the initial value of a set must be a list.`,
  };
}

function judgeCounter(operations: readonly Operation[], context: GuaranteeContext): KeyResult {
  const impossible = checkAnySums(operations, context);
  if (impossible) return impossible;
  const reads = finalReads(successfulReads(operations).concat(operations.filter(({ f }) => f !== 'read')));
  if (reads.length === 0) return noFinalRead();
  const additions = additionsOf(operations);
  for (const read of reads) {
    const sums = new SumRanges(initialSum(context));
    for (const { amount, operation } of additions) {
      if (returnTimeOf(operation) < read.call) sums.add(amount);
    }
    const sure = sums.least;
    for (const { amount, operation } of additions) {
      if (returnTimeOf(operation) >= read.call && operation.call <= returnTimeOf(read)) sums.perhapsAdd(amount);
    }
    if (sums.has(read.answer as number)) continue;
    const title = `process ${read.process} read ${showRead(objectNameOf(context.key, 'counter'), `${read.answer}`)} at the end, but ${sure} had been added and acknowledged`;
    return {
      verdict: 'invalid',
      summary: `${title}.`,
      anomalies: [
        anomaly(
          'wrong-final-read',
          title,
          [read],
          ['Additions with an unknown outcome do not explain the difference.'],
        ),
      ],
    };
  }
  return allThere(reads);
}

function finalReads(operations: readonly Operation[]): Operation[] {
  const reads = operations.filter(({ f, end }) => f === 'read' && end === 'ok');
  const marked = reads.filter(({ final }) => final);
  if (marked.length > 0) return marked;
  let lastUpdate = 0;
  for (const { f, call, return: returned = call } of operations) {
    if (f !== 'read') lastUpdate = Math.max(lastUpdate, returned);
  }
  const last = reads.reduce<Operation | undefined>(
    (latest, read) => (latest && latest.call > read.call ? latest : read),
    undefined,
  );
  return last && last.call > lastUpdate ? [last] : [];
}

function noFinalRead(): KeyResult {
  return {
    verdict: 'unknown',
    summary: 'No read began after all updates had ended, so the final state is unknown.',
    anomalies: [],
  };
}

function allThere(reads: readonly Operation[]): KeyResult {
  return {
    verdict: 'valid',
    summary: `${count(reads.length, 'final read')} returned everything that was acknowledged.`,
    anomalies: [],
  };
}
