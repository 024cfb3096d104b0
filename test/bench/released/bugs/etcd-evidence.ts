import { beganUsOf } from '../../../../src/core/history/events.js';
import { timelineOf, type Violation } from '../violations.js';
import { agreedUs, hasDamagedDisk, isWrongData, suspectsOf } from './symptoms.js';

/** A watcher missed a deletion in the very revision up to which the history was compacted. */
export const LOST_TOMBSTONE =
  /never received the event that \S+ was deleted in revision (\d+)\b.*history before revision \1\b/s;

/** What a server had been doing when it was killed or lost power. One release loses data in each of these situations. */
interface Crash {
  readonly node: string;
  readonly atUs: number;
  readonly situation: 'snapshot' | 'defragmentation' | 'sole voter' | 'paused apply' | undefined;
}

/** Functions between setting the consistent index and writing an entry's changes, or that commit the database. */
const OF_APPLYING = /[aA]ppl(y|ier)|Unmarshal|mvcc[./]|cindex\.|auth\.|wait\.|traceutil\./;

export function crashesIn(violation: Violation): Crash[] {
  const { lines } = violation;
  const timeline = timelineOf(violation);
  const situationOf = (node: string, atUs: number): Crash['situation'] => {
    const last = (words: string) =>
      lines.findLast((line) => line.node === node && line.timeUs <= atUs && line.text.includes(words));
    const isRecent = (words: string, us: number): boolean =>
      (last(words)?.timeUs ?? Number.NEGATIVE_INFINITY) >= atUs - us;
    if (isRecent('"applying snapshot"', 5e6)) return 'snapshot';
    if (isRecent('"starting defragment"', 2e6)) return 'defragmentation';
    if (/voters=\(\d+\)/.test(last('switched to configuration')?.text ?? '')) return 'sole voter';
    const pauses = timeline.faults({ node, kind: 'pause', fromUs: atUs - 2e6, toUs: atUs });
    return pauses.some(({ inject }) => OF_APPLYING.test(inject.at?.function ?? '')) ? 'paused apply' : undefined;
  };
  return timeline.spans.flatMap(({ fault, inject }) => {
    const atUs = beganUsOf(inject);
    return fault.kind === 'kill' || fault.kind === 'power'
      ? fault.nodes.map((node) => ({ node, atUs, situation: situationOf(node, atUs) }))
      : [];
  });
}

/** The situation of the crash that has most likely left a node with this wrong data. Undefined if there is none. */
export function harmfulSituationOf(violation: Violation): Crash['situation'] {
  if (!isWrongData(violation) || hasDamagedDisk(violation)) return undefined;
  const suspects = suspectsOf(violation);
  const own = crashesIn(violation).filter(({ node, atUs }) => suspects.includes(node) && atUs >= agreedUs(violation));
  // Every release loses data if a power failure undoes the rename of an installed snapshot.
  if (violation.staleFiles.length > 0 && own.some(({ situation }) => situation === 'snapshot')) return 'snapshot';
  return own.findLast(({ situation }) => situation)?.situation;
}
