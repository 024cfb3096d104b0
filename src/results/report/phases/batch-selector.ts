import type { RunEvent } from '../../../core/history/events.js';
import { firstIndexWhere } from '../../../core/kernel/binary-search.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { FirstDigests } from './first-digests.js';
import { ViewChanges } from './view-changes.js';

/** A time around which the report shows the progress of batches. */
export interface NotableTime {
  readonly timeUs: number;
  readonly reason: string;
  /** Whether to show it before all others. */
  readonly urgent?: boolean;
  /** How many sequence numbers to show before and after the latest one at that time. */
  readonly before: number;
  readonly after: number;
}

/** Why sequence numbers are shown. */
export interface ReasonToShow {
  readonly text: string;
  readonly urgent: boolean;
}

interface Wanted extends Omit<NotableTime, 'timeUs'> {
  readonly at: number;
}

const MAX_ROWS = 200;
/** A run with at most this many sequence numbers is shown completely. */
const MAX_WHOLE = 60;
/**
 * Limits rows × nodes, because a page with more cells would be slow to open. Large clusters therefore get fewer rows.
 */
const MAX_CELLS = 1600;
const MAX_VIEW_CHANGES = 8;
const MAX_PROPOSED_TWICE = 6;

/** The first pass over a trace: chooses the sequence numbers to show, and collects the view changes. */
export class BatchSelector {
  readonly viewChanges: ViewChanges;
  /** The highest sequence number; 0 if the trace has none. */
  highest = 0;
  readonly turnedUs: Record<NodeId, number> = {};
  private readonly proposed = new FirstDigests();
  private readonly committed = new FirstDigests();
  /** For each of {@link moments}: the highest sequence number accepted between the previous moment and this one. */
  private readonly reached: number[];
  private readonly moments: readonly NotableTime[];
  private readonly maxRows: number;

  constructor(
    nodes: readonly NodeId[],
    private readonly byImportance: readonly NotableTime[],
  ) {
    this.viewChanges = new ViewChanges(nodes);
    this.moments = [...byImportance].sort((a, b) => a.timeUs - b.timeUs);
    this.reached = this.moments.map(() => 0);
    this.maxRows = Math.min(MAX_ROWS, Math.max(1, Math.floor(MAX_CELLS / nodes.length)));
  }

  observe(event: RunEvent): void {
    if (event.kind !== 'trace') return;
    switch (event.name) {
      case 'StartViewChange':
        this.viewChanges.ask(event);
        return;
      case 'EnterView':
        this.viewChanges.enter(event);
        return;
      case 'Turn':
        if (event.behaviour !== null) this.turnedUs[event.node] ??= event.timeUs;
        return;
      case 'AcceptPrePrepare':
        this.highest = Math.max(this.highest, event.sequence);
        this.proposed.add(event.sequence, event.digest);
        this.pass(event.timeUs, event.sequence);
        return;
      case 'CommittedLocal':
      case 'Execute':
        this.highest = Math.max(this.highest, event.sequence);
        // Ignore a traitor's commits: it may claim to have committed anything, which proves no violation.
        if (this.turnedUs[event.node] === undefined) this.committed.add(event.sequence, event.digest);
    }
  }

  /** The sequence numbers to show. Each reason is attached to the sequence number that it concerns. */
  choose(): ReadonlyMap<number, readonly ReasonToShow[]> {
    const chosen = new Map<number, ReasonToShow[]>();
    for (const { at, before, after, reason: text, urgent = false } of this.wanted()) {
      // Adds rows from the middle outwards, so that only the most distant rows are missing if there are too many.
      for (let distance = 0; distance <= Math.max(before, after); distance++) {
        if (distance <= after) this.take(chosen, at + distance);
        if (distance <= before) this.take(chosen, at - distance);
      }
      chosen.get(Math.min(Math.max(at, 1), this.highest))?.push({ text, urgent });
    }
    return chosen;
  }

  /** What to show, the most important first. */
  private wanted(): Wanted[] {
    const { highest } = this;
    const views = this.viewChanges.list(highest).filter(({ began }) => began.length > 0);
    return [
      ...this.committed.disputed.map((at) => ({
        at,
        before: 6,
        after: 6,
        reason: 'two batches were committed',
        urgent: true,
      })),
      ...this.atMoments(),
      ...views
        .slice(0, MAX_VIEW_CHANGES)
        .map(({ view, first }) => ({ at: first, before: 5, after: 5, reason: `view ${view} begins` })),
      ...this.proposed.disputed
        .slice(0, MAX_PROPOSED_TWICE)
        .map((at) => ({ at, before: 2, after: 2, reason: 'two batches were proposed' })),
      { at: highest, before: 9, after: 0, reason: 'the end' },
      { at: 1, before: 0, after: highest <= MAX_WHOLE ? highest : 9, reason: 'the beginning' },
    ];
  }

  private atMoments(): Wanted[] {
    let highest = 0;
    const at = new Map(
      this.moments.map((moment, index) => {
        highest = Math.max(highest, this.reached[index] ?? 0);
        return [moment, highest];
      }),
    );
    return this.byImportance.map(({ timeUs: _, ...moment }, index) => ({
      ...moment,
      at: at.get(this.byImportance[index] as NotableTime) ?? 0,
    }));
  }

  private take(chosen: Map<number, ReasonToShow[]>, sequence: number): void {
    if (sequence < 1 || sequence > this.highest || chosen.has(sequence) || chosen.size >= this.maxRows) return;
    chosen.set(sequence, []);
  }

  /** Records the sequence number for the first moment at or after `timeUs`. */
  private pass(timeUs: number, sequence: number): void {
    const index = firstIndexWhere(this.moments, (moment) => moment.timeUs >= timeUs);
    if (index < this.reached.length) this.reached[index] = Math.max(this.reached[index] ?? 0, sequence);
  }
}
