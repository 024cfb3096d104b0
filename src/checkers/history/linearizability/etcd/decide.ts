import type { Deadline } from '../../../linearizability-checker/budget/deadline.js';
import { OutOfBudget } from '../../../linearizability-checker/budget/out-of-budget.js';
import { checkCompactions, type RevisionRefusal } from './compactions.js';
import { Contradiction, type EtcdOperation } from './contradiction.js';
import { RevisionFacts } from './facts.js';
import { GapSearch } from './fill-gaps.js';
import { gapsOf } from './gaps.js';
import { KeyTimeline } from './key-timeline.js';
import type { RequestsByLease } from './leases.js';
import { narrowGaps } from './narrow-gaps.js';
import { RevisionOrder } from './revision-order.js';
import type { Watch } from './watch-records.js';
import { addWatches } from './watch-rules.js';

export interface EtcdHistory {
  /** In the order of their calls. */
  readonly operations: readonly EtcdOperation[];
  readonly refusals: readonly RevisionRefusal[];
  readonly leases: RequestsByLease;
  /** Whether writes of other clients may be missing. */
  readonly partial: boolean;
}

export type Decision = { readonly tried: number } & (
  | {
      readonly verdict: 'legal';
      /** Absent for a partial history. */
      readonly order?: readonly EtcdOperation[];
      readonly suspicious: readonly Contradiction[];
    }
  | { readonly verdict: 'illegal'; readonly contradiction: Contradiction }
  | { readonly verdict: 'unknown'; readonly reason: 'time' | 'memory' }
);

/** Decides whether a single execution of the store explains all answers and all events of the given watches. */
export function decide(history: EtcdHistory, watches: readonly Watch[], { pulse }: Deadline): Decision {
  const { operations, refusals, leases, partial } = history;
  let search: GapSearch | undefined;
  try {
    const order = new RevisionOrder(operations, leases);
    const facts = new RevisionFacts(order);
    addWatches(watches, facts);
    facts.compare();
    const suspicious = checkCompactions(operations, refusals, order, partial);
    const known = { order, facts, leases, pulse };
    if (partial) {
      for (const key of facts.keys.keys()) new KeyTimeline(key, known).follow(true);
      return { verdict: 'legal', suspicious, tried: 0 };
    }
    const gaps = gapsOf(known);
    search = new GapSearch(gaps, narrowGaps(gaps, known), known);
    return { verdict: 'legal', order: search.run(), suspicious, tried: search.tried };
  } catch (error) {
    const tried = search?.tried ?? 0;
    if (error instanceof Contradiction) return { verdict: 'illegal', contradiction: error, tried };
    if (error instanceof OutOfBudget) return { verdict: 'unknown', reason: error.what, tried };
    throw error;
  }
}
