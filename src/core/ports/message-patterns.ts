import type { PartialMessage } from '../history/raft/schema.js';

/** The types of Raft's messages. A pre-vote promises nothing, so it is a type of its own (thesis §9.6). */
export const MESSAGE_KINDS = [
  'PreVote',
  'PreVoteResponse',
  'RequestVote',
  'RequestVoteResponse',
  'AppendEntries',
  'AppendEntriesResponse',
  'InstallSnapshot',
  'InstallSnapshotResponse',
  'TimeoutNow',
  'Other',
] as const;

export type MessageKind = (typeof MESSAGE_KINDS)[number];

/** Some of Raft's messages. A message must fit each field that is given. */
export interface MessagePattern {
  readonly kind?: MessageKind | undefined;
  readonly term?: number | undefined;
  readonly belowTerm?: number | undefined;
  /** Bounds on the last entry that the message carries or acknowledges. */
  readonly minIndex?: number | undefined;
  readonly maxIndex?: number | undefined;
  /** The least `prevLogIndex`. */
  readonly minPrevious?: number | undefined;
  readonly granted?: boolean | undefined;
}

export function kindOf(message: PartialMessage): MessageKind {
  if (!('preVote' in message && message.preVote)) return message.type;
  return message.type === 'RequestVote' ? 'PreVote' : 'PreVoteResponse';
}

/** The last entry that the message carries or acknowledges. Undefined if it does not say. */
export function lastIndexOf(message: PartialMessage): number | undefined {
  if (message.type === 'AppendEntriesResponse') return message.success === false ? undefined : message.matchIndex;
  if ('lastIncludedIndex' in message)
    return 'installed' in message && !message.installed ? undefined : message.lastIncludedIndex;
  if (message.type !== 'AppendEntries' || message.prevLogIndex === undefined) return undefined;
  return message.prevLogIndex + (message.entryCount ?? message.entries?.length ?? 0);
}

export function fits(message: PartialMessage, patterns: readonly MessagePattern[] = []): boolean {
  const index = lastIndexOf(message) ?? 0;
  const previous = ('prevLogIndex' in message && message.prevLogIndex) || 0;
  return patterns.some(
    ({
      kind,
      term = message.term,
      belowTerm = Infinity,
      minIndex = 0,
      maxIndex = Infinity,
      minPrevious = 0,
      granted,
    }) =>
      (kind === undefined || kind === kindOf(message)) &&
      message.term === term &&
      term < belowTerm &&
      minIndex <= index &&
      index <= maxIndex &&
      minPrevious <= previous &&
      (granted === undefined || ('granted' in message && message.granted !== false) === granted),
  );
}
