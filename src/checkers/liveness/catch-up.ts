import { type Anomaly, type CheckResult, NOT_TESTED, notJudged } from '../../core/contracts/checker.js';
import type { FaultEvent, RunEvent, StatusEvent } from '../../core/history/events.js';
import { enumerated } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { formatDuration, type Micros, showTime, usFromMs } from '../../core/kernel/units.js';
import { hasTrait } from '../../core/ports/fault-kinds.js';
import { type HealthTracker, leavesNodesRemoved } from './health.js';
import { indexReachedByHalf, type LagUnderLoad, LEFT_BEHIND_RULE } from './lag-under-load.js';
import { isConfirmed } from './pending-faults.js';
import type { ProgressRule } from './progress-rule.js';

/**
 * Lower bound on the time that a node gets to make progress. However short the run, a correct node may need several
 * timeouts.
 */
export const MIN_CATCH_UP_LIMIT_MS = 30_000;

export const CATCH_UP_CHECK = 'catch-up';

/** If no status arrives for this long, the harness has stopped polling. */
const SILENCE_US = 10_000_000;

/** A node's latest reported commit index, and the time at which it first reported that index. */
interface Standing {
  readonly commitIndex: number;
  readonly sinceUs: Micros;
}

/** The commit index that all nodes must reach. */
interface Goal {
  readonly commitIndex: number;
  /** When it was set: at the start of the final reads. */
  readonly fromUs: Micros;
}

/**
 * Checks that no node is left behind: after all faults, each must reach the commit index that half of the nodes have.
 * Clients do not notice a stuck node while the others form a quorum, but the cluster then tolerates one fault less than
 * it should. It also tells what {@link LagUnderLoad} has found before that.
 *
 * Traitors (Byzantine nodes) are not checked. Honest nodes must catch up even if scripted traitors stay to the end, unless
 * there are more than the cluster tolerates. A twin that stays may keep a node in the dark, as most protocols allow.
 */
export class CatchUpChecker implements ProgressRule {
  readonly name = CATCH_UP_CHECK;
  readonly reads = 'history';
  readonly class = 'liveness';
  private readonly patienceUs: Micros;
  private readonly standings = new Map<NodeId, Standing>();
  private readonly withoutReplica = new Set<NodeId>();
  /** Removed nodes that the leader did not add again. */
  private readonly outsiders: Anomaly[] = [];
  /** Why the nodes cannot be expected to catch up. */
  private excuse: string | undefined;
  /**
   * The latest term that had a leader, and when it was first reported. It is tracked because each new leader restarts a
   * snapshot transfer, which delays a lagging node.
   */
  private leadership = { term: 0, sinceUs: 0 };
  private goal: Goal | undefined;
  private lastUs: Micros = 0;
  private hasAnswers = false;
  private hasIndexes = false;

  /**
   * @param patienceMs how long a node may stay at one commit index, for example while it receives a snapshot
   * @param reportsCounter whether the nodes report a counter that restarts in each term, instead of a commit index
   */
  constructor(
    private readonly health: HealthTracker,
    private readonly nodes: readonly NodeId[],
    patienceMs: number,
    private readonly reportsCounter: () => boolean = () => false,
    readonly underLoad?: LagUnderLoad,
  ) {
    this.patienceUs = usFromMs(Math.max(MIN_CATCH_UP_LIMIT_MS, patienceMs));
  }

  observe(event: RunEvent): void {
    this.underLoad?.observe(event);
    if (event.kind === 'status') this.observeStatus(event);
    else if (event.kind === 'fault') this.observeFault(event);
    else if (event.kind === 'crash') this.excuse ??= this.health.whyUnhealthy;
    else if (event.kind === 'phase' && event.phase === 'final') this.setGoal(event.timeUs);
  }

  /** Whether the run must continue to get a verdict: a node is behind, but not yet overdue. */
  isWaiting(nowUs = this.lastUs): boolean {
    return nowUs - this.lastUs < SILENCE_US && this.laggards().some((laggard) => !this.isOverdue(laggard));
  }

  /** Whether the run waits for this node to catch up, under load or after the final reads. */
  awaitsNode(node: NodeId, nowUs: Micros): boolean {
    return this.underLoad?.awaited(nowUs).includes(node) || this.laggards().some((each) => each.node === node);
  }

  /** Whether any node has reported a commit index. */
  get applies(): boolean {
    return this.standings.size > 0;
  }

  /** The nodes that are behind and overdue. */
  leftBehind(): NodeId[] {
    return this.overdue().map(({ node }) => node);
  }

  /** The removed nodes that made no progress while the leader was asked to add them. */
  notAdded(): NodeId[] {
    return this.outsiders.flatMap(({ nodes = [] }) => nodes);
  }

  /** The lags under load that no unrecorded fault can explain. */
  foundUnderLoad(): Anomaly[] {
    return this.underLoad?.anomalies.filter((lag) => isConfirmed(lag, this.health)) ?? [];
  }

  conclude(): CheckResult {
    const { name: checker, goal } = this;
    if (this.reportsCounter()) return notTestable("the adapter's `commitIndex` restarts with each term");
    const lasting = [...this.outsiders, ...this.overdue().map((laggard) => this.anomalyOf(laggard))];
    const anomalies = lasting.length > 0 ? lasting : this.foundUnderLoad();
    const [first] = anomalies;
    if (first) return { checker, verdict: 'invalid', summary: `${first.title}.`, anomalies, facts: {} };
    if (this.hasAnswers && !this.hasIndexes) return notTestable("the nodes' status has no `commitIndex`");
    const reason = this.whyNotJudged();
    if (goal === undefined || reason !== undefined) return notJudged(checker, reason ?? 'the run ended too early');
    const honest = this.health.traitors.size > 0 ? 'honest ' : '';
    const excused =
      this.withoutReplica.size > 0 ? `, except ${enumerated([...this.withoutReplica])}, which held no replica` : '';
    const summary = `After ${this.health.kinds.size > 0 ? 'all faults' : 'the load'}, every ${honest}node reached commit index ${goal.commitIndex}${excused}.`;
    const valid: CheckResult = {
      checker,
      verdict: 'valid',
      summary,
      anomalies,
      facts: {
        commitIndex: goal.commitIndex,
        ...(this.standings.size < 2 && { [NOT_TESTED]: 'a single node cannot lag' }),
      },
    };
    const lag = this.underLoad?.unjudged;
    if (lag === undefined) return valid;
    const lacks = `A lag was not checked: ${lag}.`;
    const gap = `${lacks} A correct leader may announce a commit only with the next update.`;
    return { ...valid, caveat: 'not-judged', isPartial: true, summary: `${summary} ${gap}`, lacks };
  }

  private whyNotJudged(): string | undefined {
    if (this.excuse !== undefined) return this.excuse;
    const silent = this.nodes.filter(
      (node) => ![this.standings, this.withoutReplica, this.health.traitors].some((each) => each.has(node)),
    );
    if (silent.length > 0) return `${enumerated(silent)} reported no commit index`;
    if (this.goal?.commitIndex === 0) return 'half of the nodes reported commit index 0 when the final reads began';
    if (this.laggards().length === 0) return undefined;
    return this.isWaiting() ? 'the run ended too early' : 'the leader changed too often';
  }

  private observeStatus({ node, timeUs, status }: StatusEvent): void {
    const { commitIndex, role, term = 0 } = status;
    this.lastUs = timeUs;
    this.hasAnswers ||= status.up;
    this.hasIndexes ||= commitIndex !== undefined;
    if (this.health.traitors.has(node)) return;
    if (status.holdsNoReplica) {
      this.withoutReplica.add(node);
      this.standings.delete(node);
    } else if (status.up) this.withoutReplica.delete(node);
    if (role === 'leader' && term > this.leadership.term) this.leadership = { term, sinceUs: timeUs };
    const before = this.standings.get(node)?.commitIndex ?? -1;
    // Once the goal is set, ignore decreases. Otherwise a node whose index goes up and down would look like progress
    // and prolong the run for ever.
    if (commitIndex === undefined || commitIndex === before || (this.goal && commitIndex < before)) return;
    this.standings.set(node, { commitIndex, sinceUs: timeUs });
  }

  private observeFault(event: FaultEvent): void {
    const { fault } = event;
    if (fault.kind === 'byzantine') this.observeTraitors(fault.nodes);
    else if (fault.kind === 'remove-member' && leavesNodesRemoved(event)) this.judgeRefusal(fault.nodes, event);
    this.excuse ??= this.health.whyUnhealthy;
  }

  private observeTraitors(nodes: readonly NodeId[]): void {
    for (const node of nodes) this.standings.delete(node);
    const tolerated = this.health.toleratedAmong(this.nodes.length);
    if (this.health.traitors.size > tolerated) {
      this.excuse ??=
        tolerated === 0
          ? 'there was a traitor, and the system tolerates none'
          : `there were more traitors than the ${tolerated} that ${this.nodes.length} nodes tolerate`;
    }
  }

  /**
   * Judges removed nodes that the harness failed to add back. A leader may refuse a node that never catches up with the
   * clients' writes (thesis §4.2.1). So this is a violation only if the node's commit index did not advance at all for
   * too long.
   */
  private judgeRefusal(nodes: readonly NodeId[], event: FaultEvent): void {
    if (this.excuse !== undefined || this.health.inForce().length > 0 || this.isRestless(event.timeUs)) return;
    const { timeUs, beganUs = timeUs } = event;
    const stuck = nodes.flatMap((node) => {
      const sinceUs = Math.max(
        this.health.before.changedUs,
        this.health.tcp.untilUs,
        beganUs,
        this.standings.get(node)?.sinceUs ?? timeUs,
      );
      return timeUs - sinceUs > this.patienceUs ? [notAdded(node, sinceUs, event)] : [];
    });
    this.outsiders.push(...stuck);
  }

  private setGoal(fromUs: Micros): void {
    const lasting = this.health.inForce().find(({ fault }) => !hasTrait(fault.kind, 'may-stay'));
    if (lasting) this.excuse ??= `${lasting.fault.kind} was never healed`;
    if (this.health.isBetrayed)
      this.excuse ??= 'a traitor was still active, and may have withheld messages from an honest node';
    // Take the median: the index that half of the honest nodes have reached. Those are at least f+1 nodes, enough for a
    // replica of a Byzantine protocol to trust them.
    const commitIndex = indexReachedByHalf(this.standings.values());
    if (commitIndex !== undefined) this.goal = { commitIndex, fromUs };
  }

  /** Whether the leader changed so recently that it has had too little time to send a snapshot. */
  private isRestless(nowUs: Micros): boolean {
    return nowUs - this.leadership.sinceUs < this.patienceUs / 2;
  }

  private overdue(): Laggard[] {
    return this.isRestless(this.lastUs) ? [] : this.laggards().filter((laggard) => this.isOverdue(laggard));
  }

  private isOverdue({ waitedUs }: Laggard): boolean {
    return waitedUs > this.patienceUs;
  }

  private laggards(): Laggard[] {
    const { goal, lastUs } = this;
    if (goal === undefined || this.excuse !== undefined) return [];
    return [...this.standings]
      .filter(([, { commitIndex }]) => commitIndex < goal.commitIndex)
      .map(([node, standing]) => ({
        node,
        standing,
        goal,
        waitedUs: this.health.usableUs(Math.max(standing.sinceUs, goal.fromUs), lastUs),
      }));
  }

  private anomalyOf({ node, standing, goal, waitedUs }: Laggard): Anomaly {
    const ahead = [...this.standings].filter(([, { commitIndex }]) => commitIndex >= goal.commitIndex);
    const others = enumerated(ahead.map(([other]) => other).sort());
    const traitors = [...this.health.traitors].sort();
    const healed = `all ${traitors.length > 0 ? 'other faults' : 'faults'} were healed`;
    return {
      kind: LEFT_BEHIND_RULE,
      title: `${node} stayed at commit index ${standing.commitIndex} ${traitors.length > 0 ? `with ${enumerated(traitors)} as ${traitors.length > 1 ? 'traitors' : 'a traitor'} and ` : ''}after ${healed}, although ${others} had reached ${goal.commitIndex}`,
      story: [
        `${showTime(standing.sinceUs)}: ${node} reported commit index ${standing.commitIndex}.`,
        `${showTime(goal.fromUs)}: ${healed}, and half of the ${traitors.length > 0 ? 'honest nodes' : 'nodes'} had reached commit index ${goal.commitIndex}.`,
        `${showTime(this.lastUs)}: ${node} had made no progress for ${formatDuration(waitedUs)}. The limit is ${formatDuration(this.patienceUs)}.`,
      ],
      operations: [],
      nodes: [node],
      // Date the anomaly at the moment when it became certain, so that the report's story presents earlier failures as
      // its cause.
      fromUs: this.lastUs,
      toUs: this.lastUs,
      waited: { fromUs: standing.sinceUs, toUs: this.lastUs },
    };
  }
}

interface Laggard {
  readonly node: NodeId;
  readonly standing: Standing;
  readonly goal: Goal;
  /** Time without progress since the goal was set. */
  readonly waitedUs: Micros;
}

/** For a reason that lies in the adapter, so that no other run would be judged either. */
function notTestable(why: string): CheckResult {
  return notJudged(CATCH_UP_CHECK, why, { [NOT_TESTED]: why });
}

function notAdded(node: NodeId, sinceUs: Micros, { timeUs, probe }: FaultEvent): Anomaly {
  return {
    kind: 'not-added',
    title: `${node} did not become a member again and made no progress for ${formatDuration(timeUs - sinceUs)}, although no other fault was active`,
    story: [
      `From ${showTime(sinceUs)} on, the leader was asked again and again to add ${node}, whose commit index stayed the same.`,
      `${showTime(timeUs)}: the last attempt failed: ${probe.detail}.`,
    ],
    operations: [],
    nodes: [node],
    fromUs: timeUs,
    toUs: timeUs,
    waited: { fromUs: sinceUs, toUs: timeUs },
  };
}
