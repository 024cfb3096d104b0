import type { Liveness } from '../../checkers/liveness/liveness.js';
import type { Checker } from '../../core/contracts/checker.js';
import type { RunEvent } from '../../core/history/events.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { standstillMs } from './livelock-watch.js';

/** So many operations must have ended without success. A run that sends nothing shows nothing. */
const LEAST_FAILURES = 5;

/**
 * Notices a cluster that serves nobody after a node has crashed or panicked. The crash has made the run invalid already,
 * and explains the silence, so further waits would show nothing. Without a crash it never decides: the cluster may be slow.
 */
export class DeadCluster {
  private readonly limitUs: Micros;
  /** The time of the latest success or fault, and the number of failures since. */
  private sinceUs: Micros = 0;
  private failures = 0;
  private isRecovering = false;

  constructor(
    options: RunOptions,
    private readonly liveness: Liveness,
    private readonly crashes: Checker,
    private readonly onFound: () => void,
  ) {
    this.limitUs = usFromMs(standstillMs(options, liveness));
  }

  observe(event: RunEvent): void {
    const { kind, timeUs } = event;
    if (kind === 'phase') this.isRecovering = event.phase === 'recovery' || event.phase === 'final';
    else if (kind === 'fail' || kind === 'info') this.failures++;
    else if (kind === 'ok' || kind === 'fault') [this.sinceUs, this.failures] = [timeUs, 0];
    const isSilent = this.failures >= LEAST_FAILURES && timeUs - this.sinceUs >= this.limitUs;
    if (this.isRecovering && isSilent && this.liveness.health.isCalm && this.crashes.hasViolation?.()) this.onFound();
  }
}
