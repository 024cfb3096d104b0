import { primaryOf } from '../../../core/history/pbft/trace.js';
import type { TraceEvent } from '../../../core/history/trace.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { NodeTime, ViewChange } from './view.js';

/** Largest number of views to show: a cluster may change views all the time. */
const MAX_VIEWS = 200;

interface View {
  asked: NodeTime | undefined;
  readonly began: Map<NodeId, number>;
  takenOver: number;
  first: number | undefined;
}

/**
 * Collects for each view: the first replica that requested it, the replicas that entered it, and the batches carried
 * over from earlier views.
 */
export class ViewChanges {
  /** Number of view changes that are left out because there are too many. */
  further = 0;
  private readonly views = new Map<number, View>();

  constructor(private readonly nodes: readonly NodeId[]) {}

  ask({ view, node, timeUs }: Extract<TraceEvent, { readonly name: 'StartViewChange' }>): void {
    const known = this.view(view);
    if (known && (known.asked === undefined || timeUs < known.asked.timeUs)) known.asked = { node, timeUs };
  }

  enter({ view, node, timeUs, stable, proposals }: Extract<TraceEvent, { readonly name: 'EnterView' }>): void {
    const known = this.view(view);
    if (known === undefined) return;
    if (!known.began.has(node)) known.began.set(node, timeUs);
    known.takenOver = Math.max(known.takenOver, proposals.length);
    known.first = Math.max(known.first ?? 0, stable + 1, ...proposals.map(({ sequence }) => sequence + 1));
  }

  /**
   * The view changes in ascending order. A view that no replica entered is placed before the next one that a replica
   * entered, or after `highest` if there is none.
   */
  list(highest: number): ViewChange[] {
    const changes: ViewChange[] = [];
    let first = highest + 1;
    for (const [view, { asked, began, takenOver, first: own }] of [...this.views].sort(([a], [b]) => b - a)) {
      first = own ?? first;
      const times = [...began].map(([node, timeUs]) => ({ node, timeUs })).sort((a, b) => a.timeUs - b.timeUs);
      changes.push({ view, primary: primaryOf(view, this.nodes), asked, began: times, takenOver, first });
    }
    return changes.reverse();
  }

  private view(view: number): View | undefined {
    let known = this.views.get(view);
    if (known === undefined) {
      if (this.views.size >= MAX_VIEWS) {
        this.further++;
        return undefined;
      }
      known = { asked: undefined, began: new Map(), takenOver: 0, first: undefined };
      this.views.set(view, known);
    }
    return known;
  }
}
