import type { ClientRequest } from '../../core/contracts/protocol.js';
import type { Operation, Outcome } from '../../core/history/events.js';
import { commandDigest } from '../kv/command-digest.js';
import type { Raft } from './raft.js';

/** Client interaction (§8): commands go through the log, and reads may bypass it. */
export class Clients {
  /** Clients that wait for their command to be applied, by the index of its log entry. */
  readonly waiting = new Map<number, { readonly id: number; readonly term: number }>();

  constructor(private readonly node: Raft) {}

  /**
   * Answers the client whose command is in this entry. The term must match too, because another leader may have put
   * another command at this index.
   */
  answerWaiting(index: number, term: number, outcome: Outcome | undefined): void {
    if (this.waiting.size === 0) return;
    const waiting = this.waiting.get(index);
    if (waiting === undefined || waiting.term !== term) return;
    this.waiting.delete(index);
    this.node.reply(waiting.id, outcome ?? { type: 'ok' });
  }

  request(id: number, request: ClientRequest): void {
    const { node } = this;
    const { operation } = request;
    const { reads } = node.options;
    const isRead = operation.f === 'read' && reads !== 'log';
    const needsLeader = !isRead || reads !== 'follower';
    if (node.leadershipTransfer.isTransferring && needsLeader) node.reply(id, { type: 'redirect', leader: null });
    else if (isRead) this.read(id, operation);
    else if (node.role !== 'leader') node.reply(id, { type: 'redirect', leader: node.leader });
    else {
      this.waiting.set(node.log.lastIndex + 1, { id, term: node.currentTerm });
      node.replication.appendAsLeader({ term: node.currentTerm, digest: commandDigest(request), command: request });
    }
  }

  /**
   * Answers all waiting clients when the leadership ends. Reads are redirected. Commands get `info` (outcome unknown),
   * because the next leader may still commit them.
   */
  abandonRequests(): void {
    const { node } = this;
    for (const id of node.reads.endLeadership()) node.reply(id, { type: 'redirect', leader: node.leader });
    for (const { id } of this.waiting.values()) node.reply(id, { type: 'info', error: 'leadership-lost' });
    this.waiting.clear();
  }

  answerRead(id: number, key: string): void {
    const { node } = this;
    node.reply(id, node.machine.answerRead(key));
  }

  /**
   * Answers a read without a log entry (thesis §6.4). In every read mode but `follower`, the read sees all writes that
   * were acknowledged before it arrived.
   */
  private read(id: number, operation: Operation): void {
    const { node } = this;
    const { reads, options } = node;
    if (options.reads === 'follower') reads.serveAtOnce('follower', id, operation);
    else if (node.role !== 'leader') node.reply(id, { type: 'redirect', leader: node.leader });
    else if (options.reads === 'lease' && node.lastApplied >= node.noOpIndex && reads.holdsLease(node.nowUs)) {
      reads.serveAtOnce('lease', id, operation);
    } else {
      // Thesis §6.4, steps 1 and 2: a new leader's commitIndex may be too low until its no-op is committed.
      reads.add(id, operation, Math.max(node.commitIndex, node.noOpIndex));
    }
  }
}
