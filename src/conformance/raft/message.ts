/**
 * The fields of a Raft message that the rules read. The message comes from a `Send` or `Receive` step and may lack any
 * field. A rule's condition is false if its field is missing, so messages of other protocols violate no rule.
 */
export interface RaftMessageView {
  readonly type?: unknown;
  readonly term?: unknown;
  readonly preVote?: unknown;
  readonly granted?: unknown;
  readonly success?: unknown;
  readonly matchIndex?: unknown;
  readonly installed?: unknown;
  readonly lastIncludedIndex?: unknown;
  readonly lastLogIndex?: unknown;
  readonly lastLogTerm?: unknown;
  readonly transfer?: unknown;
  readonly sentAtUs?: unknown;
}

export function asMessageView(message: unknown): RaftMessageView {
  return typeof message === 'object' && message !== null ? message : NOTHING;
}

const NOTHING: RaftMessageView = {};

/**
 * The index up to which the message acknowledges entries: up to there, the sender's log equals the leader's and is
 * durable. 0 if the message acknowledges nothing.
 */
export function acknowledgedIndex(message: RaftMessageView): number {
  if (message.type === 'AppendEntriesResponse') {
    return message.success === true && typeof message.matchIndex === 'number' ? message.matchIndex : 0;
  }
  if (message.type === 'InstallSnapshotResponse') {
    return message.installed === true && typeof message.lastIncludedIndex === 'number' ? message.lastIncludedIndex : 0;
  }
  return 0;
}

/** Whether this message grants a vote, not only a pre-vote. */
export function grantsVote(message: RaftMessageView): boolean {
  return message.type === 'RequestVoteResponse' && message.granted === true && message.preVote !== true;
}

/**
 * Whether this message grants a pre-vote. Its term is that of a future election, which no node has entered (thesis
 * §9.6).
 */
export function grantsPreVote(message: RaftMessageView): boolean {
  return message.type === 'RequestVoteResponse' && message.granted === true && message.preVote === true;
}

/**
 * Whether a candidate's log is at least as up-to-date as the voter's (§5.4.1). `last…` is the last entry of the
 * candidate, and `own…` that of the voter.
 */
export function isUpToDate(lastTerm: number, lastIndex: number, ownTerm: number, ownIndex: number): boolean {
  return lastTerm > ownTerm || (lastTerm === ownTerm && lastIndex >= ownIndex);
}
