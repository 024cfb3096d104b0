import type { NodeId } from '../../core/kernel/ids.js';
import { hasHint, indexWithoutHint, MESSAGE_VERSIONS } from './conflict-hint.js';
import type {
  AppendEntries,
  AppendEntriesRejected,
  AppendEntriesResponse,
  Entry,
  InstallSnapshot,
  InstallSnapshotResponse,
  LeaderStamp,
} from './messages.js';
import { maySkipHeartbeat } from './options.js';
import type { Progress } from './progress.js';
import type { Raft } from './raft.js';
import { HEARTBEAT_TIMER } from './timers.js';

const NOTHING: readonly Entry[] = [];

/** Log replication (§5.3), the leader's side: it sends AppendEntries and tracks how far each log matches its own. */
export class Replication {
  constructor(private readonly node: Raft) {}

  appendAsLeader(entry: Entry): void {
    const { node } = this;
    const index = node.log.lastIndex + 1;
    node.log.append(entry);
    node.persistence.logChanged(index);
    node.trace({ name: 'Append', term: node.currentTerm, from: index, entries: node.log.slice(index, index) });
    if (entry.configuration !== undefined) node.membership.useConfiguration();
    // Send the entry to the followers now, in parallel with the leader's own disk write (thesis §10.2.1).
    for (const progress of node.progress.values()) this.replicate(progress);
    node.commitment.advanceLeaderCommit();
  }

  /** Sends the entries that the follower lacks, with at most `maxInflight` messages unanswered. */
  private replicate(progress: Progress): void {
    const { node } = this;
    if (progress.state === 'probe') {
      if (progress.paused) return;
      if (progress.nextIndex <= node.log.snapshotIndex) {
        node.compaction.startSnapshot(progress);
        return;
      }
      progress.paused = true;
      this.sendAppendEntries(progress, this.batchEnd(progress.nextIndex));
    } else if (progress.state === 'replicate') {
      while (progress.nextIndex <= node.log.lastIndex && progress.inflight.length < node.options.maxInflight) {
        if (progress.nextIndex <= node.log.snapshotIndex) {
          node.compaction.startSnapshot(progress);
          return;
        }
        const end = this.batchEnd(progress.nextIndex);
        this.sendAppendEntries(progress, end);
        progress.inflight.push(end);
        progress.nextIndex = end + 1;
      }
    }
  }

  private batchEnd(from: number): number {
    const { node } = this;
    return Math.min(node.log.lastIndex, from + node.options.maxEntriesPerMessage - 1);
  }

  /** Sends AppendEntries with the entries from `nextIndex` to `end`, or without entries if `end` is `nextIndex` - 1. */
  private sendAppendEntries(progress: Progress, end: number): void {
    const { node } = this;
    const prevLogIndex = progress.nextIndex - 1;
    const prevLogTerm = node.log.termAt(prevLogIndex);
    if (prevLogTerm === undefined) {
      node.compaction.startSnapshot(progress);
      return;
    }
    this.sendAsLeader(progress, {
      type: 'AppendEntries',
      term: node.currentTerm,
      prevLogIndex,
      prevLogTerm,
      entries: node.log.slice(progress.nextIndex, end),
      leaderCommit: node.commitIndex,
      round: node.reads.roundToSend(),
      sentAtUs: node.nowUs,
    });
  }

  sendAsLeader(progress: Progress, message: AppendEntries | InstallSnapshot): void {
    progress.sentSinceHeartbeat = true;
    this.node.send(progress.id, message);
  }

  /**
   * Sends AppendEntries without entries. Its `prevLogIndex` is `nextIndex` - 1, so it also recovers from message loss:
   * a follower that missed entries rejects it, and a follower whose response was lost acknowledges its entries again.
   */
  sendHeartbeat(progress: Progress): void {
    const { node } = this;
    if (progress.state === 'snapshot') {
      // Use `prevLogIndex` 0, which every log matches: the leader does not know how much of this follower's log matches
      // its own.
      this.sendAsLeader(progress, {
        type: 'AppendEntries',
        term: node.currentTerm,
        prevLogIndex: 0,
        prevLogTerm: 0,
        entries: NOTHING,
        leaderCommit: 0,
        round: node.reads.roundToSend(),
        sentAtUs: node.nowUs,
      });
    } else {
      // This call starts a snapshot transfer instead if the log was compacted beyond `nextIndex` while the follower was
      // silent.
      this.sendAppendEntries(progress, progress.nextIndex - 1);
    }
  }

  heartbeatTimerFired(): void {
    const { node } = this;
    if (node.role !== 'leader') return;
    node.emit({ kind: 'set-timer', timer: HEARTBEAT_TIMER, afterUs: node.heartbeatUs });
    if (node.options.checkQuorum && !this.hearsFromMajority()) {
      node.becomeFollower(node.currentTerm, null);
      return;
    }
    for (const progress of node.progress.values()) {
      const { transfer } = progress;
      if (transfer && node.nowUs - transfer.sentAtUs >= node.heartbeatUs)
        node.compaction.sendSnapshotChunk(progress, transfer);
      if (progress.sentSinceHeartbeat && maySkipHeartbeat(node.options)) {
        progress.sentSinceHeartbeat = false;
        continue;
      }
      // Probe again, or send a heartbeat. The last message or its response may have been lost.
      if (progress.state === 'probe') {
        progress.paused = false;
        this.replicate(progress);
      } else {
        this.sendHeartbeat(progress);
      }
      progress.sentSinceHeartbeat = false;
    }
  }

  /**
   * Whether a majority has responded within an election timeout (CheckQuorum, thesis §6.2). If not, the leader steps
   * down, so that its clients need not wait in vain.
   */
  private hearsFromMajority(): boolean {
    const { node } = this;
    return !node.isSilentSince(node.quorum.agreed(node.nowUs, lastContactUsOf));
  }

  handleAppendEntriesResponse(from: NodeId, message: AppendEntriesResponse): void {
    const progress = this.progressOf(from, message);
    if (!progress) return;
    this.recordResponse(progress, message);
    if (message.success) {
      this.recordMatch(progress, message.matchIndex);
    } else if (message.prevLogIndex > progress.matchIndex) {
      // Move `nextIndex` back, by a whole term at a time (§5.3). In `probe`, only a rejection of the latest message
      // counts.
      if (progress.state === 'replicate' || progress.nextIndex === message.prevLogIndex + 1) {
        const next = this.understandsHint(message)
          ? this.indexAfterConflict(message)
          : indexWithoutHint(progress.matchIndex, message.prevLogIndex);
        progress.probeFrom(Math.max(progress.matchIndex + 1, next));
        this.replicate(progress);
      }
    }
    this.node.reads.confirm();
  }

  /**
   * The sender's progress. Undefined if this node does not lead in `term`, or if the response is to a message sent
   * before the leader began to track this member. The node steps down if `term` is later than its own.
   */
  progressOf(from: NodeId, { term, sentAtUs }: AppendEntriesResponse | InstallSnapshotResponse): Progress | undefined {
    const { node } = this;
    if (term > node.currentTerm) {
      node.becomeFollower(term, null);
      return undefined;
    }
    if (node.role !== 'leader' || term !== node.currentTerm) return undefined;
    const progress = node.progress.get(from);
    return progress !== undefined && sentAtUs >= progress.sinceUs ? progress : undefined;
  }

  recordResponse(progress: Progress, stamp: LeaderStamp): void {
    const { node } = this;
    progress.lastContactUs = node.nowUs;
    node.reads.recordEcho(progress, stamp);
  }

  private understandsHint(message: AppendEntriesRejected): boolean {
    return hasHint(message) && this.node.options.messageVersion >= MESSAGE_VERSIONS.latest;
  }

  private indexAfterConflict(message: AppendEntriesRejected): number {
    if (message.conflictTerm === 0) return message.conflictIndex;
    const sameTerm = this.node.log.lastIndexOfTerm(message.conflictTerm, message.prevLogIndex);
    return sameTerm === undefined ? message.conflictIndex : Math.max(message.conflictIndex, sameTerm + 1);
  }

  recordMatch(progress: Progress, matchIndex: number): void {
    const { node } = this;
    const advanced = matchIndex > progress.matchIndex;
    progress.advanceMatch(matchIndex);
    if (progress.state === 'probe' || (progress.transfer && progress.matchIndex >= progress.transfer.snapshot.index)) {
      progress.probeFrom(progress.matchIndex + 1);
      progress.state = 'replicate';
    }
    if (advanced) node.commitment.advanceLeaderCommit();
    node.membership.changeConfiguration();
    // Check the role again: the calls above may have committed this node's own removal, which ends its leadership.
    if (node.role !== 'leader') return;
    this.replicate(progress);
    node.leadershipTransfer.sendTimeoutNow(progress);
  }
}

const lastContactUsOf = (progress: Progress) => progress.lastContactUs;
