import type { Anomaly } from '../../../core/contracts/checker.js';
import type { Value } from '../../../core/history/events.js';
import { canonicalJson } from '../../../core/kernel/canonical-json.js';
import { count } from '../../../core/kernel/count.js';
import { elementsIn } from '../../models/event-pairs.js';
import {
  anomaly,
  type CheckGuarantee,
  nothingToJudgeResult,
  type Operation,
  objectNameOf,
  returnTimeOf,
  showShort,
} from '../../models/operation.js';

interface Element {
  readonly value: Value;
  readonly add: Operation;
  /** Of the reads that returned the element, the one that ended last. */
  seen?: Operation;
  /** Of the reads that returned the element, the one that ended first. */
  firstSeen?: Operation;
}

/**
 * Checks that a set loses no element. Reads may be stale, but the last ones must contain every element that was
 * acknowledged or read before (jepsen.checker, `set-full` without `:linearizable?`). No read may return an element
 * before a client began to add it.
 */
export const checkSetFull: CheckGuarantee = (operations, { key, everyFinalRead }) => {
  const elements = new Map<string, Element>();
  const reads = operations.filter(({ f, end }) => f === 'read' && end === 'ok');
  for (const add of operations) {
    if (add.f === 'read') continue;
    const text = canonicalJson(add.asked);
    const known = elements.get(text);
    // If a value was added twice, prefer the add that was acknowledged, which may be the second.
    if (!known || (known.add.end !== 'ok' && add.end === 'ok')) elements.set(text, { value: add.asked, add });
  }
  const set = objectNameOf(key, 'set');
  const anomalies: Anomaly[] = [];
  const began = firstCalls(operations);
  for (const read of reads) {
    for (const value of elementsIn(read.answer, read.f, read.call, 'set')) {
      const text = canonicalJson(value);
      const element = elements.get(text);
      if (element === undefined || (began.get(text) as number) > returnTimeOf(read)) {
        const when = element ? 'before any client began to add it' : 'which no client added';
        const title = `process ${read.process} read ${set} with ${showShort(value)}, ${when}`;
        const shown = element ? [element.add, read] : [read];
        anomalies[0] ??= { ...anomaly('impossible-element', title, shown), isSafety: true };
        continue;
      }
      if (element.seen === undefined || returnTimeOf(element.seen) < returnTimeOf(read)) element.seen = read;
      if (element.firstSeen === undefined || returnTimeOf(read) < returnTimeOf(element.firstSeen))
        element.firstSeen = read;
    }
  }
  const known = [...elements.values()].filter(({ add, seen }) => seen !== undefined || add.end === 'ok');
  const marked = reads.filter(({ final }) => final);
  // If no read is marked as final, as in Jepsen's history.txt, use the last read. Jepsen itself judges only that one.
  const finalReads = !everyFinalRead ? [] : marked.length > 0 ? marked : reads.slice(-1);
  const loss = finalReads.length > 0 ? lossInFinalReads(known, finalReads) : lossInLastRead(known, reads.at(-1));
  if (loss) {
    const { read, lost, earlierRead } = loss;
    const worst = lost[0] as Element;
    const others = lost.length > 1 ? ` and ${count(lost.length - 1, 'more element')}` : '';
    const title = `${set} lost ${showShort(worst.value)}${others}: the ${everyFinalRead && read.final ? 'final' : 'last'} read, by process ${read.process}, does not return it`;
    const shown = [worst.add, ...(earlierRead ? [earlierRead] : []), read];
    anomalies.push(anomaly('lost-element', title, shown));
  }
  if (anomalies[0]) return { verdict: 'invalid', summary: `${anomalies[0].title}.`, anomalies };
  if (known.length === 0) return nothingToJudgeResult('No read returned any element, and no add was acknowledged.');
  const found = known.filter(({ seen }) => seen !== undefined).length;
  const lastUs = reads.at(-1)?.call ?? Number.NEGATIVE_INFINITY;
  const isDue = known.some(
    ({ add, firstSeen = add }) => Math.min(returnTimeOf(add), returnTimeOf(firstSeen)) <= lastUs,
  );
  return {
    verdict: found > 0 ? 'valid' : 'unknown',
    untested: isDue ? undefined : 'no read followed an acknowledged element',
    summary:
      found > 0
        ? `No element was lost: ${count(reads.length, 'read')} returned ${count(found, 'element')}.`
        : 'No read returned any element, so the history does not show whether an element was lost.',
    anomalies: [],
  };
};

/** A read that lacks the elements `lost`. `earlierRead` is an earlier read that returned the first lost element. */
interface Loss {
  readonly read: Operation;
  readonly lost: readonly Element[];
  readonly earlierRead: Operation | undefined;
}

/** Finds the elements that the last read lost: those that were last seen or acknowledged before that read began. */
function lossInLastRead(known: readonly Element[], read: Operation | undefined): Loss | undefined {
  const lost = read ? known.filter(({ add, seen }) => returnTimeOf(seen ?? add) < read.call) : [];
  return read && lost[0] && { read, lost, earlierRead: lost[0].seen };
}

/** Finds the elements that a final read lacks, although they were acknowledged or read before the final reads began. */
function lossInFinalReads(known: readonly Element[], reads: readonly Operation[]): Loss | undefined {
  const isEarlier = (operation?: Operation) =>
    operation?.end === 'ok' && returnTimeOf(operation) <= (reads[0] as Operation).call;
  const due = known.filter(({ add, firstSeen }) => isEarlier(add) || isEarlier(firstSeen));
  for (const read of reads) {
    const returned = new Set(elementsIn(read.answer, read.f, read.call, 'set').map((value) => canonicalJson(value)));
    const lost = due.filter(({ value }) => !returned.has(canonicalJson(value)));
    if (lost[0]) return { read, lost, earlierRead: isEarlier(lost[0].firstSeen) ? lost[0].firstSeen : undefined };
  }
  return undefined;
}

/** For each value, the time at which a client first began to add it. */
function firstCalls(operations: readonly Operation[]): Map<string, number> {
  const calls = new Map<string, number>();
  for (const { f, asked, call } of operations) {
    const text = canonicalJson(asked);
    if (f !== 'read' && !calls.has(text)) calls.set(text, call);
  }
  return calls;
}
