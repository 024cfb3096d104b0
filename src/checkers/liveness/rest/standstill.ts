import type { NodeStatus, RunEvent } from '../../../core/history/events.js';
import type { QuiescenceEvent } from '../../../core/history/liveness-events.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../../core/kernel/units.js';
import type { ProgressLimits } from '../limits.js';

/**
 * How long nothing must have moved. A back-off may have grown as long as the faults lasted, and may expire several
 * times, so the limit is also a multiple of the time until they were healed.
 */
const STILL = { leastUs: usFromMs(60_000), elections: 50, loads: 4 } as const;

/** So many elections of that time must be without load. */
const ELECTIONS_ALONE = 5;

/**
 * Tells a stuck cluster from a slow one before the last phase has had its whole time. One that works off a backlog
 * commits entries. One that backs off looks the same as a stuck one, so only a system's own promise can rule that out.
 */
export class StandstillDetector {
  private readonly commitIndexes = new Map<NodeId, number>();
  private healedUs: Micros = 0;
  /** The latest success, rise of a commit index, or heal. */
  private movedUs: Micros = 0;
  private polledUs: Micros = 0;

  constructor(private readonly limits: ProgressLimits) {}

  /** Whether the system's promise and its statuses allow a proof. */
  get applies(): boolean {
    const { steadiness, quorum } = this.limits;
    return steadiness !== undefined && !steadiness.backsOff && !steadiness.sharded && this.commitIndexes.size >= quorum;
  }

  observe(event: RunEvent | QuiescenceEvent): void {
    const { kind, timeUs } = event;
    if (kind === 'status') this.observeStatus(event.node, event.status, timeUs);
    else if (kind === 'note') for (const node of event.traitors ?? []) this.commitIndexes.delete(node);
    else if (kind === 'ok' || (kind === 'asked' && event.answer.type === 'ok')) this.movedUs = timeUs;
    else if (kind === 'phase' && event.phase === 'recovery') this.healedUs = this.movedUs = timeUs;
    else if (kind === 'statuses') {
      for (const [node, status] of Object.entries(event.changed)) this.observeStatus(node, status, timeUs);
      this.polledUs = timeUs;
    }
  }

  /** @param sinceUs when a lone client began to ask in vain */
  isProven(sinceUs: Micros): boolean {
    const { steadiness, catchUpMs = 0 } = this.limits;
    if (!steadiness || !this.applies) return false;
    const { electionMs, settlesMs = 0 } = steadiness;
    const promisedUs = usFromMs(settlesMs + Math.max(STILL.elections * electionMs, catchUpMs));
    const limitUs = Math.max(STILL.leastUs, promisedUs, STILL.loads * this.healedUs);
    return this.polledUs >= Math.max(this.movedUs + limitUs, sinceUs + usFromMs(ELECTIONS_ALONE * electionMs));
  }

  private observeStatus(node: NodeId, { commitIndex }: NodeStatus, timeUs: Micros): void {
    // A node that does not say how far it is may be too busy to.
    if (commitIndex === undefined) this.commitIndexes.delete(node);
    else if (commitIndex !== this.commitIndexes.get(node)) {
      this.commitIndexes.set(node, commitIndex);
      this.movedUs = timeUs;
    }
  }
}
