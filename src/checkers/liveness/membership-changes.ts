import { type Anomaly, type CheckResult, notJudged } from '../../core/contracts/checker.js';
import { claim } from '../../core/contracts/property.js';
import { DETAILS } from '../../core/contracts/property-catalogue.js';
import type { FaultEvent, RunEvent, StatusEvent } from '../../core/history/events.js';
import { count, enumerated } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { formatDuration, type Micros, showTime, usFromMs } from '../../core/kernel/units.js';
import type { HealthTracker } from './health.js';
import type { ProgressRule } from './progress-rule.js';

export const MEMBERSHIP_CHECK = 'membership';

/**
 * Lower bound on the time limit for a change, however short the system's timeouts. It spans enough status polls to show
 * which nodes are catching up.
 */
const LEAST_LIMIT_MS = 5000;

/**
 * The time limit is multiplied by this if the cluster has no lasting leader, because several elections in a row may
 * fail.
 */
const WITHOUT_LEADER = 4;

/**
 * If no node leads at all, this time suffices, unless the limit for a change is longer. The multiplied limit of a slow
 * system would never expire, because the harness gives a change up after 60 s.
 */
const NO_LEADER_US = 50_000_000;

/**
 * Extra time for each log entry if a node may need a snapshot. Such a node shows no progress until it has received the
 * whole snapshot.
 */
export const SNAPSHOT_US_PER_ENTRY = 20_000;

interface Leadership {
  readonly node: NodeId;
  readonly term: number;
  readonly sinceUs: Micros;
}

/** A period in which a membership change did not finish, although nothing excused the cluster. */
interface Standstill {
  readonly fromUs: Micros;
  /** When the time limit for the change expires. */
  readonly overUs: Micros;
  /** The leader throughout this period, if there was one. */
  readonly leadership?: Leadership;
}

/**
 * Checks that a healthy cluster completes each membership change. The clock for a change runs only while no other fault
 * is in force and no node is catching up: a leader need not promote a learner that never catches up (thesis §4.2.1).
 */
export class MembershipChecker implements ProgressRule {
  readonly name = MEMBERSHIP_CHECK;
  readonly reads = 'history';
  readonly class = 'liveness';
  private readonly limitUs: Micros;
  /** Each node's last log index, and the number of consecutive status reports in which it was behind the leader. */
  private readonly logs = new Map<NodeId, { readonly index: number; readonly behind: number }>();
  /**
   * A node counts as behind if its log ends before `index`. `lastIndex` is the last log index in the leader's latest
   * report.
   */
  private level = { index: 0, lastIndex: 0 };
  private leadership: Leadership | undefined;
  /** When a node last reported that it leads. */
  private ledUs: Micros = 0;
  /**
   * `calmUs` is the last time that a fault began or ended, or that a node was catching up. `commits` has the commit
   * indexes that leaders have reported since then.
   */
  private calmUs: Micros = 0;
  private commits: { readonly timeUs: Micros; readonly index: number }[] = [];
  /** Why the cluster may not be healthy any more. */
  private excuse: string | undefined;
  private stuck: { readonly anomaly: Anomaly; readonly overUs: Micros }[] = [];
  private finished = 0;
  private unfinished = 0;

  /**
   * @param limitMs how long the system's timeouts may delay a change under one leader
   * @param keepsLeader false if a removed node may keep deposing leaders (thesis §4.2.3)
   */
  constructor(
    private readonly health: HealthTracker,
    limitMs: number,
    private readonly keepsLeader = false,
  ) {
    this.limitUs = usFromMs(Math.max(LEAST_LIMIT_MS, limitMs));
  }

  observe(event: RunEvent): void {
    if (event.kind === 'status') this.observeStatus(event);
    else if (event.kind === 'fault') this.observeFault(event);
    else if (event.kind === 'crash') this.excuse ??= this.health.whyUnhealthy;
    else if (event.kind === 'note' && event.traitors) this.excuse ??= 'a traitor may have held up a membership change';
  }

  /**
   * Whether the harness should stop waiting for a change that it has requested since `askedUs`, with no other fault in
   * force. True if this change or an earlier one is stuck.
   */
  isHopeless(askedUs: Micros, nowUs: Micros): boolean {
    return this.stuck.length > 0 || this.overdue(askedUs, nowUs) !== undefined;
  }

  conclude(): CheckResult {
    const { name: checker, finished, unfinished } = this;
    const anomalies = this.stuck.map(({ anomaly }) => anomaly);
    const facts = { changes: finished + unfinished, unfinished };
    const base = { checker, anomalies, facts, properties: [claim(DETAILS.membership, facts.changes, 'change')] };
    const [first] = anomalies;
    if (first) return { ...base, verdict: 'invalid', summary: `${first.title}.` };
    const done = `The cluster carried out ${count(finished, 'change')} of its membership.`;
    if (finished > 0 && unfinished === 0) return { ...base, verdict: 'valid', summary: done };
    return notJudged(checker, this.excuse ?? 'the membership was never changed', base.facts);
  }

  private observeStatus({ node, timeUs, status }: StatusEvent): void {
    const { role, term = 0, commitIndex = 0, lastIndex: index = commitIndex } = status;
    const known = this.leadership;
    const leads = status.up && role === 'leader';
    if (leads) this.ledUs = timeUs;
    if (leads && (known === undefined || term > known.term)) this.leadership = { node, term, sinceUs: timeUs };
    else if (!leads && node === known?.node) this.leadership = undefined;
    if (node === this.leadership?.node) {
      this.commits.push({ timeUs, index: commitIndex });
      this.level = { index: Math.max(commitIndex, this.level.lastIndex), lastIndex: index };
      this.logs.delete(node);
    } else if (status.up) {
      const before = this.logs.get(node) ?? { index, behind: 0 };
      const behind = index < this.level.index ? before.behind + 1 : 0;
      this.logs.set(node, { index, behind });
      // Restart the clock if this node is catching up: its log changed while it was behind in at least two reports in a
      // row. One report is not enough, because it may fall between an entry's commit and its arrival at the node.
      if (index !== before.index && Math.max(behind, before.behind) > 1) this.beginAnew(timeUs);
    }
  }

  private observeFault(event: FaultEvent): void {
    const { fault, timeUs, beganUs = 0 } = event;
    // Withdraw the violations whose limit expired after this fault began, because it may have caused them. They can
    // exist because a fault's event is recorded only after its probe.
    this.stuck = this.stuck.filter(({ overUs }) => overUs <= beganUs);
    if (fault.kind === 'remove-member') this.judge(fault.nodes, event);
    this.excuse ??= this.health.whyUnhealthy;
    this.beginAnew(timeUs);
  }

  private judge(nodes: readonly NodeId[], event: FaultEvent): void {
    const { probe, timeUs, beganUs = timeUs } = event;
    if (probe.confirmed) {
      this.finished++;
      return;
    }
    const isAlone = this.health.inForce().every(({ id }) => id === event.id);
    const standstill = isAlone ? this.overdue(beganUs, timeUs) : undefined;
    if (standstill) this.stuck.push({ overUs: standstill.overUs, anomaly: stuckChange(nodes, event, standstill) });
    this.unfinished++;
    this.excuse ??=
      'a membership change did not finish, but the cause may be a fault, an election or a node that was catching up';
  }

  /** The standstill, if a change requested since `askedUs` has exceeded its time limit. Otherwise undefined. */
  private overdue(askedUs: Micros, nowUs: Micros): Standstill | undefined {
    const { leadership, limitUs } = this;
    if (this.excuse !== undefined) return undefined;
    const calmUs = Math.max(askedUs, this.calmUs, this.health.tcp.untilUs);
    const fromUs = Math.max(calmUs, leadership?.sinceUs ?? nowUs);
    const overUs = fromUs + limitUs + this.snapshotUs(fromUs);
    if (leadership && nowUs > overUs) return { fromUs, overUs, leadership };
    const unledUs = Math.max(calmUs, this.ledUs);
    const withoutUs = this.keepsLeader ? calmUs : unledUs;
    return [
      { fromUs: withoutUs, overUs: withoutUs + WITHOUT_LEADER * limitUs + this.snapshotUs(fromUs) },
      { fromUs: unledUs, overUs: unledUs + Math.max(limitUs, NO_LEADER_US) },
    ].find((standstill) => nowUs > standstill.overUs);
  }

  /** The extra time allowed for a snapshot that a leader began to send at `fromUs`. 0 if no node is behind. */
  private snapshotUs(fromUs: Micros): Micros {
    if (![...this.logs.values()].some(({ behind }) => behind > 1)) return 0;
    return SNAPSHOT_US_PER_ENTRY * (this.commits.find(({ timeUs }) => timeUs >= fromUs) ?? this.level).index;
  }

  private beginAnew(timeUs: Micros): void {
    this.calmUs = timeUs;
    this.commits = [];
  }
}

function stuckChange(nodes: readonly NodeId[], event: FaultEvent, { fromUs, overUs, leadership }: Standstill): Anomaly {
  const { probe, timeUs, beganUs = timeUs } = event;
  const change = changeOf(enumerated(nodes), event);
  const failed = `did not ${change} in the next ${formatDuration(timeUs - fromUs)}`;
  const led = leadership ? `${leadership.node} led term ${leadership.term}` : 'no node stayed leader for long';
  return {
    kind: 'change-stuck',
    title: leadership
      ? `${leadership.node} ${failed}, although it led a healthy cluster`
      : `the cluster had no stable leader and ${failed}, although it was healthy`,
    story: [
      `From ${showTime(beganUs)} on, the current leader was asked repeatedly to ${change}.`,
      `From ${showTime(fromUs)} on, ${led}, no other fault was active, and no node was catching up.`,
      `${showTime(timeUs)}: the change had not finished (${probe.detail}). The limit is ${formatDuration(overUs - fromUs)}.`,
    ],
    circumstances: { reports: `The last attempt ended at ${showTime(timeUs)} (${probe.detail}).` },
    operations: [],
    nodes: [...new Set([...(leadership ? [leadership.node] : []), ...nodes])],
    // Date the anomaly at the start of the standstill, so that the report's story ends there: later events cannot
    // explain it.
    fromUs,
    toUs: fromUs,
    waited: { fromUs, toUs: timeUs },
  };
}

function changeOf(who: string, { phase, fault }: FaultEvent): string {
  const staysAt = fault.kind === 'remove-member' ? fault.staysAt : undefined;
  if (staysAt === 'joint') return phase === 'inject' ? `begin to remove ${who}` : `remove ${who} and add it again`;
  if (phase === 'heal') return `make ${who} a voter again`;
  return staysAt === 'learner' ? `demote ${who} to a learner` : `remove ${who}`;
}
