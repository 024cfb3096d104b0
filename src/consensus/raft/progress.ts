import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';
import type { Snapshot } from './records.js';

/** A snapshot that the leader is sending. The transfer continues with this snapshot even if a newer one exists. */
export interface SnapshotTransfer {
  readonly snapshot: Snapshot;
  /** Offset of the chunk that was sent last, in characters. */
  offset: number;
  sentAtUs: Micros;
}

/**
 * A leader's view of one follower.
 * - `probe`: the leader does not know yet where the two logs differ, and sends one message at a time.
 * - `replicate`: the logs match. The leader sends entries without waiting for responses, and advances `nextIndex` at
 *   once.
 * - `snapshot`: the follower lacks entries that the leader has compacted. It gets a snapshot, one chunk at a time.
 */
export class Progress {
  state: 'probe' | 'replicate' | 'snapshot' = 'probe';
  matchIndex = 0;
  /** In `probe`: whether the leader waits for the response to its message. */
  paused = false;
  /** Last index of each unanswered AppendEntries with entries, oldest first. */
  readonly inflight: number[] = [];
  transfer: SnapshotTransfer | undefined;
  /** Number of snapshot transfers started since the follower last kept up with the leader's compaction. */
  snapshotsInARow = 0;
  /** Whether a message was sent since the last heartbeat timeout, so that the next heartbeat may be skipped. */
  sentSinceHeartbeat = false;
  /** Time at which the latest response arrived. */
  lastContactUs: Micros;
  /** The newest round that the follower has echoed. */
  echoedRound = 0;
  /** Time at which the leader sent the newest message that the follower has answered. */
  echoedSentAtUs: Micros = Number.NEGATIVE_INFINITY;

  constructor(
    readonly id: NodeId,
    public nextIndex: number,
    /**
     * When the leader began to track this follower. Responses to older messages do not count: the server may have been
     * removed since, and lost its disk.
     */
    readonly sinceUs: Micros,
  ) {
    this.lastContactUs = sinceUs;
  }

  recordEcho(round: number, sentAtUs: Micros): void {
    if (round > this.echoedRound) this.echoedRound = round;
    if (sentAtUs > this.echoedSentAtUs) this.echoedSentAtUs = sentAtUs;
  }

  probeFrom(nextIndex: number): void {
    this.state = 'probe';
    this.nextIndex = nextIndex;
    this.paused = false;
    this.inflight.length = 0;
    this.transfer = undefined;
  }

  startTransfer(snapshot: Snapshot): SnapshotTransfer {
    this.state = 'snapshot';
    this.snapshotsInARow++;
    this.inflight.length = 0;
    this.transfer = { snapshot, offset: 0, sentAtUs: 0 };
    return this.transfer;
  }

  /** Records that the follower's log durably matches the leader's up to `matchIndex`. */
  advanceMatch(matchIndex: number): void {
    if (matchIndex > this.matchIndex) this.matchIndex = matchIndex;
    if (this.nextIndex <= this.matchIndex) this.nextIndex = this.matchIndex + 1;
    let answered = 0;
    while (answered < this.inflight.length && (this.inflight[answered] ?? 0) <= this.matchIndex) answered++;
    if (answered > 0) this.inflight.splice(0, answered);
  }
}
