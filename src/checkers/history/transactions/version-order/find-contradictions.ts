import type { IsolationLevel } from '../../../../core/contracts/isolation.js';
import type { Deadline } from '../../../linearizability-checker/budget/deadline.js';
import { unlessOutOfBudget } from '../../../linearizability-checker/budget/out-of-budget.js';
import { type Graph, PROCESS_EDGE, REALTIME_EDGE, RW, WR, WW } from '../dependencies/graph.js';
import type { AnomalyCollector } from '../findings.js';
import { levelsExcludedBy } from '../isolation-levels.js';
import type { TransactionLog } from '../log/transaction-log.js';
import { describeContradiction } from '../stories/contradiction.js';
import { type SearchResult, searchOrders } from './polygraph-search.js';
import type { UnorderedPairs } from './unordered-writes.js';

const DEPENDENCIES = WW | WR | RW;

/**
 * For each kind of anomaly, the edges that an order must respect. Strictest first: an order that satisfies one entry
 * also satisfies those after it.
 */
const ORDER_RULES = [
  { kind: 'no-order-realtime', mask: DEPENDENCIES | PROCESS_EDGE | REALTIME_EDGE, adjacent: 'excluded' },
  { kind: 'no-order-process', mask: DEPENDENCIES | PROCESS_EDGE, adjacent: 'excluded' },
  { kind: 'no-order', mask: DEPENDENCIES, adjacent: 'excluded' },
  { kind: 'no-order-nonadjacent', mask: DEPENDENCIES, adjacent: 'allowed' },
] as const;

/** The share of the remaining time that the search may take. */
const SHARE = 0.5;

const UNTRIED: SearchResult = { contradictions: [], complete: false };

/**
 * The reads do not show the order of some writes. For each isolation level that is not violated yet, searches for an
 * order of these writes that the level allows. If there is none, that is an anomaly.
 *
 * @returns levels for which not every order was tried
 */
export function findContradictions(
  log: TransactionLog,
  graph: Graph,
  open: UnorderedPairs,
  findings: AnomalyCollector,
  deadline: Deadline,
): readonly IsolationLevel[] {
  const searching = deadline.part(SHARE);
  let report: (() => void) | undefined;
  let untried: readonly IsolationLevel[] = [];
  for (const { kind, ...rules } of ORDER_RULES) {
    const levels = levelsExcludedBy(kind);
    if (levels.every((level) => findings.excluded.has(level))) continue;
    const orders = (rules.mask & REALTIME_EDGE) === 0 ? open.all : open.inRealTime;
    const search = () => (orders ? searchOrders(graph, orders, rules, searching) : UNTRIED);
    const { contradictions, complete } = unlessOutOfBudget(search) ?? UNTRIED;
    if (contradictions.length > 0) {
      report = () => {
        for (const contradiction of contradictions) findings.add(kind, () => describeContradiction(log, contradiction));
      };
    } else if (complete) break;
    else untried = levels;
  }
  report?.();
  return untried;
}
