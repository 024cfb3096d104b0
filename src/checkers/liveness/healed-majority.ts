import { type Anomaly, type CheckResult, notJudged } from '../../core/contracts/checker.js';
import { claim } from '../../core/contracts/property.js';
import { DETAILS } from '../../core/contracts/property-catalogue.js';
import type { CompletionEvent, FaultEvent, ProcessId, RunEvent, StatusEvent } from '../../core/history/events.js';
import { isAside } from '../../core/history/events.js';
import { isNonFatalReport } from '../../core/history/sanitizer-reports.js';
import { count, enumerated } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { formatDuration, type Micros, showTime, usFromMs } from '../../core/kernel/units.js';
import { type ReadOrUpdate, readOrUpdateOf } from './availability.js';
import { MIN_CATCH_UP_LIMIT_MS } from './catch-up.js';
import type { HealthTracker } from './health.js';
import { LEFT_BEHIND_RULE } from './lag-under-load.js';
import { SNAPSHOT_US_PER_ENTRY } from './membership-changes.js';
import { resultOfFindings } from './pending-faults.js';
import type { ProgressRule } from './progress-rule.js';
import { healthyQuorum, type QuorumRule } from './quorum.js';
import { UNCONDITIONAL_OPERATIONS } from './rest/unserved.js';
import { quorumMayNeedLink } from './tcp-waits.js';

export const HEALED_MAJORITY_CHECK = 'healed-majority';

export interface HealedMajorityOptions {
  readonly cluster: QuorumRule;
  /** How long the nodes may show no progress. */
  readonly patienceMs: number;
  readonly operationTimeoutMs: number;
  /** Whether the system's timeouts grow while it does not serve. */
  readonly backsOff: boolean;
  /** Whether a node must reach the commit index of the others. */
  readonly judgesLaggards: () => boolean;
  /** Whether even a correct cluster may not serve now. */
  readonly isExcused: () => boolean;
}

/** A service counts as stuck only if the quorum has left this many operations unserved, and one of them lately. */
const LEAST_UNSERVED = { ofService: 6, inAll: 12 } as const;

/** With more updates, a lagging node may be busy with one outdated snapshot after another. */
const MOST_UPDATES = 100;

/** With exponential backoff, a timeout may have grown as long as the outage, and it may expire several times. */
const BACKOFFS = 4;

/** The time between two fault events, if it has a quorum that no other node can disturb. */
interface Period {
  readonly fromUs: Micros;
  readonly quorum: readonly NodeId[];
  readonly limitUs: Micros;
  /** The highest commit index of the quorum at its start. */
  readonly goal: number;
  /** The nodes that have not reported that index since, each with the highest one that it has reported. */
  readonly laggards: Map<NodeId, number>;
  /** When a lagging node last advanced, or TCP last waited. */
  progressUs: Micros;
  readonly served: Set<ReadOrUpdate>;
  readonly unserved: Map<ReadOrUpdate, { readonly count: number; readonly lastUs: Micros }>;
  updates: number;
}

/**
 * Checks that a quorum converges after a heal without further help: it serves a read and an update, and its nodes catch
 * up. Another election, a restart or a new snapshot often ends a standstill, so the end of a run would not show it.
 * TigerBeetle's simulator checks the same of its "core".
 */
export class HealedMajorityChecker implements ProgressRule {
  readonly name = HEALED_MAJORITY_CHECK;
  readonly reads = 'history';
  readonly class = 'liveness';
  private readonly commitIndexes = new Map<NodeId, number>();
  private readonly invokedUs = new Map<ProcessId, Micros>();
  /** The services that the workload uses. */
  private readonly services = new Set<ReadOrUpdate>();
  private isLoading = false;
  private servedUs: Micros = 0;
  private period: Period | undefined;
  /** Provisional, because a fault is recorded only after its probe. */
  private anomalies: Anomaly[] = [];
  private readonly converged = { majorities: 0, clusters: 0 };

  constructor(
    private readonly health: HealthTracker,
    private readonly options: HealedMajorityOptions,
  ) {}

  get hasStoodStill(): boolean {
    return this.anomalies.length > 0;
  }

  /** Whether a standstill was found, or cannot be found any more. */
  get isOver(): boolean {
    return this.hasStoodStill || this.options.isExcused();
  }

  /** What the quorum has yet to show. Undefined once it has converged or its time is up. */
  awaits(nowUs: Micros): 'service' | 'catch-up' | undefined {
    const { period } = this;
    if (!period || nowUs > period.progressUs + 1.2 * period.limitUs) return undefined;
    return this.lacking(period).length > 0 ? 'service' : 'catch-up';
  }

  /** Whether the quorum serves, and is waiting for this node to catch up. */
  awaitsNode(node: NodeId, nowUs: Micros): boolean {
    return this.awaits(nowUs) === 'catch-up' && this.period?.laggards.has(node) === true;
  }

  observe(event: RunEvent): void {
    if (isAside(event)) return;
    switch (event.kind) {
      case 'phase':
        this.isLoading = event.phase === 'load';
        this.servedUs = event.timeUs;
        this.period = undefined;
        break;
      case 'crash':
        if (!isNonFatalReport(event)) this.period = undefined;
        break;
      case 'fault':
        this.anomalies = this.anomalies.filter(({ toUs = 0 }) => toUs <= (event.beganUs ?? 0));
        this.period = this.isLoading && !this.isOver ? this.periodAfter(event) : undefined;
        break;
      case 'invoke':
        this.services.add(readOrUpdateOf(event));
        this.invokedUs.set(event.process, event.timeUs);
        break;
      case 'ok':
      case 'fail':
      case 'info':
        this.observeCompletion(event);
        break;
      case 'status':
        this.observeStatus(event);
        break;
      default:
        break;
    }
    if (this.period) this.judge(this.period, event.timeUs);
  }

  conclude(): CheckResult {
    const { name: checker, anomalies, converged } = this;
    const ifNone = 'no majority was healed before the other nodes';
    const properties = [claim(DETAILS.majority, converged.majorities, 'recovery', ifNone)];
    const base = { checker, facts: { ...converged }, anomalies, properties };
    if (anomalies.length > 0) return resultOfFindings(base, this.health, 'The nodes stopped making progress');
    if (converged.majorities + converged.clusters === 0)
      return notJudged(checker, 'no quorum stayed undisturbed for long enough after a heal', base.facts);
    const times = (number: number) => count(number, 'time');
    const summary = `After faults were healed, a majority of the nodes recovered ${times(converged.majorities)}, and the whole cluster recovered ${times(converged.clusters)}.`;
    if (!this.options.isExcused()) return { ...base, verdict: 'valid', summary };
    const lacks = 'recovery after a crash, or after a fault with lasting effects, was not checked';
    const rest =
      'Not checked: recovery after a crash, or after a fault whose effect may continue once the fault is healed.';
    return { ...base, verdict: 'valid', caveat: 'not-judged', isPartial: true, summary: `${summary} ${rest}`, lacks };
  }

  private periodAfter({ timeUs }: FaultEvent): Period | undefined {
    const { health, options, commitIndexes } = this;
    const found = healthyQuorum(health, options.cluster);
    if (!found?.isSealed || health.traitors.size > health.toleratedAmong(options.cluster.nodes.length))
      return undefined;
    // A node that is leaving may be gone already, and a traitor's reports mean nothing.
    const leaving = health
      .inForce()
      .flatMap(({ fault }) => (fault.kind === 'remove-member' && fault.staysAt === 'joint' ? fault.nodes : []));
    const judged = found.nodes.filter(
      (node) => commitIndexes.has(node) && !leaving.includes(node) && !health.traitors.has(node),
    );
    const goal = Math.max(0, ...judged.map((node) => commitIndexes.get(node) ?? 0));
    const limitUs =
      health.slowdown * usFromMs(Math.max(MIN_CATCH_UP_LIMIT_MS, options.patienceMs)) +
      (options.judgesLaggards() ? SNAPSHOT_US_PER_ENTRY * goal : 0) +
      (options.backsOff || health.copied.size > 0 ? BACKOFFS * (timeUs - this.servedUs) : 0);
    return {
      fromUs: timeUs,
      progressUs: timeUs,
      quorum: found.nodes,
      goal,
      limitUs,
      laggards: new Map(options.judgesLaggards() ? judged.map((node) => [node, -1]) : []),
      served: new Set(),
      unserved: new Map(),
      updates: 0,
    };
  }

  private observeCompletion(event: CompletionEvent): void {
    const { kind, f, node, process, timeUs } = event;
    const { period } = this;
    const service = readOrUpdateOf(event);
    const invokedUs = this.invokedUs.get(process) ?? 0;
    if (kind === 'ok') this.servedUs = timeUs;
    if (!period || invokedUs < period.fromUs) return;
    if (kind === 'ok') {
      period.served.add(service);
      if (service === 'update') period.updates++;
      return;
    }
    // A working cluster refuses some operations at once, such as a `cas` that finds another value.
    const isPrompt = kind === 'fail' && timeUs - invokedUs < usFromMs(this.options.operationTimeoutMs) / 2;
    if ((isPrompt && !UNCONDITIONAL_OPERATIONS.has(f)) || (node !== undefined && !period.quorum.includes(node))) return;
    period.unserved.set(service, { count: (period.unserved.get(service)?.count ?? 0) + 1, lastUs: invokedUs });
  }

  private observeStatus({ node, timeUs, status: { commitIndex, holdsNoReplica } }: StatusEvent): void {
    if (holdsNoReplica) {
      this.commitIndexes.delete(node);
      this.period?.laggards.delete(node);
    }
    if (commitIndex === undefined) return;
    this.commitIndexes.set(node, commitIndex);
    const { period } = this;
    const before = period?.laggards.get(node);
    if (!period || before === undefined || commitIndex <= before) return;
    if (commitIndex >= period.goal) period.laggards.delete(node);
    else period.laggards.set(node, commitIndex);
    if (before >= 0) period.progressUs = timeUs;
  }

  private lacking({ served }: Period): ReadOrUpdate[] {
    return [...this.services].filter((service) => !served.has(service));
  }

  private judge(period: Period, nowUs: Micros): void {
    const silentUs = this.health.tcp.untilUsOn((link) =>
      quorumMayNeedLink(period.quorum, this.options.cluster.nodes, link),
    );
    period.progressUs = Math.max(period.progressUs, Math.min(nowUs, silentUs));
    if (period.served.size > 0 && period.served.size === this.services.size && period.laggards.size === 0) {
      this.converged[period.quorum.length < this.options.cluster.nodes.length ? 'majorities' : 'clusters']++;
      this.period = undefined;
    } else if (nowUs > period.progressUs + period.limitUs) {
      const anomaly = this.standstill(period, nowUs) ?? this.laggard(period, nowUs);
      if (!anomaly) return;
      this.anomalies.push(anomaly);
      this.period = undefined;
    }
  }

  private standstill(period: Period, nowUs: Micros): Anomaly | undefined {
    const { quorum, unserved, progressUs, limitUs } = period;
    if ([...unserved.values()].reduce((sum, { count }) => sum + count, 0) < LEAST_UNSERVED.inAll) return undefined;
    const service = this.lacking(period).find((each) => {
      const { count = 0, lastUs = 0 } = unserved.get(each) ?? {};
      return count >= LEAST_UNSERVED.ofService && lastUs > progressUs + limitUs / 2;
    });
    if (service === undefined) return undefined;
    const said = `${enumerated(quorum)} served no ${service} for ${formatDuration(nowUs - period.fromUs)}`;
    const title = `${said}, although they were healed and connected`;
    const anomaly = anomalyOf('stuck-majority', title, said, quorum, period, nowUs);
    const members = this.health.members.describe(quorum, this.options.cluster.nodes, nowUs);
    return { ...anomaly, story: [...anomaly.story, ...members] };
  }

  private laggard(period: Period, nowUs: Micros): Anomaly | undefined {
    const { laggards, updates, goal, progressUs } = period;
    const [first] = laggards;
    if (!first || updates === 0 || updates > MOST_UPDATES || !this.options.judgesLaggards()) return undefined;
    const [node, index] = first;
    const standing = index < 0 ? 'reported no commit index' : `stayed at commit index ${index}`;
    const said = `${node} ${standing} for ${formatDuration(nowUs - progressUs)}`;
    const title = `${said}, although it was healed, and the other nodes had reached index ${goal} and served updates`;
    return anomalyOf(LEFT_BEHIND_RULE, title, said, [node], period, nowUs);
  }
}

function anomalyOf(
  kind: string,
  title: string,
  said: string,
  nodes: readonly NodeId[],
  { fromUs, quorum, limitUs }: Period,
  nowUs: Micros,
): Anomaly {
  const story = [
    `From ${showTime(fromUs)} on, ${enumerated(quorum)} were healthy and connected, and no fault began or ended.`,
    `${showTime(nowUs)}: ${said}. The limit is ${formatDuration(limitUs)}.`,
  ];
  return { kind, title, story, operations: [], nodes, fromUs: nowUs, toUs: nowUs, waited: { fromUs, toUs: nowUs } };
}
