import { ISOLATION_LEVELS, type IsolationLevel } from '../../../core/contracts/isolation.js';
import { Deadline, type DeadlineCheck } from '../../linearizability-checker/budget/deadline.js';
import { unlessOutOfBudget } from '../../linearizability-checker/budget/out-of-budget.js';
import { findListAnomalies } from './anomalies/list-reads.js';
import { findLostUpdates } from './anomalies/lost-updates.js';
import { findRegisterAnomalies, reportCyclicVersions } from './anomalies/register-reads.js';
import { findWriteCycles } from './anomalies/write-cycles.js';
import { type Cycle, findCycles } from './cycles/find-cycles.js';
import { haveSerializationPoints } from './cycles/serialization-points.js';
import { committedWritesGraph } from './dependencies/committed-writes.js';
import { GraphBuilder } from './dependencies/graph.js';
import { addListDependencies, unseenAppends } from './dependencies/list-dependencies.js';
import { addRegisterDependencies } from './dependencies/register-dependencies.js';
import { addProcessOrder, addRealTimeOrder } from './dependencies/time-order.js';
import { AnomalyCollector, type TransactionAnomaly } from './findings.js';
import { levelsExcludedBy } from './isolation-levels.js';
import { scanContextOf } from './log/key-accesses.js';
import type { TransactionLog } from './log/transaction-log.js';
import { describeCycle } from './stories/cycle.js';
import { findContradictions } from './version-order/find-contradictions.js';
import { listOrder } from './version-order/list-order.js';
import { type RegisterAssumptions, registerStates, StateOrder } from './version-order/register-order.js';
import { type UnorderedPairs, unorderedAppends, unorderedWrites } from './version-order/unordered-writes.js';

export interface AnalysisOptions extends RegisterAssumptions {
  /** The isolation level that the transactions must satisfy. Default: `strict-serializable`. */
  readonly isolation?: IsolationLevel;
  /**
   * For registers: whether transactions that read and overwrite each other's values count as a write cycle (G0), which
   * violates read uncommitted too. This assumes that writes follow reads at that level as well. Default: false.
   */
  readonly writeCycles?: boolean;
  /** Time limit in milliseconds. If it ends before a violation is found, the verdict is `unknown`. Default: none. */
  readonly timeoutMs?: number;
  /** A monotonic clock in milliseconds. Default: `performance.now`. */
  readonly now?: () => number;
}

export interface TransactionsResult {
  /** `unknown` if no violation was found, but there was no usable read, a value was written twice, or time ran out. */
  readonly verdict: 'valid' | 'invalid' | 'unknown';
  /** Why the verdict is `unknown`. */
  readonly because?: string;
  readonly isolation: IsolationLevel;
  /** The first few anomalies of each kind, worst first, including those that the level allows. */
  readonly anomalies: readonly TransactionAnomaly[];
  /** Number of anomalies of each kind. For cycles, only those that are described are counted. */
  readonly found: Readonly<Record<string, number>>;
  /** Levels that the anomalies violate, weakest first. */
  readonly excluded: readonly IsolationLevel[];
  /** The levels that no anomaly violates. Such a level is proved to hold only if it is not in `untried`. */
  readonly notExcluded: readonly IsolationLevel[];
  /** Levels for which not every possible order of the writes was tried. */
  readonly untried: readonly IsolationLevel[];
  readonly effort: {
    readonly transactions: number;
    readonly microOperations: number;
    readonly reads: number;
    readonly keys: number;
    /** Edges of the dependency graph. 0 if a faster check already proved that it has no cycle. */
    readonly edges: number;
    /** Transactions on a cycle, or on a path between two cycles. */
    readonly entangled: number;
  };
}

export function analyse(
  log: TransactionLog,
  options: AnalysisOptions,
  deadline = deadlineOf(options),
): TransactionsResult {
  const isolation = options.isolation ?? 'strict-serializable';
  const findings = new AnomalyCollector(log);
  let untried: readonly IsolationLevel[] = [];
  const { entangled, complete, edges } = unlessOutOfBudget(() => {
    const found = dependencies(log, options, findings, deadline.pulse);
    if (found === undefined) return { entangled: 0, complete: true, edges: 0 };
    if (options.writeCycles && log.model === 'rw-register') findWriteCycles(log, findings, deadline);
    const { builder, open } = found;
    const graph = builder.build(deadline.pulse);
    const { cycles, entangled, complete } = findCycles(graph, deadline);
    reportCycles(log, cycles, findings, deadline);
    untried = findContradictions(log, graph, open, findings, deadline);
    return { entangled, complete, edges: builder.edges };
  }) ?? { entangled: 0, complete: false, edges: 0 };
  const { anomalies, excluded } = findings;
  const unknownReason = unknownReasonOf(log, complete, deadline);
  return {
    verdict: excluded.has(isolation) ? 'invalid' : unknownReason === undefined ? 'valid' : 'unknown',
    ...(unknownReason !== undefined && !excluded.has(isolation) && { because: unknownReason }),
    isolation,
    anomalies,
    found: findings.found,
    excluded: ISOLATION_LEVELS.filter((level) => excluded.has(level)),
    notExcluded: ISOLATION_LEVELS.filter((level) => !excluded.has(level)),
    untried: untried.filter((level) => !excluded.has(level)),
    effort: {
      transactions: log.transactions,
      microOperations: log.operations,
      reads: log.reads,
      keys: log.keys.length,
      edges,
      entangled,
    },
  };
}

interface Dependencies {
  readonly builder: GraphBuilder;
  readonly open: UnorderedPairs;
}

/**
 * Reports the anomalies that single reads prove, and builds the dependency graph.
 *
 * @returns undefined if a faster check proves that the graph has no cycle
 * @throws OutOfBudget
 */
function dependencies(
  log: TransactionLog,
  options: AnalysisOptions,
  findings: AnomalyCollector,
  pulse: DeadlineCheck,
): Dependencies | undefined {
  const scan = scanContextOf(log, pulse);
  // Expected edges: up to three real-time edges and one process edge for each transaction, and rarely more than two for
  // each micro-operation.
  const newGraph = () => new GraphBuilder(log.transactions, 1024 + 4 * log.transactions + 2 * log.operations);
  let graph: GraphBuilder;
  let open: UnorderedPairs;
  if (log.model === 'list-append') {
    const order = listOrder(log, pulse);
    findListAnomalies(scan, order, findings);
    findLostUpdates(scan, order.states, findings);
    const unseen = unseenAppends(scan, order);
    const canBeFast = findings.isEmpty && log.ambiguous === 0;
    if (canBeFast && haveSerializationPoints(scan, order, unseen)) return undefined;
    graph = newGraph();
    addListDependencies(scan, order, unseen, graph);
    open = unorderedAppends(scan, order);
  } else {
    findRegisterAnomalies(scan, findings);
    findLostUpdates(scan, registerStates(log), findings);
    graph = newGraph();
    const { cyclic, inRealTime } = addRegisterDependencies(scan, options, graph);
    reportCyclicVersions(log, cyclic, findings);
    const { isBefore } = new StateOrder(inRealTime);
    open = unorderedWrites(scan, registerStates(log), isBefore);
  }
  addProcessOrder(log, graph, pulse);
  addRealTimeOrder(log, graph, pulse);
  return { builder: graph, open };
}

function reportCycles(
  log: TransactionLog,
  cycles: readonly Cycle[],
  findings: AnomalyCollector,
  deadline: Deadline,
): void {
  const isCertain = ({ steps }: Cycle) => steps.every(({ from }) => log.isCommitted(from));
  const doubtful = cycles.some((cycle) => cycle.kind === 'G0' && !isCertain(cycle));
  if (log.model === 'list-append' && (doubtful || findings.count('incompatible-order') > 0)) {
    const writes = committedWritesGraph(log, listOrder(log, deadline.pulse), deadline.pulse).build(deadline.pulse);
    for (const cycle of findCycles(writes, deadline).cycles) findings.add('G0', () => describeCycle(log, cycle));
  }
  for (const cycle of cycles) {
    findings.add(cycle.kind, () => ({
      ...describeCycle(log, cycle),
      // If a transaction on this write cycle has an unknown outcome, report the levels of G1c instead of G0. That
      // transaction may have aborted, and read uncommitted allows reads of aborted writes.
      ...(cycle.kind === 'G0' && !isCertain(cycle) && { excludes: levelsExcludedBy('G1c') }),
    }));
  }
}

export function deadlineOf({ timeoutMs = Number.POSITIVE_INFINITY, now }: AnalysisOptions): Deadline {
  return new Deadline(timeoutMs, now);
}

function unknownReasonOf(log: TransactionLog, complete: boolean, { reason }: Deadline): string | undefined {
  if (!complete) return `${reason} ran out before the search for cycles was complete`;
  if (log.committed === 0) return 'no transaction committed';
  if (log.reads === 0) return 'no committed transaction read anything';
  if (log.ambiguous > 0)
    return 'some values were written to the same key more than once, so Assay cannot tell which write a read saw';
  return undefined;
}
