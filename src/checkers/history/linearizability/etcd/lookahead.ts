import { firstIndexWhere } from '../../../../core/kernel/binary-search.js';
import type { EtcdState } from '../../../models/etcd-store.js';
import type { EquivalentRequests, GapCandidate, HiddenWrite, HistoryKnowledge, RevisionGap } from './gaps.js';
import type { GapForKey, KeyTimeline, WriteCountRange } from './key-timeline.js';
import type { NarrowedGaps } from './narrow-gaps.js';

/** How many gaps to look ahead when checking that the keys allow enough writes to fill them. */
const HORIZON = 100;
/**
 * If the slack (see `spareWrites`) is at most this, the score strongly prefers fillers that keep later writes possible.
 */
const TIGHT = 4;

export interface FillerChoices {
  /** The fillers that may work, the most promising last. */
  readonly fillers: GapCandidate[];
  /** The keys whose states exclude the other fillers. */
  readonly obstacles: ReadonlySet<KeyTimeline>;
  /** The pools that have no request left for this gap. */
  readonly exhausted: readonly EquivalentRequests[];
}

interface Need {
  readonly opening: GapForKey;
  readonly writes: number;
}

/** Tells the search which fillers of a gap are consistent with the later facts, and which to try first. */
export class GapLookahead {
  /** Prefix sums: for each gap, the maximum total number of key writes in the gaps before it. */
  private readonly capacity = [0];

  /** @param store the replay's state, which is always the state just before the gap being asked about */
  constructor(
    private readonly gaps: readonly RevisionGap[],
    private readonly narrowed: NarrowedGaps,
    private readonly store: EtcdState,
    private readonly known: HistoryKnowledge,
  ) {
    for (const { index, fillers } of gaps) {
      const width = fillers.reduce((most, { writes }) => Math.max(most, writes.length), 0);
      this.capacity.push((this.capacity[index] as number) + width);
    }
  }

  /** @param noise added to the score of each filler */
  choices(gap: RevisionGap, noise: () => number): FillerChoices {
    const openings = this.narrowed.openings[gap.index] as ReadonlyMap<string, GapForKey>;
    const needs = [...openings.values()]
      .map((opening) => ({ opening, writes: this.before(opening)?.least ?? 0 }))
      .filter(({ writes }) => writes > 0)
      .sort((left, right) => left.opening.due - right.opening.due);
    const pressure = this.pressure(gap, needs);
    if (typeof pressure !== 'number') return { fillers: [], obstacles: pressure, exhausted: [] };
    const spare = gap.fillers.length === 1 ? HORIZON : this.spareWrites(gap);
    if (typeof spare !== 'number') return { fillers: [], obstacles: spare, exhausted: [] };
    const forced = needs.map(({ opening }) => opening).filter((opening) => !this.after(opening, undefined));
    const obstacles = new Set<KeyTimeline>();
    const exhausted: EquivalentRequests[] = [];
    const scored: (readonly [GapCandidate, number])[] = [];
    for (const filler of gap.fillers) {
      const { pool, writes } = filler;
      const request = pool.members[pool.used.length];
      const refused = writes.find((write) => !this.after(openings.get(write.key) as GapForKey, write));
      const obstacle = refused
        ? openings.get(refused.key)
        : forced.find(({ timeline }) => !writes.some(({ key }) => key === timeline.key));
      if (obstacle) obstacles.add(obstacle.timeline);
      else if (request === undefined || request.call > gap.deadline) exhausted.push(pool);
      // Give an acknowledged request the top score. Its answer carries this revision, so it is by far the most likely
      // filler.
      else if (request.return !== undefined) scored.push([filler, 100]);
      else scored.push([filler, this.score(writes, openings, needs, pressure, spare) + noise()]);
    }
    return {
      fillers: scored.sort((left, right) => left[1] - right[1]).map(([filler]) => filler),
      obstacles,
      exhausted,
    };
  }

  /**
   * Scores a filler. Three things raise the score: it writes the key whose needed write is due first; the number of
   * needed writes that it supplies is close to `pressure`; and it keeps later writes possible.
   */
  private score(
    writes: readonly HiddenWrite[],
    openings: ReadonlyMap<string, GapForKey>,
    needs: readonly Need[],
    pressure: number,
    spare: number,
  ): number {
    let gain = 0;
    let harm = 0;
    let kept = 1;
    let due = Number.POSITIVE_INFINITY;
    for (const write of writes) {
      const opening = openings.get(write.key) as GapForKey;
      const after = this.after(opening, write) as WriteCountRange;
      const saved = (this.before(opening) as WriteCountRange).least - after.least;
      if (saved > 0) due = Math.min(due, opening.due);
      gain += Math.max(0, saved);
      harm += Math.max(0, -saved);
      kept = Math.min(kept, 1 + after.most - (this.after(opening, undefined)?.most ?? 0));
    }
    const rank = gain === 0 ? needs.length : needs.findIndex(({ opening }) => opening.due === due);
    const thrift = (spare <= TIGHT ? 4 : 0.2) * Math.max(-2, kept);
    return thrift - Math.min(rank, 3) - 2 * harm - Math.abs(gain - pressure) - 0.01 * writes.length;
  }

  /**
   * Later facts may require certain writes to a key. Returns how many of these needed writes each gap must supply on
   * average. If the gaps cannot supply enough, returns the keys that together need too many.
   */
  private pressure({ index }: RevisionGap, needs: readonly Need[]): number | Set<KeyTimeline> {
    let total = 0;
    let pressure = 0;
    for (const [at, { opening, writes }] of needs.entries()) {
      total += writes;
      const end = firstIndexWhere(this.gaps, ({ revision }) => revision > opening.due);
      if (total > (this.capacity[end] as number) - (this.capacity[index] as number)) {
        return new Set(needs.slice(0, at + 1).map((need) => need.opening.timeline));
      }
      pressure = Math.max(pressure, total / (end - index));
    }
    return pressure;
  }

  /**
   * Computes the slack. Each of the next gaps must contain a write, but later facts limit how often each key can be
   * written. The slack is the number of writes allowed minus the number required. If it is negative, returns the keys
   * that together allow too few.
   */
  private spareWrites(gap: RevisionGap): number | Set<KeyTimeline> {
    const allowed = new Map<KeyTimeline, { due: number; left: number }>();
    const consulted = new Set<KeyTimeline>();
    const end = Math.min(this.gaps.length, gap.index + HORIZON);
    let spare = 0;
    let least = HORIZON;
    for (let index = gap.index; index < end && spare - (end - index) <= TIGHT; index++) {
      const { revision, fillers } = this.gaps[index] as RevisionGap;
      for (const opening of this.narrowed.openings[index]?.values() ?? []) {
        const { timeline, due, before } = opening;
        let allowance = allowed.get(timeline);
        if (allowance?.due !== due) {
          const last = this.known.facts.lastChange(timeline.key, revision - 1)?.revision ?? 0;
          const now = allowance === undefined && last < gap.revision ? this.before(opening) : undefined;
          if (now && before.size > 1) consulted.add(timeline);
          allowance = { due, left: now?.most ?? Math.max(...[...before.values()].map(({ most }) => most)) };
          allowed.set(timeline, allowance);
        }
        if (allowance.left-- > 0) spare++;
      }
      if (--spare < 0) return consulted;
      if (index > gap.index && fillers.length > 1) least = Math.min(least, spare);
    }
    return least;
  }

  private before({ timeline, before }: GapForKey): WriteCountRange | undefined {
    return before.get(timeline.stateOf(this.store.keys.get(timeline.key) ?? undefined));
  }

  private after(opening: GapForKey, write: HiddenWrite | undefined): WriteCountRange | undefined {
    const { timeline, after } = opening;
    const held = this.store.keys.get(timeline.key) ?? undefined;
    const done = write?.optional && held?.lease !== write.lease ? undefined : write;
    return after.get(timeline.next(timeline.stateOf(held), done, opening) ?? -1);
  }
}
