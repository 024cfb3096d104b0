import { getOrAdd } from '../../../../core/kernel/maps.js';
import {
  type EquivalentRequests,
  type GapCandidate,
  type HiddenWrite,
  type HistoryKnowledge,
  type RevisionGap,
  unfilledGapContradiction,
} from './gaps.js';
import { type GapForKey, KeyTimeline } from './key-timeline.js';

/** Maximum number of narrowing rounds. Then the search takes over, even if another round would remove more fillers. */
const ROUNDS = 6;

/** The keys that may change in the gaps. */
export interface NarrowedGaps {
  readonly timelines: ReadonlyMap<string, KeyTimeline>;
  /** For each gap, the openings of the keys that it may change. */
  readonly openings: readonly ReadonlyMap<string, GapForKey>[];
}

/**
 * Removes fillers that contradict the {@link KeyTimeline} of one of their keys, or that another gap needs.
 *
 * @throws Contradiction if a gap has no filler left, or the facts about a key cannot all hold
 */
export function narrowGaps(gaps: readonly RevisionGap[], known: HistoryKnowledge): NarrowedGaps {
  for (let round = 1; ; round++) {
    reserveSoleFillers(gaps, known);
    const narrowed = followKeys(gaps, known);
    if (round === ROUNDS) return narrowed;
    let removed = false;
    for (const gap of gaps) {
      known.pulse();
      const left = possibleFillers(gap, narrowed.openings[gap.index] as ReadonlyMap<string, GapForKey>);
      if (left.length === 0) throw unfilledGapContradiction(gap, known);
      removed ||= left.length < gap.fillers.length;
      gap.fillers = left;
    }
    if (!removed) return narrowed;
  }
}

/** If a request is the only candidate for one gap, removes it from all other gaps. */
function reserveSoleFillers(gaps: readonly RevisionGap[], known: HistoryKnowledge): void {
  const reserved = new Map<EquivalentRequests, RevisionGap>();
  for (const gap of gaps) {
    const { pool } = gap.fillers[0] as GapCandidate;
    const isSole = pool.members.length === 1 && gap.fillers.every((each) => each.pool === pool);
    if (isSole && !reserved.has(pool)) reserved.set(pool, gap);
  }
  for (const gap of gaps) {
    gap.fillers = gap.fillers.filter(({ pool }) => (reserved.get(pool) ?? gap) === gap);
    if (gap.fillers.length === 0) throw unfilledGapContradiction(gap, known);
  }
}

function followKeys(gaps: readonly RevisionGap[], known: HistoryKnowledge): NarrowedGaps {
  const timelines = new Map<string, KeyTimeline>();
  const openings = gaps.map((gap) => {
    known.pulse();
    const byKey = new Map<string, GapForKey>();
    const writers = new Map<GapForKey, number>();
    for (const { writes } of gap.fillers) {
      for (const write of writes) {
        const timeline = getOrAdd(timelines, write.key, () => new KeyTimeline(write.key, known));
        const opening = getOrAdd(byKey, write.key, () => timeline.open(gap));
        if (!opening.writes.some((other) => other && isAlike(other, write))) opening.writes.push(write);
        if (!write.optional) writers.set(opening, (writers.get(opening) ?? 0) + 1);
      }
    }
    for (const opening of byKey.values()) {
      opening.timeline.expect(opening.writes);
      if (writers.get(opening) !== gap.fillers.length) opening.writes.push(undefined);
    }
    return byKey;
  });
  for (const key of known.facts.keys.keys()) (timelines.get(key) ?? new KeyTimeline(key, known)).follow(false);
  return { timelines, openings };
}

function isAlike(left: HiddenWrite, right: HiddenWrite): boolean {
  const { deletes, puts, always, exists, condition } = left;
  if (condition?.revision !== right.condition?.revision || condition?.version !== right.condition?.version)
    return false;
  return deletes === right.deletes && puts === right.puts && always === right.always && exists === right.exists;
}

function possibleFillers(gap: RevisionGap, openings: ReadonlyMap<string, GapForKey>): GapCandidate[] {
  const allows = (opening: GapForKey, write: HiddenWrite | undefined) => {
    for (const state of opening.before.keys()) {
      if (opening.after.has(opening.timeline.next(state, write, opening) ?? -1)) return true;
    }
    return false;
  };
  const needed = [...openings.values()].filter((opening) => !allows(opening, undefined));
  return gap.fillers.filter(({ writes }) => {
    const isAllowed = (write: HiddenWrite) => allows(openings.get(write.key) as GapForKey, write);
    if (!needed.every(({ timeline }) => writes.some(({ key }) => key === timeline.key))) return false;
    // A revoke must delete at least one key, but it need not be able to delete all of them.
    if (writes[0]?.optional) return writes.some((write) => isAllowed({ ...write, exists: true }));
    return writes.every(isAllowed);
  });
}
