import {
  type DecodedMessage,
  digestOf,
  grpcMessages,
  type PartialMessage,
  type PeerDecoder,
  type ProtobufFields,
  protobufFields,
} from 'assay/plugin';

const SERVICE = '/ratis.grpc.RaftServerProtocolService/';
/** The other methods carry neither votes nor entries. */
const METHODS = ['requestVote', 'appendEntries', 'installSnapshot'].map((name) => SERVICE + name);

/** The numbers of the Protobuf fields that matter here. */
const MESSAGE = { head: 1, term: 2 };
const HEAD = { callId: 4, success: 15 };
const POSITION = { term: 1, index: 2 };
const VOTE = { last: 3, preVote: 4 };
const APPEND = { previous: 3, entries: 4, commit: 5 };
const ENTRY = { command: 3, configuration: 4, metadata: 5 };
const COMMAND = { data: 1 };
const APPEND_REPLY = { failure: 4, matchIndex: 6 };
const SNAPSHOT = { chunk: 3 };
const CHUNK = { last: 4 };

/** A connection remembers this many unanswered requests. Those of a cancelled call get no answer. */
const MOST_OPEN = 10_000;
const NOTHING = Buffer.alloc(0);

type Asked = { readonly term: number; readonly preVote?: boolean };

/** Reads the gRPC connections between servers of Ratis. */
export const ratisMessages: PeerDecoder = () => {
  const read = grpcMessages((method) => METHODS.includes(method));
  const open = new Map<string, Asked>();
  return (written, writer) =>
    read(written, writer).flatMap(({ method, call, bytes }): DecodedMessage | [] => {
      const fields = protobufFields(bytes);
      const term = fields.numbers[MESSAGE.term] ?? 0;
      // The answer to a snapshot is left out, because it confirms only what is committed.
      if (method.endsWith('Snapshot')) return writer === 'opener' ? { raft: snapshot(fields, term) } : [];
      const isVote = method.endsWith('Vote');
      const id = isVote ? `${call}` : `${call} ${inner(fields, MESSAGE.head)?.numbers[HEAD.callId] ?? 0}`;
      if (writer === 'opener') {
        const raft = (isVote ? voteRequest : appendEntries)(fields, term);
        open.set(id, { term: raft.term, preVote: 'preVote' in raft });
        if (open.size > MOST_OPEN) open.delete(open.keys().next().value as string);
        return { raft, asks: id };
      }
      const asked = open.get(id);
      if (asked === undefined) throw new Error('an answer has no request');
      open.delete(id);
      return { raft: (isVote ? vote : acknowledgement)(fields, term, asked), answers: id };
    });
};

function voteRequest(fields: ProtobufFields, term: number): PartialMessage {
  const { index: lastLogIndex, term: lastLogTerm } = positionOf(inner(fields, VOTE.last)) ?? { index: 0, term: 0 };
  // A pre-vote has the term before the one in which its sender would campaign.
  const asked = fields.numbers[VOTE.preVote] ? { term: term + 1, preVote: true } : { term };
  return { type: 'RequestVote', ...asked, lastLogIndex, lastLogTerm };
}

function vote(fields: ProtobufFields, term: number, asked: Asked): PartialMessage {
  const granted = inner(fields, MESSAGE.head)?.numbers[HEAD.success] === 1;
  const preVote = asked.preVote && { preVote: true, term: granted ? asked.term : term };
  return { type: 'RequestVoteResponse', term, granted, ...preVote };
}

function appendEntries(fields: ProtobufFields, term: number): PartialMessage {
  const sent = (fields.bytes[APPEND.entries] ?? []).map(protobufFields);
  const entries = sent.map((entry) => {
    const other = entry.bytes[ENTRY.configuration] ?? entry.bytes[ENTRY.metadata];
    const [content = NOTHING] = inner(entry, ENTRY.command)?.bytes[COMMAND.data] ?? other ?? [];
    return { term: entry.numbers[POSITION.term] ?? 0, digest: digestOf(content) };
  });
  // `previous` is missing before the first entry, and also if the leader has dropped that entry.
  const [previous, first] = [positionOf(inner(fields, APPEND.previous)), positionOf(sent[0])];
  const prevLogIndex = previous?.index ?? (first && first.index - 1);
  const prevLogTerm = prevLogIndex === 0 ? 0 : previous?.term;
  const leaderCommit = indexOf(fields, APPEND.commit);
  return { type: 'AppendEntries', term, prevLogIndex, prevLogTerm, entries, leaderCommit };
}

/** @param before the term that the sender had before the request came */
function acknowledgement(fields: ProtobufFields, before: number, asked: Asked): PartialMessage {
  const answer = { type: 'AppendEntriesResponse', term: Math.max(before, asked.term) } as const;
  if (fields.numbers[APPEND_REPLY.failure]) return { ...answer, success: false };
  return { ...answer, success: true, matchIndex: indexOf(fields, APPEND_REPLY.matchIndex) };
}

function snapshot(fields: ProtobufFields, term: number): PartialMessage {
  const last = positionOf(inner(inner(fields, SNAPSHOT.chunk), CHUNK.last));
  return { type: 'InstallSnapshot', term, lastIncludedIndex: last?.index, lastIncludedTerm: last?.term };
}

function inner(fields: ProtobufFields | undefined, field: number): ProtobufFields | undefined {
  const bytes = fields?.bytes[field]?.[0];
  return bytes && protobufFields(bytes);
}

function positionOf(fields: ProtobufFields | undefined): { term: number; index: number } | undefined {
  return fields && { term: fields.numbers[POSITION.term] ?? 0, index: indexOf(fields, POSITION.index) };
}

/** The log of Ratis begins at index 0, and that of a trace at 1. "No entry" is -1, as an unsigned number. */
function indexOf({ numbers }: ProtobufFields, field: number): number {
  const index = numbers[field] ?? 0;
  return index >= 2 ** 63 ? 0 : index + 1;
}
