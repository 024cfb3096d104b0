import type { Anomaly, Checker, CheckResult } from '../contracts/checker.js';
import type { FaultEvent, RunEvent, StatusEvent } from '../history/events.js';
import { count, enumerated } from '../kernel/count.js';
import type { NodeId } from '../kernel/ids.js';
import { formatDuration, type Micros, showTime, usFromMs } from '../kernel/units.js';

export const MEMBERSHIP = 'membership';

/** However short the timeouts, the limit spans so many requests for the nodes' status that it is known who is catching up. */
const LEAST_LIMIT_MS = 5000;

/** A node that receives a snapshot shows no progress until it has all of it. It gets this much time for each entry. */
const SNAPSHOT_US_PER_ENTRY = 20_000;

/** A time in which one node has led, no fault has changed and nobody has been catching up. */
interface Standstill {
  readonly fromUs: Micros;
  readonly leader: NodeId;
  readonly term: number;
  /** The leader's commit index at each of its answers. */
  readonly commits: { readonly timeUs: Micros; readonly index: number }[];
}

interface Stuck {
  readonly anomaly: Anomaly;
  /** When the limit had passed. */
  readonly overUs: Micros;
}

/**
 * Checks that a healthy cluster carries out each change of its members. The time of a change counts only while no other fault is
 * in force, one node leads, and no node is catching up: a leader need not promote a learner that never gets level (thesis §4.2.1).
 */
export class MembershipChanges implements Checker {
  readonly name = MEMBERSHIP;
  readonly reads = 'history';
  private readonly limitUs: Micros;
  private readonly inForce = new Set<number>();
  /** Each node's last index, and in how many answers in a row it was behind the leader. */
  private readonly logs = new Map<NodeId, { readonly index: number; readonly behind: number }>();
  /** The index that a node has unless it is behind, and the leader's latest last index. */
  private level = { index: 0, lastIndex: 0 };
  private standstill: Standstill | undefined;
  /** Why the cluster may not be healthy any more. */
  private excuse: string | undefined;
  private stuck: Stuck[] = [];
  private finished = 0;
  private unfinished = 0;

  /** @param limitMs how long the system's timeouts may delay a change */
  constructor(limitMs: number) {
    this.limitUs = usFromMs(Math.max(LEAST_LIMIT_MS, limitMs));
  }

  observe(event: RunEvent): void {
    if (event.kind === 'status') this.observeStatus(event);
    else if (event.kind === 'fault') this.observeFault(event);
    else if (event.kind === 'crash') this.excuse ??= `${event.node} crashed`;
  }

  /** Whether to wait no longer for a change that has been asked for since `askedUs` without any fault: it is stuck, or an earlier one was. */
  isHopeless(askedUs: Micros, nowUs: Micros): boolean {
    return this.stuck.length > 0 || nowUs > this.overUs(askedUs);
  }

  conclude(): CheckResult {
    const { name: checker, finished, unfinished } = this;
    const anomalies = this.stuck.map(({ anomaly }) => anomaly);
    const base = { checker, anomalies, facts: { changes: finished + unfinished, unfinished } };
    const [first] = anomalies;
    if (first) return { ...base, verdict: 'invalid', summary: `${first.title}.` };
    if (finished > 0 && unfinished === 0)
      return {
        ...base,
        verdict: 'valid',
        summary: `The cluster carried out ${count(finished, 'change')} of its members.`,
      };
    const why = this.excuse ?? 'the members were never changed';
    return { ...base, verdict: 'valid', caveat: 'not-judged', summary: `Not judged: ${why}.` };
  }

  private observeStatus({ node, timeUs, status }: StatusEvent): void {
    const { role, term = 0, commitIndex = 0, lastIndex: index = commitIndex } = status;
    const known = this.standstill;
    const leads = status.up && role === 'leader';
    if (leads && (known === undefined || term > known.term))
      this.standstill = { fromUs: timeUs, leader: node, term, commits: [] };
    else if (!leads && node === known?.leader) this.standstill = undefined;
    if (node === this.standstill?.leader) {
      this.standstill.commits.push({ timeUs, index: commitIndex });
      this.level = { index: Math.max(commitIndex, this.level.lastIndex), lastIndex: index };
      this.logs.delete(node);
    } else if (status.up) {
      const before = this.logs.get(node) ?? { index, behind: 0 };
      const behind = index < this.level.index ? before.behind + 1 : 0;
      this.logs.set(node, { index, behind });
      // One answer may fall between an entry's commit and its arrival.
      if (index !== before.index && Math.max(behind, before.behind) > 1) this.beginAnew(timeUs);
    }
  }

  private observeFault(event: FaultEvent): void {
    const { id, phase, fault, probe, timeUs, beganUs = 0 } = event;
    // The event of a fault comes only after its probe.
    this.stuck = this.stuck.filter(({ overUs }) => overUs <= beganUs);
    this.inForce.delete(id);
    if (fault.kind === 'remove-member') this.judge(fault.nodes, event);
    else if (phase === 'heal' && !probe.confirmed) this.excuse ??= `a probe did not confirm the end of ${fault.kind}`;
    if (phase === 'inject') this.inForce.add(id);
    this.beginAnew(timeUs);
  }

  private judge(nodes: readonly NodeId[], event: FaultEvent): void {
    const { probe, timeUs, beganUs = timeUs } = event;
    if (probe.confirmed) {
      this.finished++;
      return;
    }
    const { standstill } = this;
    const overUs = this.overUs(beganUs);
    if (standstill && this.inForce.size === 0 && timeUs > overUs)
      this.stuck.push({ overUs, anomaly: stuckChange(nodes, event, standstill, overUs) });
    this.unfinished++;
    this.excuse ??=
      'a change did not finish, but the cluster was never left alone with one leader and nobody catching up';
  }

  /** When the limit passes for a change that has been asked for since `askedUs`. */
  private overUs(askedUs: Micros): Micros {
    const { standstill } = this;
    if (standstill === undefined || this.excuse !== undefined) return Number.POSITIVE_INFINITY;
    const fromUs = Math.max(askedUs, standstill.fromUs);
    const isAnyBehind = [...this.logs.values()].some(({ behind }) => behind > 1);
    const entries = isAnyBehind ? (standstill.commits.find(({ timeUs }) => timeUs >= fromUs)?.index ?? Infinity) : 0;
    return fromUs + this.limitUs + entries * SNAPSHOT_US_PER_ENTRY;
  }

  private beginAnew(fromUs: Micros): void {
    this.standstill &&= { ...this.standstill, fromUs, commits: [] };
  }
}

function stuckChange(nodes: readonly NodeId[], event: FaultEvent, standstill: Standstill, overUs: Micros): Anomaly {
  const { phase, probe, timeUs, beganUs = timeUs } = event;
  const { leader, term } = standstill;
  const fromUs = Math.max(beganUs, standstill.fromUs);
  const change =
    phase === 'inject' ? `take the vote from ${enumerated(nodes)}` : `make ${enumerated(nodes)} a voter again`;
  return {
    kind: 'change-stuck',
    title: `${leader} did not ${change} in the next ${formatDuration(timeUs - fromUs)}, although it led a healthy cluster`,
    story: [
      `From ${showTime(beganUs)} on, the leader was asked again and again to ${change}.`,
      `From ${showTime(fromUs)} on, ${leader} led term ${term}, no other fault was in force, and no node was catching up.`,
      `${showTime(timeUs)}: the change had not finished (${probe.detail}). The limit is ${formatDuration(overUs - fromUs)}.`,
    ],
    operations: [],
    nodes: [...new Set([leader, ...nodes])],
    // A story ends where the standstill begins: nothing after that explains it.
    fromUs,
    toUs: fromUs,
  };
}
