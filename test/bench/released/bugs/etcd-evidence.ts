import { beganUsOf } from '../../../../src/core/history/events.js';
import { Timeline } from '../../../../src/core/history/timeline.js';
import type { Violation } from '../violations.js';

/** A watcher missed a deletion in the very revision up to which the history was compacted. */
export const LOST_TOMBSTONE =
  /never received the event that \S+ was deleted in revision (\d+)\b.*history before revision \1\b/s;

/** What a server had been doing when it was killed or lost power. One release loses data in each of these situations. */
interface Crash {
  readonly atUs: number;
  readonly situation: 'snapshot' | 'defragmentation' | 'sole voter' | 'paused apply' | undefined;
}

/** Functions between setting the consistent index and writing an entry's changes, or that commit the database. */
const OF_APPLYING = /[aA]ppl(y|ier)|Unmarshal|mvcc[./]|cindex\.|auth\.|wait\.|traceutil\./;

export function crashesIn({ faults, lines }: Violation): Crash[] {
  const timeline = new Timeline();
  for (const event of faults) timeline.observe(event);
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
      ? fault.nodes.map((node) => ({ atUs, situation: situationOf(node, atUs) }))
      : [];
  });
}
