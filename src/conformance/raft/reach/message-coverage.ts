import type { Reached } from '../../../core/contracts/coverage.js';
import type { LogListener, LogPlace, NodeFacts } from '../../../core/contracts/message-log.js';
import { lastSlotIn, outcomeOf, type RaftFacts, type RaftMessage } from '../../../core/history/raft/facts.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import type { Micros } from '../../../core/kernel/units.js';
import { MESSAGE_POINTS } from './message-points.js';

type Point = keyof typeof MESSAGE_POINTS;

interface Entry {
  readonly term: number;
  readonly index: number;
}

/** What a leader's messages show of its log. */
interface Leadership {
  readonly term: number;
  /** The lowest index known to have an entry of `term`. */
  firstOwn: number;
  /** The highest index known to have an entry of an earlier term. */
  lastFormer: number;
  isSuperseded: boolean;
}

/** What the messages prove of one process of a node. Only the vote outlasts a restart. */
interface Process {
  /** The highest term that it has sent. */
  term: number;
  vote?: { readonly term: number; readonly candidate: NodeId; readonly isBeforeRestart: boolean } | undefined;
  leads?: Leadership;
  /** The latest term in which it has acknowledged a leader's request. */
  follows?: number;
  /** The last entry that it has acknowledged to that entry's own leader, or has sent as that leader. */
  held?: Entry;
  /** By sender: the delivered vote request, and the delivered AppendEntries, with the highest term. */
  readonly asked: Map<NodeId, RaftFacts>;
  readonly offered: Map<NodeId, number>;
}

/** How many terms without a leader are remembered. */
const MOST_CAMPAIGNS = 64;

/**
 * Counts the situations of Raft that the messages prove, so it may miss some.
 * Its memory depends only on the number of nodes and groups.
 */
export class MessageCoverage {
  private readonly reached = new Map<string, { times: number; readonly firstUs: Micros }>();

  /** Follows the log of one more Raft group. */
  ofGroup(): LogListener<RaftMessage> {
    return new GroupCoverage((point, firstUs) => getOrAdd(this.reached, point, () => ({ times: 0, firstUs })).times++);
  }

  conclude(): Reached[] {
    return Object.entries(MESSAGE_POINTS).map(([key, point]) => ({ ...point, times: 0, ...this.reached.get(key) }));
  }
}

class GroupCoverage implements LogListener<RaftMessage> {
  private nowUs: Micros = 0;
  private readonly processes = new Map<NodeId, Process>();
  /** The candidates of the terms after {@link ledTerm}. */
  private readonly campaigns = new Map<number, Set<NodeId>>();
  /** The latest term with a leader. */
  private ledTerm: number | undefined;
  /** The highest commit index that a leader has announced, with that leader's term. */
  private committed: Entry = { term: 0, index: 0 };

  constructor(private readonly onReached: (point: Point, timeUs: Micros) => void) {}

  noted(node: NodeId, { started }: NodeFacts): void {
    if (!started) return;
    // A server that rejoins with an empty disk counts as a new server.
    const vote = started.mayHaveForgotten ? undefined : this.processes.get(node)?.vote;
    this.processes.set(node, { ...newProcess(), vote: vote && { ...vote, isBeforeRestart: true } });
  }

  sent(parts: readonly RaftMessage[]): void {
    for (const message of parts) {
      const { from, to, type, facts, sentUs, isFormer } = message;
      if (isFormer || !showsTerm(message)) continue;
      const own = getOrAdd(this.processes, from, newProcess);
      this.nowUs = sentUs;
      if (own.term === 0 && own.vote?.isBeforeRestart && own.vote.term === facts.epoch) this.reach('restartVoted');
      own.term = Math.max(own.term, facts.epoch);
      if (type === 'RequestVote') this.campaigned(from, own, facts);
      else if (type === 'RequestVoteResponse') this.voted(own, to, facts);
      else if (type === 'AppendEntries') this.offered(own, facts);
      else if (type === 'AppendEntriesResponse') this.answered(from, own, to, facts);
      else if (type === 'InstallSnapshot') this.reach('followerBehindSnapshot');
    }
  }

  delivered(parts: readonly RaftMessage[], { timeUs = this.nowUs }: LogPlace): void {
    this.nowUs = timeUs;
    for (const message of parts) if (showsTerm(message)) this.arrived(message);
  }

  private reach(point: Point): void {
    this.onReached(point, this.nowUs);
  }

  private campaigned(node: NodeId, own: Process, { epoch: term, holds }: RaftFacts): void {
    if (term <= (own.vote?.term ?? 0)) return;
    own.vote = { term, candidate: node, isBeforeRestart: false };
    if (this.committed.term < term && (holds?.slot ?? Infinity) < this.committed.index) this.reach('staleCandidate');
    if (term > (this.ledTerm ?? 0) && this.campaigns.size < MOST_CAMPAIGNS)
      getOrAdd(this.campaigns, term, () => new Set()).add(node);
  }

  private voted(own: Process, candidate: NodeId, { epoch: term, promised, refused }: RaftFacts): void {
    const { vote, held } = own;
    const request = own.asked.get(candidate);
    if (promised) {
      this.reach('voteGranted');
      own.vote = { term, candidate, isBeforeRestart: false };
    }
    if (!refused || !request) return;
    if (request.epoch < term) this.reach('voteLowerTerm');
    if (request.epoch !== term) return;
    const { epoch: lastLogTerm = Infinity, slot: lastLogIndex = Infinity } = request.holds ?? {};
    if (vote?.term === term && vote.candidate !== candidate) this.reach('voteTaken');
    else if (held && (lastLogTerm - held.term || lastLogIndex - held.index) < 0) this.reach('voteStaleLog');
  }

  private offered(own: Process, { epoch: term, holds, proposed, epochs = [], committed }: RaftFacts): void {
    const leaderCommit = committed?.upTo ?? 0;
    if (term < own.term) return;
    const leads = own.leads?.term === term ? own.leads : this.elected(own, term);
    if (!leads.isSuperseded && term < (this.ledTerm ?? 0)) {
      leads.isSuperseded = true;
      this.reach('twoLeaders');
    }
    const note = (index: number, entryTerm: number | undefined): void => {
      if (entryTerm === term) {
        leads.firstOwn = Math.min(leads.firstOwn, index);
        if (own.held?.term !== term || own.held.index < index) own.held = { term, index };
      } else if (entryTerm && entryTerm < term) leads.lastFormer = Math.max(leads.lastFormer, index);
    };
    if (holds?.slot) note(holds.slot, holds.epoch);
    if (proposed?.slot !== undefined) for (const [at, epoch] of epochs.entries()) note(proposed.slot + at, epoch);
    if (leaderCommit <= this.committed.index) return;
    if (this.committed.index >= leads.firstOwn - 1) this.reach('committedOwn');
    else if (this.committed.index < leads.lastFormer && leaderCommit >= leads.firstOwn) this.reach('committedFormer');
    this.committed = { term, index: leaderCommit };
  }

  private elected(own: Process, term: number): Leadership {
    if (this.ledTerm !== undefined && this.ledTerm < term) this.reach('leaderChange');
    this.ledTerm = Math.max(this.ledTerm ?? 0, term);
    for (const [earlier, candidates] of this.campaigns) {
      if (earlier < term && candidates.size > 1) this.reach('splitVote');
      if (earlier <= term) this.campaigns.delete(earlier);
    }
    own.leads = { term, firstOwn: Infinity, lastFormer: 0, isSuperseded: false };
    return own.leads;
  }

  private answered(node: NodeId, own: Process, leader: NodeId, facts: RaftFacts): void {
    const [term, success, matchIndex = 0] = [facts.epoch, outcomeOf(facts), facts.accepted?.upTo];
    const offeredTerm = own.offered.get(leader);
    if (success === false && offeredTerm !== undefined && offeredTerm <= term)
      this.reach(offeredTerm < term ? 'rejectedLowerTerm' : 'rejectedLog');
    if (!success || offeredTerm !== term) return;
    if (own.follows !== term && own.vote?.term === term && own.vote.candidate === node)
      this.reach('electionLostToLeader');
    own.follows = term;
    const { leads } = this.processes.get(leader) ?? {};
    if (leads?.term !== term || matchIndex < leads.firstOwn) return;
    const { held = { term, index: 0 } } = own;
    // The node now has an entry of this term at an index where it had one of an earlier term.
    if (held.term < term && held.index >= leads.firstOwn) this.reach('truncated');
    if (held.term < term || (held.term === term && held.index < matchIndex)) own.held = { term, index: matchIndex };
  }

  private arrived({ from: peer, to, type, facts }: RaftMessage): void {
    const { epoch: term } = facts;
    const own = getOrAdd(this.processes, to, newProcess);
    const { vote, leads, held } = own;
    if (term < own.term) this.reach('staleMessage');
    if (type === 'RequestVote') {
      if (term >= (own.asked.get(peer)?.epoch ?? 0)) own.asked.set(peer, facts);
      if (term < own.term) return;
      if (own.follows === term && own.offered.get(peer) !== term) this.reach('askedInLedTerm');
      if (vote?.isBeforeRestart && vote.term === term && vote.candidate !== peer) this.reach('askedAfterRestart');
    } else if (type === 'RequestVoteResponse') {
      if (facts.promised && (term < own.term || leads?.term === term || own.follows === term)) this.reach('grantLate');
    } else if (type === 'AppendEntriesResponse') {
      if (leads?.term === own.term && term < own.term) this.reach('ackFormerTerm');
    } else if (type === 'AppendEntries') {
      own.offered.set(peer, Math.max(term, own.offered.get(peer) ?? 0));
      const end = lastSlotIn(facts);
      if (end === undefined || term < own.term || !held || held.index <= end) return;
      if (held.term === term && facts.carries) this.reach('outrun');
      if ((facts.committed?.upTo ?? 0) > end) this.reach('commitBeyondVerified');
    }
  }
}

function newProcess(): Process {
  return { term: 0, asked: new Map(), offered: new Map() };
}

/** The term of a pre-vote is not its sender's. Nor need that of an unknown message be. */
function showsTerm({ type, facts }: RaftMessage): boolean {
  return type !== 'Other' && !facts.isTentative;
}
