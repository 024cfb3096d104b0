import type { AppendEntriesRejected } from './messages.js';

/**
 * Versions of the messages between nodes. In version 1, rejections of AppendEntries are those of Figure 2: they do not say
 * where the logs differ. Version 2 adds this hint (end of §5.3). Nodes of both versions understand each other: version 1
 * ignores the hint, and version 2 does without it.
 */
export const MESSAGE_VERSIONS = { first: 1, latest: 2 } as const;

type ConflictHint = Pick<AppendEntriesRejected, 'conflictTerm' | 'conflictIndex'>;

/**
 * The empty hint. Version 1 always sends it. Version 2 sends it to a leader of an earlier term, which needs no hint.
 */
export const NO_HINT: ConflictHint = { conflictTerm: 0, conflictIndex: 0 };

/** Whether the rejection says where the logs differ. Indexes begin at 1. */
export function hasHint({ conflictIndex }: ConflictHint): boolean {
  return conflictIndex > 0;
}

/**
 * The next index to try after a follower rejected the entry after `prevLogIndex` without a hint: halfway back to the
 * last index that is known to match. Going back by one, as in Figure 2, would take a round trip for each missing entry.
 */
export function indexWithoutHint(matchIndex: number, prevLogIndex: number): number {
  return matchIndex + Math.ceil((prevLogIndex - matchIndex) / 2);
}
