import type { LivenessChecks } from '../../checkers/liveness/liveness.js';
import type { RunEvent } from '../../core/history/events.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { standstillMs } from './livelock-watch.js';

/** So many operations must have ended without success. A run that sends nothing shows nothing. */
const LEAST_FAILURES = 5;

/**
 * Notices a cluster that serves nobody for long. That proves nothing, because it may be slow. But if the run is invalid
 * already, its violation explains the silence, and further waits would show nothing.
 */
export class DeadClusterDetector {
  private readonly limitUs: Micros;
  /** The time of the latest success or fault, and the number of failures since. */
  private sinceUs: Micros = 0;
  private failures = 0;
  private isRecovering = false;

  /** @param onSilence is told whether the load is over and no fault is in force */
  constructor(
    options: RunOptions,
    private readonly liveness: LivenessChecks,
    private readonly onSilence: (isHealed: boolean) => void,
  ) {
    this.limitUs = usFromMs(standstillMs(options, liveness));
  }

  observe(event: RunEvent): void {
    const { kind, timeUs } = event;
    if (kind === 'phase') this.isRecovering = event.phase === 'recovery' || event.phase === 'final';
    else if (kind === 'fail' || kind === 'info') this.failures++;
    else if (kind === 'ok' || kind === 'fault') [this.sinceUs, this.failures] = [timeUs, 0];
    const isSilent = this.failures >= LEAST_FAILURES && timeUs - this.sinceUs >= this.limitUs;
    if (isSilent) this.onSilence(this.isRecovering && this.liveness.health.isCalm);
  }
}
