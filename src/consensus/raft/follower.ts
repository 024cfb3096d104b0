import type { NodeId } from '../../core/kernel/ids.js';
import { MESSAGE_VERSIONS, NO_HINT } from './conflict-hint.js';
import { type AppendEntries, type Entry, type InstallSnapshot, NO_ROUND } from './messages.js';
import type { Raft } from './raft.js';

/** Log replication (§5.3), the follower's side: the receiver of AppendEntries in Figure 2. */
export class Follower {
  constructor(private readonly node: Raft) {}

  handleAppendEntries(from: NodeId, message: AppendEntries): void {
    const { node } = this;
    if (!this.followIfLeader(from, message.term)) {
      this.rejectAppendEntries(from, message, 0, 0);
      return;
    }
    const { prevLogIndex, entries } = message;
    const { snapshotIndex } = node.log;
    const ownTerm = node.log.termAt(prevLogIndex);
    if (prevLogIndex >= snapshotIndex) {
      if (ownTerm === undefined) {
        this.rejectAppendEntries(from, message, 0, node.log.lastIndex + 1);
        return;
      }
      if (ownTerm !== message.prevLogTerm) {
        this.rejectAppendEntries(from, message, ownTerm, node.log.firstIndexOfTermAt(prevLogIndex));
        return;
      }
      this.appendAsFollower(prevLogIndex, entries);
    } else {
      // Skip the entries that this node has compacted. They need no check: they are committed, so they match the
      // leader's.
      this.appendAsFollower(snapshotIndex, entries.slice(snapshotIndex - prevLogIndex));
    }
    const lastNewIndex = prevLogIndex + entries.length;
    // "min(leaderCommit, index of last new entry)": entries after that one may still differ from the leader's log.
    node.commitment.advanceCommit(Math.min(message.leaderCommit, lastNewIndex));
    node.sendWhenDurable(
      from,
      {
        type: 'AppendEntriesResponse',
        term: message.term,
        success: true,
        matchIndex: lastNewIndex,
        round: message.round,
        sentAtUs: message.sentAtUs,
      },
      lastNewIndex,
    );
  }

  /**
   * Follows the sender, which leads `term`. Returns false if that term is over, in which case the sender is no longer
   * the leader.
   */
  followIfLeader(from: NodeId, term: number): boolean {
    const { node } = this;
    if (node.role === 'leader' && term <= node.currentTerm) return false;
    if (term < node.currentTerm) return false;
    node.becomeFollower(term, from);
    node.heardFromLeaderUs = node.nowUs;
    node.election.postponeElection();
    return true;
  }

  private rejectAppendEntries(to: NodeId, message: AppendEntries, conflictTerm: number, conflictIndex: number): void {
    const { node } = this;
    node.sendWhenDurable(
      to,
      {
        type: 'AppendEntriesResponse',
        term: node.currentTerm,
        success: false,
        prevLogIndex: message.prevLogIndex,
        ...(node.options.messageVersion >= MESSAGE_VERSIONS.latest ? { conflictTerm, conflictIndex } : NO_HINT),
        round: this.roundOf(message),
        sentAtUs: message.sentAtUs,
      },
      0,
    );
  }

  /** The round that a response echoes: none if the leader's message is from an earlier term ({@link NO_ROUND}). */
  roundOf({ term, round }: AppendEntries | InstallSnapshot): number {
    return term === this.node.currentTerm ? round : NO_ROUND;
  }

  /**
   * "If an existing entry conflicts with a new one …, delete the existing entry and all that follow it. Append any new
   * entries not already in the log" (Figure 2).
   */
  private appendAsFollower(prevLogIndex: number, entries: readonly Entry[]): void {
    let known = 0;
    while (known < entries.length && this.node.log.termAt(prevLogIndex + known + 1) === entries[known]?.term) known++;
    if (known === entries.length) return;
    const from = prevLogIndex + known + 1;
    const added = known === 0 ? entries : entries.slice(known);
    this.replaceLogFrom(from, added);
  }

  private replaceLogFrom(from: number, entries: readonly Entry[]): void {
    const { node } = this;
    if (from <= node.log.lastIndex) node.log.truncate(from);
    for (const entry of entries) node.log.append(entry);
    node.persistence.logChanged(from);
    node.trace({ name: 'Append', term: node.currentTerm, from, entries });
    node.membership.useConfiguration();
  }
}
