import type { NodeId } from '../../core/kernel/ids.js';
import type { EncodedState } from '../kv/state-machine.js';
import { IncomingSnapshot } from './incoming-snapshot.js';
import type { InstallSnapshot, InstallSnapshotResponse } from './messages.js';
import type { Progress, SnapshotTransfer } from './progress.js';
import type { Raft } from './raft.js';
import type { Snapshot } from './records.js';

/** Log compaction (§7): a node takes snapshots, and a leader sends one to a follower that lacks compacted entries. */
export class Compaction {
  private readonly incoming = new IncomingSnapshot();

  constructor(private readonly node: Raft) {}

  takeSnapshot({ data, hash }: EncodedState): void {
    const { node } = this;
    const index = node.lastApplied;
    const term = node.log.termAt(index);
    if (term === undefined) return;
    const configuration = node.log.configurationAt(index);
    node.snapshot = { index, term, data, ...(configuration && { configuration }) };
    node.log.snapshotTaken(index, configuration);
    node.counters.snapshotsTaken++;
    node.trace({ name: 'TakeSnapshot', index, term, stateHash: hash });
    const compactTo = Math.max(node.log.snapshotIndex, this.spareFollowers(index - node.options.trailingEntries));
    node.persistence.snapshotChanged(node.log.lastIndex);
    if (compactTo === node.log.snapshotIndex) return;
    node.log.compact(compactTo);
    node.trace({ name: 'Compact', index: compactTo, term: node.log.snapshotTerm });
  }

  /**
   * Returns the index up to which a leader compacts its log: `wanted`, or less if a lagging follower still needs
   * entries.
   *
   * While the leader sends a snapshot, clients keep writing. If the leader compacted those new entries too, the
   * follower would need snapshot after snapshot, and a learner would never be promoted. So once a follower needs a
   * second snapshot in a row, the leader keeps the entries that this follower will need.
   *
   * It drops them anyway if sending them would take more round trips than a new snapshot. That also bounds the log if
   * the follower has died.
   */
  private spareFollowers(wanted: number): number {
    const { log, options, progress: followers, snapshot } = this.node;
    const chunks = Math.ceil(snapshot.data.length / options.snapshotChunkCharacters);
    const least = Math.max(log.snapshotIndex, wanted - chunks * options.maxEntriesPerMessage * options.maxInflight);
    let compactTo = wanted;
    for (const progress of followers.values()) {
      const covered = progress.transfer?.snapshot.index ?? progress.matchIndex;
      if (progress.matchIndex >= wanted) progress.snapshotsInARow = 0;
      else if (progress.snapshotsInARow > 1 && covered >= least) compactTo = Math.min(compactTo, covered);
    }
    return compactTo;
  }

  startSnapshot(progress: Progress): void {
    this.sendSnapshotChunk(progress, progress.startTransfer(this.node.snapshot));
  }

  sendSnapshotChunk(progress: Progress, transfer: SnapshotTransfer): void {
    const { node } = this;
    const { snapshot, offset } = transfer;
    transfer.sentAtUs = node.nowUs;
    const end = offset + node.options.snapshotChunkCharacters;
    node.replication.sendAsLeader(progress, {
      type: 'InstallSnapshot',
      term: node.currentTerm,
      lastIncludedIndex: snapshot.index,
      lastIncludedTerm: snapshot.term,
      ...(snapshot.configuration && { configuration: snapshot.configuration }),
      offset,
      data: snapshot.data.slice(offset, end),
      done: end >= snapshot.data.length,
      round: node.reads.roundToSend(),
      sentAtUs: node.nowUs,
    });
  }

  handleInstallSnapshot(from: NodeId, message: InstallSnapshot): void {
    const { node } = this;
    const { lastIncludedIndex: index, offset, data } = message;
    if (!node.follower.followIfLeader(from, message.term)) {
      this.answerSnapshot(from, message, 0, false);
      return;
    }
    if (index <= node.commitIndex) {
      // The snapshot is not newer than this node's state, and a state machine never goes back.
      this.answerSnapshot(from, message, offset + data.length, true);
      return;
    }
    const { nextOffset, snapshot } = this.incoming.add(message);
    if (snapshot) this.installSnapshot(snapshot);
    this.answerSnapshot(from, message, nextOffset, snapshot !== undefined);
  }

  /**
   * "If existing log entry has same index and term as snapshot's last included entry, retain log entries following it"
   * (Figure 13).
   */
  private installSnapshot(snapshot: Snapshot): void {
    const { node } = this;
    const { index, term, configuration } = snapshot;
    const matches = node.log.termAt(index) === term;
    const durableTo = matches ? node.log.lastIndex : Math.min(node.commitIndex, node.persistence.lastDurableIndex);
    if (matches && index >= node.log.snapshotIndex) node.log.compact(index);
    else node.log.reset(index, term);
    node.log.snapshotTaken(index, configuration);
    node.snapshot = snapshot;
    node.machine = node.restore(node.snapshot.data);
    node.commitIndex = index;
    node.lastApplied = index;
    node.counters.snapshotsInstalled++;
    node.persistence.snapshotChanged(durableTo);
    node.trace({
      name: 'InstallSnapshot',
      index,
      term,
      log: node.log.all(),
      stateHash: node.machine.hash,
      ...(configuration && { configuration }),
    });
    node.membership.useConfiguration();
  }

  private answerSnapshot(to: NodeId, message: InstallSnapshot, nextOffset: number, installed: boolean): void {
    const { node } = this;
    node.sendWhenDurable(
      to,
      {
        type: 'InstallSnapshotResponse',
        term: node.currentTerm,
        lastIncludedIndex: message.lastIncludedIndex,
        nextOffset,
        installed,
        round: node.follower.roundOf(message),
        sentAtUs: message.sentAtUs,
      },
      installed ? message.lastIncludedIndex : 0,
    );
  }

  handleInstallSnapshotResponse(from: NodeId, message: InstallSnapshotResponse): void {
    const { node } = this;
    const progress = node.replication.progressOf(from, message);
    if (!progress) return;
    node.replication.recordResponse(progress, message);
    const { transfer } = progress;
    if (message.installed) {
      node.replication.recordMatch(progress, message.lastIncludedIndex);
    } else if (transfer?.snapshot.index === message.lastIncludedIndex && transfer.offset !== message.nextOffset) {
      transfer.offset = message.nextOffset;
      this.sendSnapshotChunk(progress, transfer);
    }
    node.reads.confirm();
  }
}
