import type { Scalar } from '../../../linearizability-checker/index.js';
import { type RecordedOperation, valueAfter, writtenValue } from './recorded.js';

/**
 * The threshold between replication lag and a failover. A lagging replica's first stale read comes within this time of
 * the write, whereas a failover or a restart takes longer.
 */
const FAILOVER_US = 100_000;

/** Reads that one node answers within this time say no more about a write than the first of them. */
const MOMENT_US = 1_000_000;

/**
 * Distinguishes a lost write from a stale read. In both cases a read returns an older value. After a stale read, the
 * newer value is still there. A write is lost if no later operation finds it, and the cluster continues from the older
 * value. If the next update overwrites the key whatever it holds, the history cannot tell, and the read counts as stale.
 *
 * @param all the operations of the key
 * @param newer an operation that proves that the key held a newer value before `read` began: the write or a read of
 *   that value
 * @returns the acknowledged write of that value, if it is lost. It is not `isCertain` if one stale replica would explain
 *   the rest of the history too. `hidden` if the node that answered the read overwrote the key long after the write,
 *   if a concurrent write may have replaced the value, or if the history ends before a lagging replica could catch up.
 */
export function lostWrite(
  all: readonly RecordedOperation[],
  initial: Scalar,
  newer: RecordedOperation,
  read: RecordedOperation,
): { readonly write: RecordedOperation; readonly isCertain: boolean } | 'hidden' | undefined {
  const updates = all.filter((each) => each.input.f !== 'read' && each.output !== false);
  const writerOf = (value: Scalar, beforeUs: number) =>
    updates.findLast((each) => writtenValue(each) === value && each.call <= beforeUs);
  const write = newer.input.f === 'read' ? writerOf(valueAfter(newer), newer.return ?? newer.call) : newer;
  if (write?.return === undefined || write.return >= read.call) return undefined;
  const older = valueAfter(read);
  const olderUs = writerOf(older, read.call)?.return ?? Number.NEGATIVE_INFINITY;
  const missed = updates.filter(
    (each) => each === write || (each.call > olderUs && (each.return ?? Infinity) < read.call),
  );
  const later = all.filter((each) => each !== read && each.return !== undefined && each.call > read.call);
  const newest = new Set(missed.map(writtenValue));
  // The write is not lost if a later operation finds its value. Ignore a find if the value had been written again
  // meanwhile, because it then does not prove that the first write survived.
  const foundAgain = later.filter((each) => newest.has(foundBy(each)));
  if (foundAgain.some((each) => (writerOf(foundBy(each) as Scalar, each.return as number)?.call ?? 0) < read.call)) {
    return undefined;
  }

  const nextUpdate = later.find((each) => each.input.f !== 'read' && each.output !== false);
  const isBuiltOn = nextUpdate !== undefined && foundBy(nextUpdate) === older;
  const firstMissedUs = missed.reduce((first, each) => Math.min(first, each.return as number), Infinity);

  const last = all.reduce((latest, each) => (isAnsweredRead(each) && each.call > latest.call ? each : latest), read);
  const lastWriter = writerOf(valueAfter(last), last.return ?? last.call);
  const endsOlder = lastWriter ? (lastWriter.return ?? Infinity) < write.call : valueAfter(last) === initial;
  // If `read` is the last read, it may be merely stale. Assume so if some operation saw the write, or if another node
  // answered the read soon after the write.
  const wasSeen =
    all.some((each) => each.call > write.call && foundBy(each) === writtenValue(write)) || newer !== write;
  const mayLag = read.node !== write.node && read.call - firstMissedUs < FAILOVER_US;
  const isTakenOver =
    read.node !== undefined && nextUpdate?.node === read.node && read.call - firstMissedUs >= FAILOVER_US;
  if (!isBuiltOn && !(endsOlder && (last !== read || !(wasSeen || mayLag)))) return isTakenOver ? 'hidden' : undefined;
  // Writes of 1 and 2 overlap, and reads return 1 and then 2. If 2 was written last, only the first read is wrong.
  // But a compare-and-set that found the older value cannot have come before the write of that value.
  const mayBeReplaced = foundBy(write) !== older && (originOf(updates, older, read)?.return ?? -Infinity) >= write.call;
  if (mayBeReplaced && (newer !== write || olderUs >= write.call)) return 'hidden';
  const holders = [...missed, ...all.filter((each) => each.call > olderUs && newest.has(foundBy(each)))];
  const isLag = (wasSeen && read.node !== write.node) || wasJustHeldElsewhere(holders, read);
  if (!isBuiltOn && isLag && endsAtOnce(all, read)) return 'hidden';
  const isOneReplica = read.node !== write.node && later.every(({ node }) => node === read.node);
  return { write, isCertain: isBuiltOn || (last !== read && !isOneReplica) };
}

/** Whether another node had the newer value so shortly before `read` that no failover fits between them. */
export function wasJustHeldElsewhere(holders: readonly RecordedOperation[], read: RecordedOperation): boolean {
  return holders.some(
    ({ node, return: endUs }) => node !== read.node && endUs !== undefined && read.call - endUs < FAILOVER_US,
  );
}

/** Whether all that follows `read` is a moment of reads at its own node, as in a run that ends at its violation. */
export function endsAtOnce(all: readonly RecordedOperation[], read: RecordedOperation): boolean {
  return all
    .filter((each) => each.return !== undefined && each.call > read.call)
    .every(({ input, node, call }) => input.f === 'read' && node === read.node && call - read.call < MOMENT_US);
}

/** The plain write from which compare-and-sets have led to the value that `read` returned. */
function originOf(
  updates: readonly RecordedOperation[],
  value: Scalar,
  read: RecordedOperation,
): RecordedOperation | undefined {
  let wanted = value;
  for (const update of updates.toReversed()) {
    if (update.call > read.call || writtenValue(update) !== wanted) continue;
    if (update.input.f !== 'cas') return update;
    wanted = update.input.expected;
  }
  return undefined;
}

/** Whether the list was read again after `read`, and none of those reads contains the element. */
export function isMissingFromLaterReads(
  all: readonly RecordedOperation[],
  element: Scalar,
  read: RecordedOperation,
): boolean {
  const later = all.filter((each) => isAnsweredRead(each) && each.call > read.call);
  return later.length > 0 && later.every(({ output }) => !(Array.isArray(output) && output.includes(element)));
}

const isAnsweredRead = (operation: RecordedOperation) => operation.input.f === 'read' && operation.return !== undefined;

/** The value that a read returned, or that a successful compare-and-set replaced. */
function foundBy(operation: RecordedOperation): Scalar | undefined {
  const { input, output } = operation;
  if (input.f === 'cas') return output === true ? input.expected : undefined;
  return isAnsweredRead(operation) ? valueAfter(operation) : undefined;
}
