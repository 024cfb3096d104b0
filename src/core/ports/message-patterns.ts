/** The kinds of message of any quorum protocol, by Raft's names. A pre-vote promises nothing, so it has its own (thesis §9.6). */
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

/** The term of a message that names no epoch, such as one of a failure detector. It passes on any link that a step opens. */
export const NO_TERM = -1;

/** What the steps know of a message, whatever its protocol. */
export interface StepMessage {
  readonly kind: MessageKind;
  /** A term, or a number in the order of the epochs. */
  readonly term: number;
  /** In the server's own words. Absent for Raft. */
  readonly type?: string;
  /** The last entry that it carries or acknowledges, and the one before those that it carries. */
  readonly index?: number | undefined;
  readonly previous?: number | undefined;
  /** Whether it acknowledges that entry alone. */
  readonly hasHoles?: boolean;
  readonly entries?: number | undefined;
  readonly commit?: number | undefined;
  /** The end of a candidate's log. */
  readonly lastIndex?: number | undefined;
  readonly lastTerm?: number | undefined;
  /** What an answer says, if Assay can read that. */
  readonly success?: boolean | undefined;
  /** Whether it may be a vote. */
  readonly granted?: boolean;
}

/** Some messages. A message must fit each field that is given. */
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

export function isCampaign({ kind }: Pick<StepMessage, 'kind'>): boolean {
  return kind === 'RequestVote' || kind === 'PreVote';
}

export function fits(message: StepMessage, patterns: readonly MessagePattern[] = []): boolean {
  const { index = 0, previous = 0, granted = false } = message;
  return patterns.some(
    ({ term = message.term, belowTerm = Infinity, minIndex = 0, maxIndex = Infinity, minPrevious = 0, ...wanted }) =>
      message.kind === (wanted.kind ?? message.kind) &&
      message.term === term &&
      term < belowTerm &&
      minIndex <= index &&
      index <= maxIndex &&
      minPrevious <= previous &&
      granted === (wanted.granted ?? granted),
  );
}
