import type { Anomaly } from '../../core/contracts/checker.js';
import type { RunEvent, StatusEvent } from '../../core/history/events.js';
import { reportsLeading } from '../../core/history/leaders.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { formatDuration, type Micros, showTime } from '../../core/kernel/units.js';
import { type HealthTracker, LONGEST_AFTERMATH_US } from './health.js';
import { SNAPSHOT_US_PER_ENTRY } from './membership-changes.js';

/** The rule of `catch-up` and `healed-majority` that a node breaks if it does not catch up. */
export const LEFT_BEHIND_RULE = 'left-behind';

/** A run waits no longer for a node that is not seen to lag, as when it does not answer. */
const UNSEEN_US = 5_000_000;

/** What is known of one node. */
interface Follower {
  commitIndex: number;
  lastIndex: number;
  /** The highest commit index of any of its processes. */
  highest: number;
  /** The index that half of the nodes had at its latest poll. It is behind if its next answer is lower. */
  target: number;
  answeredUs: Micros;
  /** When it last kept up with a cluster without faults. Its peers may have been backing off ever since. */
  keptUpUs: Micros;
  /** Present while it is behind, and neither it nor a fault has changed. */
  halt: Halt | undefined;
}

interface Halt {
  readonly sinceUs: Micros;
  /** The index that half of the nodes had then. */
  readonly goal: number;
  readonly limitUs: Micros;
}

interface IdleLag {
  /** When it passed the limit. */
  readonly overdueUs: Micros;
  readonly said: string;
}

/** The index that half of these nodes have reached. */
export function indexReachedByHalf(nodes: Iterable<{ readonly commitIndex: number }>): number | undefined {
  const indexes = Array.from(nodes, ({ commitIndex }) => commitIndex);
  return indexes.sort((left, right) => left - right)[Math.floor(indexes.length / 2)];
}

/**
 * Finds a node that makes no progress while the others commit, although no fault is in force. The end of the load, the
 * next election or a restart often cures such a node, so the end of a run would not show it.
 */
export class LagUnderLoad {
  /** One for each node. Provisional, because a fault is recorded only after its probe. */
  anomalies: Anomaly[] = [];
  /** Each lag that passed the limit while the others committed nothing. A correct node may lag like that. */
  private readonly idleLags = new Map<Halt, IdleLag>();
  private readonly followers = new Map<NodeId, Follower>();
  /** The highest index that half of the nodes have reached. */
  private committed = { index: 0, sinceUs: 0 };
  private leadership = { node: '', term: 0, sinceUs: 0 };
  private highestAtHeal = 0;
  private operations = 0;
  private isLoading = false;

  /**
   * @param patienceUs how long a node may stay at one commit index, beside the time for backoff and for a large snapshot
   * @param isExcused whether even a correct cluster may be unhealthy now
   */
  constructor(
    private readonly health: HealthTracker,
    private readonly patienceUs: Micros,
    private readonly isExcused: () => boolean,
  ) {}

  observe(event: RunEvent): void {
    if (event.kind === 'status' && this.isLoading) this.observeStatus(event);
    else if (event.kind === 'ok' || event.kind === 'info') this.operations++;
    else if (event.kind === 'phase') this.isLoading = event.phase === 'load';
    else if (event.kind === 'fault') {
      this.anomalies = this.anomalies.filter(({ toUs = 0 }) => toUs <= (event.beganUs ?? 0));
      for (const [halt, { overdueUs }] of this.idleLags)
        if (overdueUs > (event.beganUs ?? 0)) this.idleLags.delete(halt);
      for (const follower of this.followers.values()) follower.halt = undefined;
      this.highestAtHeal = Math.max(0, ...Array.from(this.followers.values(), ({ commitIndex }) => commitIndex));
    }
  }

  /** Describes the first lag that could not be judged for lack of updates. */
  get unjudged(): string | undefined {
    const [first] = this.idleLags.values();
    return first?.said;
  }

  /** The nodes that lack what was committed before the latest heal, as long as waiting can bring a verdict on them. */
  awaited(nowUs: Micros): NodeId[] {
    if (this.anomalies.length > 0 || !this.isJudging) return [];
    const isAwaited = (follower: Follower): boolean => {
      const { commitIndex, answeredUs, halt } = follower;
      if (commitIndex >= this.highestAtHeal) return false;
      if (!halt) return nowUs < this.health.changedUs + UNSEEN_US;
      return nowUs < answeredUs + UNSEEN_US && !this.isOverdue(follower, halt);
    };
    return [...this.followers].flatMap(([node, follower]) => (isAwaited(follower) ? node : []));
  }

  /** A traitor may keep an honest node behind, and its own reports mean nothing. */
  private get isJudging(): boolean {
    const { isCalm, traitors } = this.health;
    return isCalm && traitors.size === 0 && !this.isExcused();
  }

  private observeStatus({ node, status, timeUs }: StatusEvent): void {
    const { commitIndex, lastIndex = 0, term = 0 } = status;
    const { leadership } = this;
    if (
      reportsLeading(node, status) &&
      (term > leadership.term || (term === leadership.term && node !== leadership.node))
    )
      this.leadership = { node, term, sinceUs: timeUs };
    if (status.holdsNoReplica) this.followers.delete(node);
    if (commitIndex !== undefined) this.observeIndexes(node, commitIndex, lastIndex, timeUs);
    const follower = this.followers.get(node);
    if (!follower) return;
    const isBehind = follower.commitIndex < follower.target;
    follower.target = indexReachedByHalf(this.followers.values()) ?? 0;
    if (follower.target > this.committed.index) this.observeCommit(follower.target, timeUs);
    if (!isBehind || !this.isJudging) follower.halt = undefined;
    else if (commitIndex !== undefined) this.judge(node, follower);
  }

  private observeCommit(index: number, timeUs: Micros): void {
    // A lag in an idle cluster proves nothing, so its time begins again with the load.
    for (const follower of this.followers.values())
      if (follower.halt && !this.hasLoad(follower.halt, timeUs)) follower.halt = { ...follower.halt, sinceUs: timeUs };
    this.committed = { index, sinceUs: timeUs };
  }

  /** A leader need not tell idle followers of a commit. */
  private hasLoad({ limitUs }: Halt, nowUs: Micros): boolean {
    return this.committed.sinceUs > nowUs - limitUs / 2;
  }

  private observeIndexes(node: NodeId, commitIndex: number, lastIndex: number, timeUs: Micros): void {
    const follower = getOrAdd(this.followers, node, () => ({
      commitIndex,
      lastIndex,
      highest: commitIndex,
      target: 0,
      answeredUs: timeUs,
      keptUpUs: timeUs,
      halt: undefined,
    }));
    const { halt, highest, target } = follower;
    // A node may learn of no commit until it has fetched the entries that it lacks.
    const isFetching = lastIndex > follower.lastIndex && follower.lastIndex < (halt?.goal ?? 0);
    if (commitIndex > follower.commitIndex || isFetching) follower.halt = undefined;
    if (commitIndex > highest && commitIndex >= target && this.health.isCalm) follower.keptUpUs = timeUs;
    Object.assign(follower, { commitIndex, lastIndex, highest: Math.max(highest, commitIndex), answeredUs: timeUs });
  }

  private judge(node: NodeId, follower: Follower): void {
    const { answeredUs: nowUs, target } = follower;
    follower.halt ??= { sinceUs: nowUs, goal: target, limitUs: this.limitUsOf(follower) };
    const { halt } = follower;
    if (!this.isOverdue(follower, halt) || this.anomalies.some(({ nodes }) => nodes?.includes(node))) return;
    if (this.hasLoad(halt, nowUs)) this.anomalies.push(anomalyOf(node, follower, halt));
    else if (!this.idleLags.has(halt)) this.idleLags.set(halt, idleLagOf(node, follower, halt));
  }

  private limitUsOf({ keptUpUs, target }: Follower): Micros {
    const backoffUs = Math.min(LONGEST_AFTERMATH_US, Math.max(0, this.health.changedUs - keptUpUs));
    // An index need not count entries: it may be an offset in bytes, or include the term.
    return this.patienceUs + backoffUs + SNAPSHOT_US_PER_ENTRY * Math.min(target, this.operations);
  }

  private isOverdue({ answeredUs }: Follower, { sinceUs, limitUs }: Halt): boolean {
    // A new leader begins its snapshot again.
    if (this.leadership.sinceUs >= answeredUs - this.patienceUs) return false;
    return this.health.usableUs(Math.max(sinceUs, this.health.tcp.untilUs), answeredUs) > limitUs;
  }
}

function idleLagOf(node: NodeId, { commitIndex, target, answeredUs }: Follower, { sinceUs, limitUs }: Halt): IdleLag {
  return {
    overdueUs: answeredUs,
    said: `from ${showTime(sinceUs)} on, ${node} stayed at commit index ${commitIndex} for more than ${formatDuration(limitUs)} without a fault, while other nodes were idle at ${target}`,
  };
}

function anomalyOf(
  node: NodeId,
  { commitIndex, target, answeredUs }: Follower,
  { sinceUs, goal, limitUs }: Halt,
): Anomaly {
  const lasted = formatDuration(answeredUs - sinceUs);
  return {
    kind: LEFT_BEHIND_RULE,
    title: `${node} stayed at commit index ${commitIndex} for ${lasted} under load, although no fault was active, and other nodes reached ${target}`,
    story: [
      `${showTime(sinceUs)}: ${node} was behind: half of the nodes had reached commit index ${goal}. From then on, no fault was active.`,
      `${showTime(answeredUs)}: ${node} had made no progress for ${lasted}. The limit is ${formatDuration(limitUs)}.`,
    ],
    operations: [],
    nodes: [node],
    fromUs: answeredUs,
    toUs: answeredUs,
    waited: { fromUs: sinceUs, toUs: answeredUs },
  };
}
