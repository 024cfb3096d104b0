import { enumerated, type Micros, type NodeId } from 'assay/plugin';
import { MESSAGE_PROPERTIES } from '../../../core/contracts/peer-messages.js';
import type { RaftMessage } from '../../../core/history/raft/facts.js';
import type { Doubt } from './doubts.js';

/** The findings that a missed message could explain. */
const OF_MISSED_MESSAGES = ['CommitQuorum', 'CommitByHalf', 'AdvanceCommitIndex', 'BecomeLeader', 'LogMatching'];

/**
 * Tells other traffic on Raft's port from Raft's own. A connection that the decoder cannot read is foreign if it has
 * carried none of Raft's messages, and opens with other bytes than all that have.
 */
export class ForeignConnections {
  count = 0;
  /** Why the first one could not be read. */
  first: string | undefined;
  /** By port and opening: why the first such connection could not be read. */
  private readonly foreign = new Map<string, string>();
  private readonly ofRaft = new Set<string>();
  /** By node: when it first wrote to one, and why that could not be read. */
  private readonly writers = new Map<NodeId, { readonly timeUs: Micros; readonly why: string }>();
  private readonly heard = new Set<NodeId>();
  /** The nodes that were seen to send entries, or to acknowledge some that they were seen to get. */
  private readonly replicating = new Set<NodeId>();
  private readonly receivers = new Set<NodeId>();

  /** Returns whether the unreadable connection is foreign. */
  accepts(opening: string, why: string): boolean {
    if (this.ofRaft.has(opening)) return false;
    if (!this.foreign.has(opening)) this.foreign.set(opening, why);
    this.first ??= why;
    this.count++;
    return true;
  }

  noteWrite(timeUs: Micros, node: NodeId, why: string): void {
    if (!this.writers.has(node)) this.writers.set(node, { timeUs, why });
  }

  /** Notes one of Raft's messages. If that shows that a skipped connection was Raft's, returns why it was skipped. */
  noteMessage(opening: string, { from, to, type, facts }: RaftMessage): string | undefined {
    this.ofRaft.add(opening);
    this.heard.add(from);
    if (facts.carries) {
      this.replicating.add(from);
      this.receivers.add(to);
    }
    if (type === 'AppendEntriesResponse' && this.receivers.has(from)) this.replicating.add(from);
    return this.foreign.get(opening);
  }

  /**
   * Set if Raft's traffic is most likely on the skipped connections: a node has written to one and sent no message of Raft,
   * or no node was seen to send entries.
   */
  get whyUnread(): string | undefined {
    if (this.replicating.size === 0) return this.first;
    return [...this.writers].find(([node]) => !this.heard.has(node))?.[1].why;
  }

  get doubts(): Doubt[] {
    const writers = [...this.writers].filter(([node]) => !this.replicating.has(node));
    if (writers[0] === undefined) return [];
    const nodes = writers.map(([node]) => node).sort();
    const cause = `${enumerated(nodes)} may have replicated entries on a connection that the decoder cannot read`;
    return [{ properties: MESSAGE_PROPERTIES, cause, voids: OF_MISSED_MESSAGES, voidsFromUs: writers[0][1].timeUs }];
  }
}
