import type { NodeWords } from '../../../core/contracts/node-words.js';
import type { NodeStatus } from '../../../core/history/events.js';
import { leadersIn } from '../../../core/history/leaders.js';
import type { QuiescenceEvent } from '../../../core/history/liveness-events.js';
import { count, enumerated } from '../../../core/kernel/count.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { formatDuration, type Micros } from '../../../core/kernel/units.js';
import type { HealthTracker } from '../health.js';
import type { NodesReturnGoal } from './absent-nodes.js';
import type { MembershipEvidence } from './members.js';
import type { ConvergenceGoal, PendingRequest, UnmetGoal } from './pending.js';
import type { LatestStatuses } from './statuses.js';

/** All limits are multiples of the election time. */
const LIMITS = {
  /**
   * How long one leader must stay. That is enough to see a needless election, which would begin within one election
   * time of the last request.
   */
  quiet: 1.25,
  /** Time until the nodes must agree. */
  patience: 10,
  poll: 0.25,
} as const;

/**
 * The check fails once this many leaders in a row have been replaced. A leader counts only if other nodes had followed
 * it.
 */
const NEEDLESS = 5;

const NO_FOLLOWERS: UnmetGoal = { rule: 'not-following', weight: 'warning', said: 'the nodes had not settled' };

export interface SettledOptions {
  readonly nodes: readonly NodeId[];
  readonly words: NodeWords;
  readonly electionUs: Micros;
  /**
   * What is expected of the leader. `none`: the nodes report no leader. `any`: leaders may come and go. `lasting`: one
   * leader must stay. `promised`: like `lasting`, and the adapter promises it.
   */
  readonly leader: 'none' | 'any' | 'lasting' | 'promised';
  /** How long a leader stayed on average under load. */
  readonly meanLeadUs: Micros;
  /** Whether the adapter allows a node to stay down after a fault. Default: false. */
  readonly mayStayDown?: boolean;
  /** How many traitors the system tolerates. Default: 0. */
  readonly traitors?: number;
}

/** The goal that, without load and faults, every node answers and belongs to the cluster, and one leader stays. */
export class SettledGoal implements ConvergenceGoal {
  /** The latest status in which each node was up. It is kept because a node may miss a poll on a busy machine. */
  private readonly answers = new Map<NodeId, NodeStatus>();
  private polls: { readonly firstUs: Micros; readonly lastUs: Micros } | undefined;
  /** The latest leader that the other nodes followed, and since when. */
  private lead: { readonly node: NodeId; readonly term: number | undefined; readonly sinceUs: Micros } | undefined;
  private firstTerm: number | undefined;
  private replaced = 0;
  private isMet = false;

  constructor(
    private readonly health: HealthTracker,
    private readonly members: MembershipEvidence,
    private readonly statuses: LatestStatuses,
    private readonly options: SettledOptions,
    private readonly comeback?: NodesReturnGoal,
  ) {}

  observe(event: QuiescenceEvent): void {
    if (event.kind !== 'statuses') return;
    this.comeback?.observe(event);
    const { timeUs } = event;
    for (const node of this.options.nodes) {
      const status = this.statuses.of(node);
      if (status.up) this.answers.set(node, status);
      this.members.observeStatus(node, status);
    }
    const { leader, electionUs } = this.options;
    this.polls = { firstUs: this.polls?.firstUs ?? timeUs, lastUs: timeUs };
    const [node] = this.leaders();
    const isFollowed = node !== undefined && this.dissenters(node).length < this.options.nodes.length / 2;
    const term = node === undefined ? undefined : this.termOf(node);
    if (isFollowed && (node !== this.lead?.node || term !== this.lead.term)) {
      if (this.lead) this.replaced++;
      else this.firstTerm = term;
      this.lead = { node, term, sinceUs: timeUs };
    }
    const mustLast = leader === 'lasting' || leader === 'promised';
    const hasLasted =
      !mustLast || this.mayFollowTraitor() || timeUs - (this.lead?.sinceUs ?? timeUs) >= LIMITS.quiet * electionUs;
    this.isMet = hasLasted && this.missing() === undefined;
  }

  pending(): PendingRequest | undefined {
    return this.isMet || this.lack()
      ? undefined
      : { kind: 'statuses', pauseUs: Math.ceil(LIMITS.poll * this.options.electionUs) };
  }

  lack(): UnmetGoal | undefined {
    const { polls, health, options } = this;
    if (this.isMet || !polls) return undefined;
    if (this.replaced >= NEEDLESS && options.leader !== 'any') return this.restless(polls.lastUs - polls.firstUs);
    const stayedDown = this.comeback?.lack();
    if (stayedDown) return stayedDown;
    // The time limit restarts with each new leader, and does not run while a node may still come back.
    const fromUs = Math.max(
      polls.firstUs,
      this.comeback?.absentUs ?? 0,
      this.replaced < NEEDLESS ? (this.lead?.sinceUs ?? 0) : 0,
    );
    const limitUs = LIMITS.patience * options.electionUs;
    const isOver = health.usableUs(fromUs, polls.lastUs) >= limitUs || polls.lastUs - fromUs >= 5 * limitUs;
    const missing = isOver ? (this.missing() ?? NO_FOLLOWERS) : undefined;
    return missing && { ...missing, said: `after ${formatDuration(polls.lastUs - polls.firstUs)}, ${missing.said}` };
  }

  /** Describes the met goal: "all 3 nodes were up, and n1 stayed the leader". */
  get held(): string {
    const { nodes, leader, words } = this.options;
    const all =
      nodes.length === 1
        ? 'the node was up'
        : `all ${nodes.length} ${this.health.copied.size > 0 ? 'honest ' : ''}nodes were up`;
    if (leader === 'none' || !this.lead) return all;
    const ahead = this.waitingAhead(this.lead.node);
    const waiting =
      ahead.length > 0 ? ` (${enumerated(ahead)} waited for a later ${words.term}, which too few nodes wanted)` : '';
    return `${all}, and ${this.lead.node} ${leader === 'any' ? 'was' : 'stayed'} the ${words.leader}${waiting}`;
  }

  /** Whether the goal was met without some nodes, which wait for a later term. */
  get hasWaitingNodes(): boolean {
    return this.lead !== undefined && this.waitingAhead(this.lead.node).length > 0;
  }

  private missing(): UnmetGoal | undefined {
    const { nodes, leader: rule, words } = this.options;
    const silent = nodes.filter((node) => !this.answers.has(node));
    if (silent.length > 0)
      return {
        rule: 'silent',
        weight: this.options.mayStayDown ? 'warning' : 'unknown',
        said: `${enumerated(silent)} did not answer`,
      };
    if (rule === 'none' || this.mayFollowTraitor()) return undefined;
    const [leader] = this.leaders();
    if (leader === undefined) {
      const weight = rule === 'promised' ? 'invalid' : 'warning';
      return { rule: 'no-leader', weight, said: `no node was the ${words.leader}` };
    }
    const outside = nodes.filter(
      (node) => !this.statuses.of(node).holdsNoReplica && !this.members.hasJoined(node, leader),
    );
    if (outside.length > 0) {
      const signs = `named that cluster's ${words.leader} or reported its progress`;
      const said = `${enumerated(outside)} had shown no sign of having joined the cluster of ${leader}: ${outside.length > 1 ? 'they' : 'it'} never ${signs}`;
      return { rule: 'not-joined', weight: 'unknown', said };
    }
    const dissenters = rule === 'any' ? [] : this.dissenters(leader);
    const said = `${enumerated(dissenters)} did not follow the ${words.leader} ${leader}`;
    return dissenters.length > 0 ? { rule: 'not-following', weight: 'warning', said } : undefined;
  }

  /**
   * The failure for too many leader changes. It is only a warning if the protocol seems to rotate leaders by design,
   * which it would then also do under load.
   */
  private restless(tookUs: Micros): UnmetGoal {
    const { leader, words, meanLeadUs } = this.options;
    const terms =
      this.firstTerm === undefined ? '' : `, and the ${words.term} rose from ${this.firstTerm} to ${this.lead?.term}`;
    const said = `the ${words.leader} was replaced ${count(this.replaced, 'time')} in ${formatDuration(tookUs)}${terms}`;
    const isNeedless = leader === 'promised' || (leader === 'lasting' && meanLeadUs > (2 * tookUs) / this.replaced);
    const { firstUs = 0, lastUs = 0 } = this.polls ?? {};
    const isMachineCalm = this.health.lostUs(firstUs, lastUs) < tookUs / 10;
    return { rule: 'needless-election', said, weight: isNeedless && isMachineCalm ? 'invalid' : 'warning' };
  }

  /** The nodes that lead, the highest term first. */
  private leaders(): NodeId[] {
    return leadersIn(this.answers, this.health.copied).map(({ node }) => node);
  }

  private termOf(leader: NodeId): number | undefined {
    return leadersIn(this.answers, this.health.copied).find(({ node }) => node === leader)?.term;
  }

  /** Whether all honest nodes follow somebody, and their statuses do not say whom. */
  private mayFollowTraitor(): boolean {
    const isFollowing = ({ role, leader }: NodeStatus) => role === 'follower' && leader === undefined;
    return this.health.copied.size > 0 && [...this.answers.values()].every(isFollowing);
  }

  /**
   * The nodes that have given up on `leader` alone. Where f nodes may lie, the others join a view change only once f+1
   * ask for it, and a node never returns to an earlier view (PBFT §4.5.2). So up to f correct nodes may wait for ever.
   */
  private waitingAhead(leader: NodeId): NodeId[] {
    const { nodes, traitors = 0 } = this.options;
    const leaderTerm = this.termOf(leader) ?? Infinity;
    const ahead = nodes.filter((node) => {
      const { role, term = -Infinity } = this.answers.get(node) ?? {};
      return role === 'candidate' && term > leaderTerm;
    });
    return ahead.length <= traitors ? ahead : [];
  }

  /** The nodes whose status shows that they do not follow `leader`, although they should. */
  private dissenters(leader: NodeId): NodeId[] {
    const ahead = this.waitingAhead(leader);
    return this.options.nodes.filter((node) => {
      const { role = 'follower', leader: named = leader } = this.answers.get(node) ?? {};
      return node !== leader && !ahead.includes(node) && (role !== 'follower' || named !== leader);
    });
  }
}
