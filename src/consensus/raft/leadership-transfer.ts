import type { ClientResponse } from '../../core/contracts/protocol.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { TimeoutNow } from './messages.js';
import type { Progress } from './progress.js';
import type { Raft } from './raft.js';
import { TRANSFER_TIMER } from './timers.js';

/** A transfer that has begun. */
interface Transfer {
  /** Id of the request that started the transfer. */
  readonly id: number;
  readonly target: NodeId;
  readonly term: number;
}

const NOT_TRANSFERRED: ClientResponse = { type: 'info', error: 'not-transferred' };

/** A leader hands its leadership over to another voter (thesis §3.10). */
export class LeadershipTransfer {
  private transfer: Transfer | undefined;

  constructor(private readonly node: Raft) {}

  /** While a transfer runs, the leader takes no requests. */
  get isTransferring(): boolean {
    return this.transfer !== undefined;
  }

  /** Stops taking requests, brings `target` up to date, and then tells it to campaign. */
  beginTransfer(id: number, target: NodeId): void {
    const { node } = this;
    const progress = node.progress.get(target);
    if (node.role !== 'leader') node.reply(id, { type: 'redirect', leader: node.leader });
    else if (target === node.id) node.reply(id, { type: 'ok' });
    else if (!node.initialConfiguration.voters.includes(target))
      node.reply(id, { type: 'fail', error: 'unknown-node' });
    else if (progress === undefined || !node.peers.includes(target)) {
      node.reply(id, { type: 'fail', error: 'not-a-voter' });
    } else if (this.transfer !== undefined) node.reply(id, { type: 'fail', error: 'transfer-in-progress' });
    else {
      this.transfer = { id, target, term: node.currentTerm };
      node.counters.transfers++;
      node.trace({ name: 'TransferLeadership', term: node.currentTerm, target });
      node.emit({ kind: 'set-timer', timer: TRANSFER_TIMER, afterUs: node.minElectionTimeoutUs });
      this.sendTimeoutNow(progress);
    }
  }

  /**
   * Tells the target to campaign, if it has the whole log. Called after each of its acknowledgements, so a lost
   * TimeoutNow is resent after the next heartbeat.
   *
   * The leader also gives up its lease for the rest of the term (thesis §6.4.1). The message may arrive long after the
   * leader has resumed serving, and voters would then elect the target even though they still hear from this leader.
   */
  sendTimeoutNow(progress: Progress): void {
    const { node } = this;
    if (this.transfer?.target !== progress.id) return;
    if (progress.matchIndex < node.log.lastIndex) return;
    node.reads.giveUpLease();
    node.send(progress.id, { type: 'TimeoutNow', term: node.currentTerm });
  }

  /** Starts an election at once: the target of a transfer skips the election timeout and the pre-vote. */
  handleTimeoutNow(from: NodeId, { term }: TimeoutNow): void {
    const { node } = this;
    if (node.follower.followIfLeader(from, term)) node.election.becomeCandidate(true);
  }

  /**
   * Gives up the transfer after an election timeout, since the target may be down. The leader then takes requests
   * again.
   */
  transferTimerFired(): void {
    const { node } = this;
    if (this.transfer === undefined) return;
    node.trace({ name: 'ResumeLeadership', term: node.currentTerm });
    this.endTransfer();
    node.membership.changeConfiguration();
  }

  /**
   * Ends the transfer and answers its request. It counts as a success if the term has risen, which shows that another
   * node is campaigning.
   */
  endTransfer(): void {
    const { node, transfer } = this;
    if (transfer === undefined) return;
    this.transfer = undefined;
    node.emit({ kind: 'clear-timer', timer: TRANSFER_TIMER });
    const hasMadeWay = node.currentTerm > transfer.term;
    node.reply(transfer.id, hasMadeWay ? { type: 'ok' } : NOT_TRANSFERRED);
  }
}
