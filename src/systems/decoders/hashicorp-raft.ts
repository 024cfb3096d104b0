import type { PartialMessage } from '../../core/history/raft/schema.js';
import { digestOf } from './digest.js';

type Fields = Readonly<Record<string, unknown>>;

/** The first bytes of hashicorp/raft's requests. */
const [APPEND_ENTRIES, REQUEST_VOTE, INSTALL_SNAPSHOT, TIMEOUT_NOW, REQUEST_PRE_VOTE] = [0, 1, 2, 3, 4];

/** Whether some bytes begin with a request's type, a map of up to 15 fields, and a short name. */
export function mayBeginRequest(bytes: Buffer): boolean {
  return bytes.readUInt8(0) <= REQUEST_PRE_VOTE && (bytes.readUInt16BE(1) & 0xf0e0) === 0x80a0;
}

/** Whether a request has the header of hashicorp/raft. */
export function isOfHashicorp(request: Fields): boolean {
  return 'ProtocolVersion' in request;
}

/** How many bytes of a snapshot follow a request. */
export function bytesAfter(method: number, request: Fields): number {
  return method === INSTALL_SNAPSHOT ? numberOf(request.Size) : 0;
}

/** Undefined for TimeoutNow, which has no term. */
export function hashicorpRequest(method: number, request: Fields): PartialMessage | undefined {
  if (method === TIMEOUT_NOW) return undefined;
  const term = numberOf(request.Term);
  if (method === APPEND_ENTRIES) {
    const entries = entriesOf(request).map(({ Term, Data }) => ({
      term: numberOf(Term),
      digest: digestOf(Data instanceof Uint8Array ? Data : new Uint8Array()),
    }));
    const prevLogIndex = numberOf(request.PrevLogEntry);
    // A heartbeat has zeros in place of the indexes.
    if (prevLogIndex === 0 && entries.length === 0) return { type: 'AppendEntries', term, entries };
    const [prevLogTerm, leaderCommit] = [numberOf(request.PrevLogTerm), numberOf(request.LeaderCommitIndex)];
    return { type: 'AppendEntries', term, prevLogIndex, prevLogTerm, entries, leaderCommit };
  }
  const [lastLogIndex, lastLogTerm] = [numberOf(request.LastLogIndex), numberOf(request.LastLogTerm)];
  if (method === INSTALL_SNAPSHOT)
    return { type: 'InstallSnapshot', term, lastIncludedIndex: lastLogIndex, lastIncludedTerm: lastLogTerm };
  const vote = { type: 'RequestVote', term, lastLogIndex, lastLogTerm } as const;
  if (method === REQUEST_PRE_VOTE) return { ...vote, preVote: true };
  if (method === REQUEST_VOTE) return request.LeadershipTransfer === true ? { ...vote, transfer: true } : vote;
  throw new Error(`hashicorp/raft has no request of type ${method}`);
}

/** Undefined for the answers to TimeoutNow and to a snapshot, which confirms only what is committed. */
export function hashicorpAnswer(method: number, request: Fields, answer: Fields): PartialMessage | undefined {
  if (method === TIMEOUT_NOW || method === INSTALL_SNAPSHOT) return undefined;
  const term = numberOf(answer.Term);
  if (method === APPEND_ENTRIES) {
    // The answer's `LastLog` is the end of the follower's log, which need not match the leader's.
    const [success, prevLogIndex] = [answer.Success === true, numberOf(request.PrevLogEntry)];
    const index = success ? { matchIndex: prevLogIndex + entriesOf(request).length } : { prevLogIndex };
    return { type: 'AppendEntriesResponse', term, success, ...index };
  }
  const granted = answer.Granted === true;
  return { type: 'RequestVoteResponse', term, granted, ...(method === REQUEST_PRE_VOTE && { preVote: true }) };
}

function entriesOf(request: Fields): readonly Fields[] {
  return (request.Entries ?? []) as Fields[];
}

function numberOf(value: unknown): number {
  if (Number.isSafeInteger(value) && (value as number) >= 0) return value as number;
  throw new Error('a term or an index is not a whole number');
}
