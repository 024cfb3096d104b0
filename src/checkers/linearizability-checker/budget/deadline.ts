import { hostMemory } from './host-memory.js';
import { OutOfBudget } from './out-of-budget.js';

/** A callback that long computations call regularly. It aborts them by throwing once the time limit has passed. */
export type DeadlineCheck = () => void;

/** A pulse for work without a time limit. */
export const noDeadline: DeadlineCheck = () => {};

/** A bit mask with which a long loop checks the time limit every 2048 steps: `if ((step & DEADLINE_CHECK_MASK) === 0) pulse()`. */
export const DEADLINE_CHECK_MASK = 0x7ff;

/** Milliseconds between two checks of the heap's usage. */
const HEAP_LOOK_MS = 2;

/**
 * The time limit of a check. It also expires once the host's heap is full.
 *
 * No other code in this folder reads a clock, so timing affects a verdict in only one way: it can make it `unknown`.
 * Pass `now` to use another clock.
 */
export class Deadline {
  private readonly endMs: number;
  private readonly startMs: number;
  private heapLookMs: number;
  /** Why the deadline expired. */
  reason: 'time' | 'memory' = 'time';

  constructor(
    timeoutMs: number,
    private readonly now: () => number = () => performance.now(),
  ) {
    this.startMs = now();
    this.endMs = this.startMs + timeoutMs;
    this.heapLookMs = this.startMs + HEAP_LOOK_MS;
  }

  /** Throws if time is up. For long loops. */
  readonly pulse: DeadlineCheck = () => {
    if (this.passed()) throw new OutOfBudget(this.reason);
  };

  passed(): boolean {
    const nowMs = this.now();
    if (nowMs >= this.endMs || this.reason === 'memory') return true;
    if (nowMs < this.heapLookMs) return false;
    this.heapLookMs = nowMs + HEAP_LOOK_MS;
    if (!hostMemory().isFull()) return false;
    this.reason = 'memory';
    return true;
  }

  elapsedMs(): number {
    return this.now() - this.startMs;
  }

  leftMs(): number {
    return Math.max(0, this.endMs - this.now());
  }

  /** A deadline for a share of the remaining time. */
  part(share: number): Deadline {
    return new Deadline(this.leftMs() * share, this.now);
  }
}
