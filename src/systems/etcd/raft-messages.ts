// The messages of etcd's Raft library (raftpb), in the words of Raft's paper.
import { digestOf, type ExactMessage, protobufFields } from 'assay/plugin';

type Raft = ExactMessage['raft'];

/** The numbers of the fields of `Message`, `Entry`, `Snapshot` and `SnapshotMetadata`. */
const MESSAGE = { type: 1, term: 4, logTerm: 5, index: 6, entries: 7, commit: 8, snapshot: 9, reject: 10 } as const;
const ENTRY = { term: 2, data: 4 } as const;
const SNAPSHOT = { metadata: 2, index: 2, term: 3 } as const;

/** The values of `MessageType` that carry entries, acknowledgements or votes. */
export const TYPES = {
  append: 3,
  appendResponse: 4,
  vote: 5,
  voteResponse: 6,
  snapshot: 7,
  heartbeat: 8,
  timeoutNow: 14,
  preVote: 17,
  preVoteResponse: 18,
} as const;

const EMPTY = Buffer.alloc(0);

export interface EtcdMessage {
  readonly type: number;
  readonly term: number;
  readonly logTerm: number;
  readonly index: number;
  readonly entries: readonly Buffer[];
  readonly commit: number;
  readonly reject?: boolean;
  readonly snapshot?: Buffer | undefined;
}

export function parseMessage(message: Buffer): EtcdMessage {
  const { numbers, bytes } = protobufFields(message);
  return {
    type: numbers[MESSAGE.type] ?? 0,
    term: numbers[MESSAGE.term] ?? 0,
    logTerm: numbers[MESSAGE.logTerm] ?? 0,
    index: numbers[MESSAGE.index] ?? 0,
    entries: bytes[MESSAGE.entries] ?? [],
    commit: numbers[MESSAGE.commit] ?? 0,
    reject: numbers[MESSAGE.reject] === 1,
    snapshot: bytes[MESSAGE.snapshot]?.[0],
  };
}

/** Undefined for what a follower forwards, and for answers to heartbeats, which acknowledge no entry. */
export function translate(message: EtcdMessage): Raft | undefined {
  const { type, term, logTerm, index, commit: leaderCommit, reject } = message;
  // The heartbeat that keeps a connection open has no term.
  if (term === 0) return undefined;
  const preVote = (type === TYPES.preVote || type === TYPES.preVoteResponse) && { preVote: true };
  switch (type) {
    case TYPES.append: {
      const entries = message.entries.map(entryOf);
      return { type: 'AppendEntries', term, prevLogIndex: index, prevLogTerm: logTerm, entries, leaderCommit };
    }
    case TYPES.heartbeat:
      // Its commit index is capped at what the receiver has acknowledged, so it is a lower bound.
      return { type: 'AppendEntries', term, entries: [], leaderCommit };
    case TYPES.appendResponse:
      if (reject) return { type: 'AppendEntriesResponse', term, success: false, prevLogIndex: index };
      // With index 0, it only tells a deposed leader the term.
      return { type: 'AppendEntriesResponse', term, matchIndex: index, ...(index > 0 && { success: true }) };
    case TYPES.vote:
    case TYPES.preVote:
      return { type: 'RequestVote', term, lastLogIndex: index, lastLogTerm: logTerm, ...preVote };
    case TYPES.voteResponse:
    case TYPES.preVoteResponse:
      return { type: 'RequestVoteResponse', term, granted: !reject, ...preVote };
    case TYPES.snapshot: {
      const [metadata = EMPTY] = protobufFields(message.snapshot ?? EMPTY).bytes[SNAPSHOT.metadata] ?? [];
      const { [SNAPSHOT.index]: lastIncludedIndex, [SNAPSHOT.term]: lastIncludedTerm } =
        protobufFields(metadata).numbers;
      return { type: 'InstallSnapshot', term, lastIncludedIndex, lastIncludedTerm };
    }
    case TYPES.timeoutNow:
      return { type: 'TimeoutNow', term };
    default:
      return undefined;
  }
}

/** Only the data is digested: two releases may encode the same entry differently. */
function entryOf(entry: Buffer): { term: number; digest: number } {
  const { numbers, bytes } = protobufFields(entry);
  return { term: numbers[ENTRY.term] ?? 0, digest: digestOf(bytes[ENTRY.data]?.[0] ?? EMPTY) };
}
