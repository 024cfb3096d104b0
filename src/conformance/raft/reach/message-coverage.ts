import type { Reached } from '../../../core/contracts/coverage.js';
import type { PartialMessage, PartialTraceEvent } from '../../../core/history/raft/schema.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { MessageOf } from '../../quorum/raft/context.js';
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
  readonly asked: Map<NodeId, MessageOf<'RequestVote'>>;
  readonly offered: Map<NodeId, number>;
}

/** How many terms without a leader are remembered. */
const MOST_CAMPAIGNS = 64;

/**
 * Counts the situations of Raft in a trace that the network recorded. It counts only those that the messages prove, so it
 * may miss some. Its memory depends only on the number of nodes and groups.
 */
export class MessageCoverage {
  private readonly groups = new Map<string, GroupCoverage>();
  private readonly reached = new Map<string, { times: number; readonly firstUs: Micros }>();
  private nowUs: Micros = 0;

  /** Each Raft group has a `file` of its own. */
  observe(event: PartialTraceEvent): void {
    this.nowUs = event.timeUs ?? this.nowUs;
    getOrAdd(this.groups, event.file, () => new GroupCoverage(this.reach)).observe(event);
  }

  conclude(): Reached[] {
    return Object.entries(MESSAGE_POINTS).map(([key, point]) => ({ ...point, times: 0, ...this.reached.get(key) }));
  }

  private readonly reach = (point: Point): void => {
    getOrAdd(this.reached, point, () => ({ times: 0, firstUs: this.nowUs })).times++;
  };
}

class GroupCoverage {
  private readonly processes = new Map<NodeId, Process>();
  /** The candidates of the terms after {@link ledTerm}. */
  private readonly campaigns = new Map<number, Set<NodeId>>();
  /** The latest term with a leader. */
  private ledTerm: number | undefined;
  /** The highest commit index that a leader has announced, with that leader's term. */
  private committed: Entry = { term: 0, index: 0 };

  constructor(private readonly reach: (point: Point) => void) {}

  observe(event: PartialTraceEvent): void {
    if (event.name === 'InitState') {
      // A server that rejoins with an empty disk counts as a new server.
      const vote = event.joinedIndex === undefined ? this.processes.get(event.node)?.vote : undefined;
      this.processes.set(event.node, { ...newProcess(), vote: vote && { ...vote, isBeforeRestart: true } });
    }
    if (event.name !== 'Send' && event.name !== 'Receive') return;
    const { node, message } = event;
    // A pre-vote promises nothing, and its term is not its sender's. Nor need that of an unknown message be.
    if (message.type === 'Other' || ('preVote' in message && message.preVote)) return;
    const own = getOrAdd(this.processes, node, newProcess);
    if (event.name === 'Send') this.sent(node, own, event.to, message);
    else this.delivered(own, event.from, message);
  }

  private sent(node: NodeId, own: Process, peer: NodeId, message: PartialMessage): void {
    const { term } = message;
    if (own.term === 0 && own.vote?.isBeforeRestart && own.vote.term === term) this.reach('restartVoted');
    own.term = Math.max(own.term, term);
    if (message.type === 'RequestVote') this.campaigned(node, own, message);
    else if (message.type === 'RequestVoteResponse') this.voted(own, peer, message);
    else if (message.type === 'AppendEntries') this.offered(own, message);
    else if (message.type === 'AppendEntriesResponse') this.answered(node, own, peer, message);
    else if (message.type === 'InstallSnapshot') this.reach('followerBehindSnapshot');
  }

  private campaigned(node: NodeId, own: Process, { term, lastLogIndex = Infinity }: MessageOf<'RequestVote'>): void {
    if (term <= (own.vote?.term ?? 0)) return;
    own.vote = { term, candidate: node, isBeforeRestart: false };
    if (this.committed.term < term && lastLogIndex < this.committed.index) this.reach('staleCandidate');
    if (term > (this.ledTerm ?? 0) && this.campaigns.size < MOST_CAMPAIGNS)
      getOrAdd(this.campaigns, term, () => new Set()).add(node);
  }

  private voted(own: Process, candidate: NodeId, { term, granted }: MessageOf<'RequestVoteResponse'>): void {
    const { vote, held } = own;
    const request = own.asked.get(candidate);
    if (granted) {
      this.reach('voteGranted');
      own.vote = { term, candidate, isBeforeRestart: false };
    }
    if (granted !== false || !request) return;
    if (request.term < term) this.reach('voteLowerTerm');
    if (request.term !== term) return;
    const { lastLogTerm = Infinity, lastLogIndex = Infinity } = request;
    if (vote?.term === term && vote.candidate !== candidate) this.reach('voteTaken');
    else if (held && (lastLogTerm - held.term || lastLogIndex - held.index) < 0) this.reach('voteStaleLog');
  }

  private offered(own: Process, message: MessageOf<'AppendEntries'>): void {
    const { term, prevLogIndex, prevLogTerm, leaderCommit = 0, entries, lastEntries } = message;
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
    if (prevLogIndex) note(prevLogIndex, prevLogTerm);
    const end = endOf(message);
    const listed = entries ?? lastEntries ?? [];
    if (end !== undefined) for (const [at, entry] of listed.entries()) note(end - listed.length + 1 + at, entry.term);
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

  private answered(node: NodeId, own: Process, leader: NodeId, message: MessageOf<'AppendEntriesResponse'>): void {
    const { term, success, matchIndex = 0 } = message;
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

  private delivered(own: Process, peer: NodeId, message: PartialMessage): void {
    const { term, type } = message;
    const { vote, leads, held } = own;
    if (term < own.term) this.reach('staleMessage');
    if (type === 'RequestVote') {
      if (term >= (own.asked.get(peer)?.term ?? 0)) own.asked.set(peer, message);
      if (term < own.term) return;
      if (own.follows === term && own.offered.get(peer) !== term) this.reach('askedInLedTerm');
      if (vote?.isBeforeRestart && vote.term === term && vote.candidate !== peer) this.reach('askedAfterRestart');
    } else if (type === 'RequestVoteResponse') {
      if (message.granted && (term < own.term || leads?.term === term || own.follows === term)) this.reach('grantLate');
    } else if (type === 'AppendEntriesResponse') {
      if (leads?.term === own.term && term < own.term) this.reach('ackFormerTerm');
    } else if (type === 'AppendEntries') {
      own.offered.set(peer, Math.max(term, own.offered.get(peer) ?? 0));
      const end = endOf(message);
      if (end === undefined || term < own.term || !held || held.index <= end) return;
      if (held.term === term && end > (message.prevLogIndex ?? end)) this.reach('outrun');
      if ((message.leaderCommit ?? 0) > end) this.reach('commitBeyondVerified');
    }
  }
}

function newProcess(): Process {
  return { term: 0, asked: new Map(), offered: new Map() };
}

/** The index of the request's last entry. Undefined if the request does not show it. */
function endOf({
  prevLogIndex,
  entries,
  entryCount = entries?.length,
}: MessageOf<'AppendEntries'>): number | undefined {
  return prevLogIndex === undefined || entryCount === undefined ? undefined : prevLogIndex + entryCount;
}
