import { usFromMs } from '../../core/kernel/units.js';
import type { RunRecord } from '../../results/store/run-record.js';
import type { FailingRun } from './attempt.js';

/** Without a budget, a simulated server gets this much time, or so many `times` that of its failing run. */
export const SERVER_SHRINK_TIME = { leastMs: 50_000, times: 2 } as const;

/** Storing a run takes this many times as long as trying it. */
const STORING = 1.25;

/** Until a run is kept, at most this share of the time is held back for storing one. */
const FIRST_SHARE = 1 / 4;

/** About how long the last phase waits to tell a stuck cluster from a slow one. */
const LAST_PHASE_US = usFromMs(300_000);

/** Divides the time for shrinking one failure, so that the tries leave enough to store the best of them. */
export class ShrinkTimeBudget {
  readonly leftMs: () => number;
  private reservedMs: number;

  /** @param givenMs the time that is left for everything. Infinity if there is no budget. */
  constructor({ record, scheduled }: FailingRun, givenMs: () => number) {
    const untilMs = performance.now() + Math.max(SERVER_SHRINK_TIME.leastMs, SERVER_SHRINK_TIME.times * record.wallMs);
    const hasDefault = scheduled.lean && record.virtualTime && givenMs() === Number.POSITIVE_INFINITY;
    this.leftMs = hasDefault ? () => Math.min(givenMs(), untilMs - performance.now()) : givenMs;
    this.reservedMs = Math.min(record.wallMs, Math.max(0, FIRST_SHARE * this.leftMs()));
  }

  /** A simulated try is cut off when this is over. */
  readonly triesLeftMs = (): number => this.leftMs() - this.reservedMs;

  /** Call it with each run that is kept. */
  readonly onStep = ({ wallMs }: Pick<RunRecord, 'wallMs'>): void => {
    this.reservedMs = STORING * wallMs;
  };

  /** Whether a repeat of this try could also wait until its cluster has proved to be stuck or slow. */
  allowsLastPhase({ wallMs, durationUs }: RunRecord): boolean {
    return wallMs * (1 + LAST_PHASE_US / Math.max(1, durationUs)) < this.leftMs();
  }
}
