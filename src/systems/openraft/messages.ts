// The calls between openraft's nodes, as programs/openraft/src/network.rs writes them: one line of JSON for a request,
// and one for its answer.
import { framed, hash53, type PartialMessage, type PeerDecoder } from 'assay/plugin';
import { nodeNumberOf } from '../line-store/identity.js';

interface LeaderId {
  readonly term: number;
  readonly node_id: number;
}

type LogId = { readonly leader_id: LeaderId; readonly index: number } | null;

interface Vote {
  readonly leader_id: LeaderId;
}

interface Call {
  readonly Vote?: { readonly vote: Vote; readonly last_log_id: LogId };
  readonly Snapshot?: { readonly vote: Vote; readonly meta: { readonly last_log_id: LogId }; readonly done: boolean };
  readonly Append?: {
    readonly vote: Vote;
    readonly prev_log_id: LogId;
    readonly leader_commit: LogId;
    readonly entries: readonly { readonly log_id: LogId; readonly payload: unknown }[];
  };
}

type Answer =
  | 'Success'
  | 'Conflict'
  | {
      readonly PartialSuccess?: LogId;
      readonly HigherVote?: Vote;
      readonly vote?: Vote;
      readonly vote_granted?: boolean;
    };

export const SEVERAL_LEADERS = 'openraft lets a term have several leaders, so Assay gives each a term of its own';

/** A term of openraft can have several leaders, in the order of their ids. So 503 stands for term 5 under n3. */
export function raftTerm(term: number, leader: number): number {
  return 100 * term + nodeNumberOf(leader);
}

const termOf = (of: Vote | LogId): number => (of === null ? 0 : raftTerm(of.leader_id.term, of.leader_id.node_id));

/** Its first entry has the index 0. */
const indexOf = (id: LogId): number => (id === null ? 0 : id.index + 1);

export const decodeCalls: PeerDecoder = () => {
  // A connection has one call at a time.
  let call: Call = {};
  return framed((bytes, writer) => {
    const size = bytes.indexOf('\n') + 1;
    if (size === 0) return undefined;
    const line = bytes.toString('utf8', 0, size);
    if (writer === 'opener') {
      call = JSON.parse(line);
      return { size, messages: [{ raft: requestOf(call), asks: 0 }] };
    }
    const answer: Answer | undefined = line.startsWith('error ') ? undefined : JSON.parse(line).Ok;
    const raft = answer && answerTo(call, answer);
    return { size, messages: raft ? [{ raft, answers: 0 }] : [] };
  });
};

function requestOf({ Vote, Append, Snapshot }: Call): PartialMessage {
  if (Append) {
    return {
      type: 'AppendEntries',
      term: termOf(Append.vote),
      prevLogIndex: indexOf(Append.prev_log_id),
      prevLogTerm: termOf(Append.prev_log_id),
      entries: Append.entries.map((entry) => ({
        term: termOf(entry.log_id),
        digest: hash53(JSON.stringify(entry.payload)),
      })),
      leaderCommit: indexOf(Append.leader_commit),
    };
  }
  if (Vote) {
    const { vote, last_log_id: last } = Vote;
    return { type: 'RequestVote', term: termOf(vote), lastLogIndex: indexOf(last), lastLogTerm: termOf(last) };
  }
  if (!Snapshot) throw new Error('a call is none of Append, Vote and Snapshot');
  const last = Snapshot.meta.last_log_id;
  const term = termOf(Snapshot.vote);
  return { type: 'InstallSnapshot', term, lastIncludedIndex: indexOf(last), lastIncludedTerm: termOf(last) };
}

function answerTo({ Append, Snapshot }: Call, answer: Answer): PartialMessage | undefined {
  const { vote, vote_granted: granted, HigherVote, PartialSuccess } = typeof answer === 'object' ? answer : {};
  if (Append) {
    const [type, term] = ['AppendEntriesResponse', termOf(HigherVote ?? Append.vote)] as const;
    const prevLogIndex = indexOf(Append.prev_log_id);
    if (answer === 'Success') return { type, term, success: true, matchIndex: prevLogIndex + Append.entries.length };
    if (PartialSuccess !== undefined) return { type, term, success: true, matchIndex: indexOf(PartialSuccess) };
    return { type, term, success: false, prevLogIndex };
  }
  if (vote === undefined) return undefined;
  if (!Snapshot) return { type: 'RequestVoteResponse', term: termOf(vote), granted };
  const [term, lastIncludedIndex] = [termOf(vote), indexOf(Snapshot.meta.last_log_id)];
  const installed = Snapshot.done && term === termOf(Snapshot.vote);
  return { type: 'InstallSnapshotResponse', term, lastIncludedIndex, installed };
}
