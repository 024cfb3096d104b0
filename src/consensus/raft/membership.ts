import type { Configuration } from '../../core/history/trace.js';
import type { MembershipChange } from '../../core/ports/membership.js';
import { afterJoint, configurationDigest, hasMade, membersOf, votersOf } from './configuration.js';
import { NO_OP_DIGEST } from './log.js';
import { MembershipRequests } from './membership-requests.js';
import { Progress } from './progress.js';
import type { Raft } from './raft.js';

/** Membership changes (thesis §4): which configuration a node uses, and when a leader appends the next one. */
export class Membership {
  private readonly requests = new MembershipRequests();
  private traced: Configuration;

  constructor(private readonly node: Raft) {
    this.traced = node.configuration;
  }

  /** Asks the leader to append a configuration with this change, as soon as that is safe. */
  requestChange(id: number, change: MembershipChange): void {
    const { node } = this;
    if (node.role !== 'leader') node.reply(id, { type: 'redirect', leader: node.leader });
    else if (node.leadershipTransfer.isTransferring) node.reply(id, { type: 'fail', error: 'transfer-in-progress' });
    else if (!node.initialConfiguration.voters.includes(change.node)) {
      node.reply(id, { type: 'fail', error: 'unknown-node' });
    } else {
      const isMade = hasMade(node.configuration, change);
      const replaced = this.requests.add(id, change, isMade ? node.log.lastIndex + 1 : undefined);
      if (replaced !== undefined) node.reply(replaced, { type: 'info', error: 'another request followed' });
      // Even if the change seems already made, confirm it by committing a no-op. A leader that is cut off may have an
      // outdated configuration.
      if (isMade) node.replication.appendAsLeader({ term: node.currentTerm, digest: NO_OP_DIGEST, command: null });
      else this.changeConfiguration();
    }
  }

  /**
   * Answers all open requests with `info` (outcome unknown) when the leadership ends, because the next leader may still
   * commit the changes.
   */
  abandonChanges(): void {
    for (const id of this.requests.takeAll()) this.node.reply(id, { type: 'info', error: 'leadership-lost' });
  }

  /** Switches to the latest configuration in the log, committed or not. Call it whenever the log has changed. */
  useConfiguration(): void {
    const { node } = this;
    const configuration = node.log.configuration ?? node.initialConfiguration;
    if (configuration === node.configuration && node.quorum.isCounted) return;
    node.configuration = configuration;
    node.peers = votersOf(configuration).filter((voter) => voter !== node.id);
    if (node.role === 'leader') this.followMembers();
    node.quorum.count(node.configuration, node.progress);
  }

  /** Records `UseConfiguration` in the trace if the configuration has changed. Called at the end of each step. */
  traceConfiguration(): void {
    const { configuration } = this.node;
    if (configuration === this.traced) return;
    this.traced = configuration;
    this.node.trace({ name: 'UseConfiguration', configuration });
  }

  /**
   * Makes the leader track exactly the current members, including learners, so that it sends entries to all of them.
   */
  followMembers(): void {
    const { node } = this;
    const { progress } = node;
    const members = membersOf(node.configuration);
    for (const former of progress.keys()) if (!members.includes(former)) progress.delete(former);
    for (const member of members) {
      if (member === node.id || progress.has(member)) continue;
      progress.set(member, new Progress(member, node.log.lastIndex + 1, node.nowUs));
    }
  }

  /**
   * Appends the next configuration, if one is due. The previous configuration must be committed first, and so must an
   * entry of this term. Otherwise an earlier leader could still be elected under its own uncommitted configuration,
   * whose majorities need not overlap with those of the new one (Ongaro, "bug in single-server membership changes",
   * raft-dev, 2015-07-10).
   */
  changeConfiguration(): void {
    const { node } = this;
    const { configuration, log, commitIndex } = node;
    if (this.requests.isEmpty && configuration.next === undefined) return;
    if (configuration.held && !this.requests.isWaiting) return;
    if (node.role !== 'leader' || node.leadershipTransfer.isTransferring) return;
    if (log.configurationIndex > commitIndex) return;
    if (commitIndex < node.noOpIndex) return;
    const next =
      configuration.next === undefined
        ? this.requests.next(
            configuration,
            {
              lastIndex: log.lastIndex,
              nowUs: node.nowUs,
              electionTimeoutUs: node.minElectionTimeoutUs,
              progressOf: (member) => node.progress.get(member),
            },
            node.options.membershipChanges === 'joint' || this.requests.holdsJoint,
          )
        : afterJoint(configuration);
    if (next === undefined) return;
    node.counters.membershipChanges++;
    this.requests.appended(log.lastIndex + 1, next);
    node.replication.appendAsLeader({
      term: node.currentTerm,
      digest: configurationDigest(next),
      command: null,
      configuration: next,
    });
    // Check the waiting reads again: the new configuration may need a smaller majority to confirm them.
    node.reads.confirm();
  }

  /**
   * Answers the requests whose change is now committed. Then the leader starts the next change, or steps down if it has
   * committed its own removal. Called after each advance of a leader's commit index.
   */
  configurationCommitted(): void {
    const { node } = this;
    for (const { id, index } of this.requests.takeCommitted(node.commitIndex)) {
      node.reply(id, { type: 'ok', value: index });
    }
    const isCommitted = node.log.configurationIndex <= node.commitIndex;
    if (!isCommitted || node.quorum.hasSelf) this.changeConfiguration();
    else node.becomeFollower(node.currentTerm, null);
  }
}
