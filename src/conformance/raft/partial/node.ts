import type { PartialMessage, PartialTraceEvent } from '../../../core/history/raft/schema.js';
import { majority, type NodeId } from '../../../core/kernel/ids.js';
import type { RecordedConfigurations, VoterLists } from './configurations.js';
import { KnownLog } from './known-log.js';
import { type Leadership, ownTerm } from './leaderships.js';
import type { RecordedEventKinds } from './observed.js';
import { mergeStates, type PossibleState, UNKNOWN_STATE } from './possible-state.js';
import { ANY_RANGE, atLeast, hull, type Range } from './range.js';

export type RequestVote = Extract<PartialMessage, { readonly type: 'RequestVote' }>;
type AppendEntries = Extract<PartialMessage, { readonly type: 'AppendEntries' }>;

/** What a node has on disk, as far as its trace records it. */
export interface DurableState {
  readonly term: number | undefined;
  readonly vote: NodeId | null | undefined;
  /** Index up to which the log is durable. */
  lastIndex: number | undefined;
}

/**
 * The variables that a restart may roll back, and whose new values an election does not reveal. See {@link
 * PartialNode.statesIfRestartedBeforeElection}.
 */
export type RollbackVariable = 'log' | 'commit' | 'applied';

/**
 * Maximum length of {@link PartialNode.waiting}. If more messages are waiting, the check allows the node to append any
 * entries.
 */
const MOST_WAITING = 64;

/** What is known about one node: its possible states, and the messages that it received since its last restart. */
export class PartialNode {
  states: readonly PossibleState[] = [UNKNOWN_STATE];
  /** Possible states before the current event. {@link states} may already include a part of the event. */
  before: readonly PossibleState[] = this.states;
  /** Number of the current event in the node's trace, starting at 1. */
  eventNumber = 0;
  /** File and line of the current event. */
  private place = '';
  /**
   * Whether the current step came from the same trace line as the previous one. If so, nothing unrecorded can have
   * happened between them.
   */
  continuesLine = false;
  /** Number of the current step. One event (a line of the trace) may yield several steps. */
  private stepNumber = 0;
  /** How many of the node's leaderships have begun so far. */
  private leaderships = 0;
  /** The variables that the node has not recorded since its latest leadership began. */
  readonly unseenSinceElection = new Set<RollbackVariable>();
  /** Whether the current step contradicts itself. */
  isImpossible = false;
  /** Number of restarts that are not recorded, but must have happened. */
  unseenRestarts = 0;
  /** How many of the restarts that the run knows of have excused a step. */
  usedRestarts = 0;
  /** The node's term before a recorded restart. Kept until the new process records its own term. */
  termBeforeStart: number | undefined;
  /** The node's last known vote. It is kept across recorded restarts. */
  lastVote: { readonly term: number; readonly candidate: NodeId; readonly isBeforeStart?: true } | undefined;
  /** The latest term that the current process has led. */
  lastLed: number | undefined;
  /** The latest term in which the node has acted as leader, and which must therefore be on its disk. */
  storedTerm = 0;
  /** Whether the current process has recorded a commit index above 0. */
  hasCommitted = false;
  /** Whether the node's trace includes the start of the current process. */
  started = false;
  restarted = false;
  /** The last received message. */
  inbox: { readonly from: NodeId; readonly message: PartialMessage } | null = null;
  /** The terms seen in received messages. */
  readonly heard = new Set<number>();
  /** Received vote requests, by term and candidate. */
  readonly asked = new Map<number, Map<NodeId, RequestVote>>();
  /** The vote requests that the node may have been allowed to grant when they arrived, as `${term} ${candidate}`. */
  readonly grantable = new Set<string>();
  /** The nodes whose votes this node received, by term. */
  readonly grants = new Map<number, Set<NodeId>>();
  /** Highest index that each follower acknowledged, by term and follower. */
  readonly acknowledged = new Map<number, Map<NodeId, number>>();
  /** The terms in which the node was a candidate. */
  readonly campaigned = new Set<number>();
  /** Whether the node was a candidate in a term that the trace does not record. */
  campaignedInUnknownTerm = false;
  /** The terms that the node led. */
  readonly led = new Set<number>();
  /** The terms in which the node received a message from the leader. */
  readonly followed = new Set<number>();
  /** The highest index that each leader sent this node. Infinite if the messages' indexes are not recorded. */
  readonly offered = new Map<NodeId, number>();
  /** The highest index that any leader sent this node, ignoring messages that have neither entries nor an index. */
  offeredEntries = 0;
  /**
   * The term of the last entry of each leader's message, keyed by `${term} ${index}`: the message's term and that
   * entry's index.
   */
  readonly leadersTerms = new Map<string, number>();
  /** The highest index of any snapshot that the node received. */
  offeredSnapshot = -1;
  /** Highest commit index that the received messages allow. */
  allowedCommit = 0;
  /**
   * Summarizes the AppendEntries of the latest term: the highest `leaderCommit` (`commit`), and the highest index up to
   * which they establish that the logs match (`matched`).
   */
  private leaderCommit: { readonly term: number; readonly commit: number; readonly matched: number } | undefined;
  /**
   * The received AppendEntries of the latest term whose entries the node may still append. One append may cover several
   * of them. Undefined if there were more than {@link MOST_WAITING}.
   */
  waiting: AppendEntries[] | undefined = [];
  /** The commit index that the node last recorded as leader, with the term that it was leading. */
  committedIn: { readonly term: number; readonly index: number } | undefined;
  /** The term that the node last entered. */
  entered: number | undefined;
  /**
   * A term that the node has entered since its last receipt, although no received message carried that term. Only a
   * candidacy can explain it.
   */
  unexplained: number | undefined;
  /** Nodes whose votes count, if the node records them or if they never change. */
  voters: VoterLists | undefined;
  /** The term in which the node last recorded a change of its voters. */
  newVotersIn: number | undefined;
  durable: DurableState | null = null;
  /**
   * True for each field of {@link durable} that neither the node's start nor a later sync has recorded. The disk may
   * then hold a higher value than the check knows.
   */
  recoveredUnseen = { term: false, lastIndex: false };
  /** The highest `joinedIndex` of the node's starts. Each loss of a disk raises it. */
  joinedIndex = 0;
  /** The last index that the node's snapshot covers. */
  snapshotIndex = 0;

  constructor(
    readonly id: NodeId,
    nodes: readonly NodeId[] | undefined,
    readonly observed: RecordedEventKinds,
    /** Undefined if the trace records no configurations. */
    private readonly configurations?: RecordedConfigurations,
    /** Set if any of the voters may have left unseen, but never so many that fewer remained. */
    private readonly fewestVoters = Number.POSITIVE_INFINITY,
  ) {
    this.voters = nodes && [nodes];
  }

  /** The latest leadership that has begun. */
  private get leadership(): Leadership | undefined {
    return this.observed.leaderships.all[this.leaderships - 1];
  }

  /** The leadership that begins with the current step. */
  get newLeadership(): Leadership | undefined {
    return this.leadership?.first === this.stepNumber ? this.leadership : undefined;
  }

  /** Whether the node led before the current step, and still leads the same term at this step or a later one. */
  get keepsLeading(): boolean {
    const { leadership, stepNumber } = this;
    return leadership !== undefined && leadership.first < stepNumber && stepNumber <= leadership.last;
  }

  /** Whether a restart that the trace does not record may explain the current step. */
  get mayHaveRestarted(): boolean {
    return !this.observed.has('starts') && !this.keepsLeading && !this.isImpossible;
  }

  /**
   * The states that a leader may be in if it had an unrecorded restart before its election. Empty if that is
   * impossible.
   */
  statesIfRestartedBeforeElection(): PossibleState[] {
    if (this.observed.has('starts') || !this.keepsLeading || this.isImpossible) return [];
    const unseen = this.unseenSinceElection;
    return this.states.map((state) => ({
      ...state,
      ...(unseen.has('log') && { log: KnownLog.unknown.reaching(unseen.has('commit') ? 0 : state.commit.from) }),
      ...(unseen.has('commit') && { commit: ANY_RANGE }),
      ...(unseen.has('applied') && { applied: ANY_RANGE }),
    }));
  }

  /** Whether the node's trace has every message that the current process received. */
  get receives(): boolean {
    return this.observed.has('receives') && this.started;
  }

  /** Whether the node's trace has every vote request and every vote response that the current process received. */
  get receivesVotes(): boolean {
    return this.receives || (this.observed.has('votes') && this.started);
  }

  /** Whether the node's trace shows how far each follower has acknowledged the log to the current process. */
  get receivesAcknowledgements(): boolean {
    return this.observed.has('acknowledgements') && this.started;
  }

  /**
   * Advances the step and event counters; called for each step. Returns whether the step comes from a new line of the
   * trace, since only lines count as events. At a new line, it also allows for log changes that the node did not
   * record.
   */
  count(event: PartialTraceEvent): boolean {
    this.stepNumber++;
    if (this.observed.leaderships.all[this.leaderships]?.first === this.stepNumber) {
      this.leaderships++;
      this.unseenSinceElection.add('log').add('commit').add('applied');
    }
    const place = `${event.file} ${event.line}`;
    this.continuesLine = place === this.place;
    if (this.continuesLine) return false;
    this.eventNumber++;
    this.place = place;
    if (!this.observed.has('appends')) {
      // The log can only have grown if the node is still in the term that it has led: no other node replaces its
      // entries in that term (§5.3).
      const led = this.newLeadership === undefined ? this.leadership?.term : undefined;
      const staysIn = ({ term }: PossibleState) => term.from === led && ownTerm(event) === led;
      this.states = this.states.map((state) => this.aged(state, this.keepsLeading || staysIn(state)));
    }
    this.before = this.states;
    return true;
  }

  /**
   * Widens a state to allow for changes of the log that the node did not record. If `onlyGrows`, no entry can have been
   * replaced.
   */
  private aged(state: PossibleState, onlyGrows: boolean): PossibleState {
    const { log, commit, roles } = state;
    // The node may have replaced all uncommitted entries.
    if (!this.receives && !onlyGrows) return { ...state, log: log.open(commit.from, atLeast(commit.from)) };
    if (this.receives && !roles.includes('leader') && this.observed.has('roles')) return state;
    return { ...state, log: log.open(Number.POSITIVE_INFINITY, atLeast(log.lastIndex.from)) };
  }

  /** The possible terms of the node's entry at `index` in this state. */
  termAt({ log, term }: PossibleState, index: number): Range {
    return log.termAt(index, index <= this.observed.seededTo ? Number.POSITIVE_INFINITY : term.to);
  }

  /** The highest term that any of the node's entries may have in this state. */
  ceiling({ term }: PossibleState): number {
    return this.observed.seededTo > 0 ? Number.POSITIVE_INFINITY : term.to;
  }

  become(states: readonly PossibleState[]): void {
    this.states = mergeStates(states);
  }

  /** Notes a completed sync. Fields that the sync does not mention stay as durable as before. */
  synced({
    term,
    votedFor,
    lastIndex,
  }: Partial<DurableState> & { readonly votedFor?: NodeId | null | undefined }): void {
    const { durable } = this;
    this.recoveredUnseen.term &&= term === undefined;
    this.recoveredUnseen.lastIndex &&= lastIndex === undefined;
    this.durable = {
      term: term ?? durable?.term,
      vote: term === undefined && votedFor === undefined ? durable?.vote : votedFor,
      lastIndex: lastIndex ?? durable?.lastIndex,
    };
  }

  /** Notes that the entries after `index` may have left the disk. */
  keepsOnly(index: number): void {
    const { durable } = this;
    if (durable?.lastIndex !== undefined) durable.lastIndex = Math.min(durable.lastIndex, index);
  }

  /** The term of the node's entry at `index`, if all its possible states agree on it. */
  knownTermAt(index: number): number | undefined {
    const { from, to } = this.states.map(({ log }) => log.termAt(index, Number.POSITIVE_INFINITY)).reduce(hull);
    return from === to ? from : undefined;
  }

  restartUnseen(): void {
    this.unseenRestarts++;
    this.lastVote = undefined;
    this.begin();
  }

  /** Forgets the messages and elections of the previous process. Called at a restart. */
  begin(): void {
    this.inbox = null;
    this.heard.clear();
    this.asked.clear();
    this.grantable.clear();
    this.grants.clear();
    this.acknowledged.clear();
    this.campaigned.clear();
    this.campaignedInUnknownTerm = false;
    this.led.clear();
    this.lastLed = undefined;
    this.followed.clear();
    this.offered.clear();
    this.offeredSnapshot = -1;
    this.allowedCommit = 0;
    this.leaderCommit = undefined;
    this.waiting = [];
    this.entered = undefined;
    this.unexplained = undefined;
    this.offeredEntries = 0;
    this.leadersTerms.clear();
    this.committedIn = undefined;
    this.hasCommitted = false;
  }

  /** Notes a message whose entries the node may append. */
  noteWaiting(message: AppendEntries): void {
    if (this.waiting === undefined) return;
    const latest = this.waiting[0]?.term ?? message.term;
    if (message.term < latest) return;
    if (message.term > latest) this.waiting = [];
    if (this.waiting.length === MOST_WAITING) this.waiting = undefined;
    else this.waiting.push(message);
  }

  /** Whether any follower has acknowledged `index` to this process. */
  wasAcknowledged(index: number): boolean {
    return [...this.acknowledged.values()].some((followers) => Math.max(...followers.values()) >= index);
  }

  /**
   * Updates {@link allowedCommit} from an AppendEntries. A follower may commit up to the leader's commit index, but
   * only as far as its log is known to match the leader's (Figure 2).
   */
  noteLeaderCommit(term: number, commit: number, matched: number): void {
    const known = this.leaderCommit;
    if (known === undefined || term > known.term) this.leaderCommit = { term, commit, matched };
    else if (term === known.term) {
      this.leaderCommit = { term, commit: Math.max(known.commit, commit), matched: Math.max(known.matched, matched) };
    }
    const latest = this.leaderCommit ?? { commit, matched };
    const allowed = Math.min(latest.commit, latest.matched);
    this.allowedCommit = Math.max(this.allowedCommit, allowed, Math.min(commit, matched));
  }

  /**
   * Whether the nodes for which `has` is true may be a majority of the voters, if the node is in this state. Always
   * true if the voters are unknown.
   *
   * @param elected term of the election, if the question is whether the node won one
   */
  isQuorum(state: PossibleState, has: (peer: NodeId) => boolean, elected?: number): boolean {
    const possible = this.possibleVoters(state, elected);
    const hasMajority = (list: readonly NodeId[]) =>
      list.filter(has).length >= majority(Math.min(list.length, this.fewestVoters));
    return possible?.some((lists) => lists.every(hasMajority)) ?? true;
  }

  /**
   * The configurations that the node may be using in this state, to count majorities. Undefined if they are unknown.
   */
  possibleVoters(state: PossibleState, elected?: number): readonly VoterLists[] | undefined {
    if (this.voters !== undefined) return [this.voters];
    // Derive the configuration from the log only if all appends are recorded. An unrecorded append may change it.
    return this.observed.has('appends')
      ? this.configurations?.usedBy(state.log, this.ceiling(state), elected)
      : undefined;
  }
}
