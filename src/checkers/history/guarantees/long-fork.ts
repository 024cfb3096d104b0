import type { Value } from '../../../core/history/events.js';
import { count } from '../../../core/kernel/count.js';
import { unreadableError } from '../../models/event-pairs.js';
import {
  type CheckGuarantee,
  nothingToJudgeResult,
  type Operation,
  resultWithAnomaly,
  showShort,
  tooFewOperationsResult,
} from '../../models/operation.js';
import { initialOf } from '../transactions/initial-value.js';

type Step = readonly [f: string, key: Value, value: Value];

/** For two keys: a transaction that saw only the first one written, and one that saw only the second. */
interface Seen {
  onlyFirst?: Operation;
  onlySecond?: Operation;
}

/**
 * Finds a long fork: one transaction sees the write of x but not that of y, and another sees the write of y but not that
 * of x (jepsen.tests.long-fork). Snapshot isolation forbids this, parallel snapshot isolation allows it. Each key must
 * be written only once.
 */
export const checkLongFork: CheckGuarantee = (operations, { initial = null }) => {
  const isInitial = (key: Value, value: Value) =>
    JSON.stringify(value) === JSON.stringify(initialOf(initial, String(key)));
  const writers = new Map<string, Operation>();
  const written = new Map<string, string>();
  for (const operation of operations) {
    for (const [f, key, value] of stepsOf(operation, operation.asked)) {
      if (f !== 'w') continue;
      const name = JSON.stringify(key);
      if (writers.has(name) || (value !== null && isInitial(key, value))) {
        const summary = `Key ${showShort(key)} is written more than once or with its initial value, but this check needs keys that are written once. Use --model rw-register.`;
        return { verdict: 'unknown', summary, anomalies: [] };
      }
      writers.set(name, operation);
      written.set(name, JSON.stringify(value));
    }
  }
  const pairs = new Map<string, Seen>();
  let [reads, wideReads] = [0, 0];
  for (const operation of operations) {
    if (operation.end !== 'ok') continue;
    const found = stepsOf(operation, operation.answer ?? operation.asked).filter(([f]) => f === 'r');
    if (found.length > 0) reads++;
    const states = new Map<string, boolean>();
    for (const [, key, value] of found) {
      const name = JSON.stringify(key);
      const isWritten = !isInitial(key, value);
      if (isWritten && written.get(name) !== JSON.stringify(value)) {
        const title = `process ${operation.process} read ${showShort(key)} = ${showShort(value)}, which no client wrote`;
        return resultWithAnomaly('impossible-read', title, [operation]);
      }
      states.set(name, isWritten);
    }
    if ([...states.keys()].filter((name) => writers.has(name)).length > 1) wideReads++;
    const fork = forkOf(pairs, operation, states);
    if (fork === undefined) continue;
    const [first, second] = fork.keys;
    const title = `process ${fork.other.process} saw the write of ${first} but not of ${second}, and process ${operation.process} saw the write of ${second} but not of ${first}`;
    const shown = [writers.get(first) as Operation, writers.get(second) as Operation, fork.other, operation];
    return resultWithAnomaly('long-fork', title, shown);
  }
  if (reads === 0) return nothingToJudgeResult('No read succeeded.');
  if (reads < 2 || writers.size < 2) return tooFewOperationsResult('a long fork requires two reads and two writes');
  const summary = `${count(reads, 'read')} agree on the order of ${count(writers.size, 'write')}.`;
  const untested = wideReads < 2 ? 'a long fork requires two reads of two written keys' : undefined;
  return { verdict: 'valid', summary, anomalies: [], untested };
};

/**
 * Records each pair of keys where the transaction saw one key written and the other not. Returns an earlier transaction
 * that saw the opposite, if any.
 */
function forkOf(pairs: Map<string, Seen>, operation: Operation, states: ReadonlyMap<string, boolean>) {
  const there = [...states].filter(([, isWritten]) => isWritten).map(([key]) => key);
  const missing = [...states].filter(([, isWritten]) => !isWritten).map(([key]) => key);
  for (const present of there) {
    for (const absent of missing) {
      const inOrder = present < absent;
      const name = inOrder ? `${present} ${absent}` : `${absent} ${present}`;
      const seen = pairs.get(name) ?? {};
      pairs.set(name, seen);
      const other = inOrder ? seen.onlySecond : seen.onlyFirst;
      if (other) return { other, keys: [absent, present] as const };
      if (inOrder) seen.onlyFirst = operation;
      else seen.onlySecond = operation;
    }
  }
  return undefined;
}

function stepsOf({ call, end }: Operation, value: Value): readonly Step[] {
  if (end === 'fail') return [];
  const steps = Array.isArray(value) ? (value as readonly Value[]) : undefined;
  const known = steps?.every((step) => Array.isArray(step) && (step[0] === 'r' || step[0] === 'w'));
  if (!known)
    throw unreadableError(call, 'long-fork needs transactions of reads [r, key, value] and writes [w, key, value]');
  return (steps as readonly Value[]).map((step) => {
    const [f, key = null, held = null] = step as readonly Value[];
    return [f as string, key, held];
  });
}
