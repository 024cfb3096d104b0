import type {
  AppendEntries,
  AppendEntriesResponse,
  InstallSnapshot,
  InstallSnapshotResponse,
  RequestVote,
  RequestVoteResponse,
  TimeoutNow,
} from '../../../consensus/raft/messages.js';
import type { Configuration, EntryRef } from '../../../history/trace.js';
import { count } from '../../../kernel/count.js';
import { type RaftMessageView, viewMessage } from '../message.js';

/** A message as the trace has it: entries without their commands. */
export type TracedAppendEntries = Omit<AppendEntries, 'entries'> & { readonly entries: readonly EntryRef[] };

/** Each piece of a snapshot has the configuration at its end. Absent: the initial one. */
export type TracedSnapshot = InstallSnapshot & { readonly configuration?: Configuration | undefined };

export type TracedRequest = RequestVote | TracedAppendEntries | TracedSnapshot;
export type TracedAnswer = RequestVoteResponse | AppendEntriesResponse | InstallSnapshotResponse;
export type TracedMessage = TracedRequest | TracedAnswer | TimeoutNow;

/** Fields that a message of each type must have, as numbers. Other fields may be absent. */
const NUMBERS: ReadonlyMap<string, readonly string[]> = new Map([
  ['RequestVote', ['term', 'lastLogIndex', 'lastLogTerm']],
  ['RequestVoteResponse', ['term']],
  ['InstallSnapshot', ['term', 'lastIncludedIndex', 'lastIncludedTerm', 'offset']],
  ['InstallSnapshotResponse', ['term', 'lastIncludedIndex']],
  ['TimeoutNow', ['term']],
]);

/** Undefined if the content of a `Send` or `Receive` is not a Raft message, or lacks a field that the rules read. */
export function readMessage(content: unknown): TracedMessage | undefined {
  const message = viewMessage(content);
  const { type, term } = message;
  return typeof type === 'string' && typeof term === 'number' ? wholeMessage(type, message) : undefined;
}

/** Like {@link readMessage}, for a message whose type and term are known. */
export function wholeMessage(type: string, content: RaftMessageView): TracedMessage | undefined {
  const message = content as Readonly<Record<string, unknown>>;
  // The two types that are by far the most frequent are checked without the table, because that is faster.
  if (type === 'AppendEntries') {
    const { prevLogIndex, prevLogTerm, leaderCommit, entries } = message;
    const whole =
      typeof prevLogIndex === 'number' &&
      typeof prevLogTerm === 'number' &&
      typeof leaderCommit === 'number' &&
      Array.isArray(entries);
    return whole ? (content as TracedMessage) : undefined;
  }
  if (type === 'AppendEntriesResponse') return content as TracedMessage;
  const numbers = NUMBERS.get(type);
  if (numbers === undefined || numbers.some((field) => typeof message[field] !== 'number')) return undefined;
  if (type === 'InstallSnapshot' && typeof message.data !== 'string') return undefined;
  return content as TracedMessage;
}

/** "AppendEntries of term 3 after index 7 of term 2 with 1 entry". */
export function describeMessage(message: TracedMessage): string {
  const of = `${message.type} of term ${message.term}`;
  switch (message.type) {
    case 'RequestVote':
      return `${message.preVote ? 'pre-vote ' : ''}${of} with a log to index ${message.lastLogIndex} of term ${message.lastLogTerm}${message.transfer ? ', told by its leader' : ''}`;
    case 'RequestVoteResponse':
      return `${message.preVote ? 'pre-vote ' : ''}${of} that ${message.granted ? 'grants' : 'refuses'}`;
    case 'AppendEntries':
      return `${of} with ${count(message.entries.length, 'entry', 'entries')} after index ${message.prevLogIndex} of term ${message.prevLogTerm}, leaderCommit ${message.leaderCommit}`;
    case 'AppendEntriesResponse':
      return message.success
        ? `${of} that accepts up to index ${message.matchIndex}`
        : `${of} that rejects what follows index ${message.prevLogIndex} (round ${message.round}; conflict: term ${message.conflictTerm}, index ${message.conflictIndex})`;
    case 'InstallSnapshot':
      return `${of} to index ${message.lastIncludedIndex} of term ${message.lastIncludedTerm}, from character ${message.offset}`;
    case 'TimeoutNow':
      return of;
    case 'InstallSnapshotResponse':
      return `${of} for index ${message.lastIncludedIndex}, ${message.installed ? 'installed' : `next character ${message.nextOffset}`}`;
  }
}
