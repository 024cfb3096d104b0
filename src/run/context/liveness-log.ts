import type { Cluster } from '../../backends/cluster.js';
import type { LivenessChecks } from '../../checkers/liveness/liveness.js';
import type { CheckResult } from '../../core/contracts/checker.js';
import type { LivenessEvent } from '../../core/history/liveness-events.js';
import type { Micros } from '../../core/kernel/units.js';
import type { RunRecord } from '../../results/store/run-record.js';
import { withLateStartsExcused } from '../../results/verdict/slow-service.js';
import type { RunEnvironment } from './environment.js';
import { LostTimeMeter } from './machine/lost-time.js';

/** Records the events that only the liveness rules read: the machine's lag and the run's last phase. */
export class LivenessLog {
  readonly events: LivenessEvent[] = [];
  private lostTime: LostTimeMeter | undefined;

  constructor(
    readonly liveness: LivenessChecks,
    private readonly environment: Pick<RunEnvironment, 'isAmongServers' | 'onLivenessEvent'>,
  ) {}

  readonly record = (event: LivenessEvent): void => {
    this.events.push(event);
    this.liveness.observeLater(event);
    this.environment.onLivenessEvent?.(event);
  };

  /** Begins to measure lost time. A run in real time calls this before its cluster starts. */
  measure(): void {
    this.lostTime = new LostTimeMeter(this.record, this.environment.isAmongServers);
  }

  follow(cluster: Cluster): void {
    this.lostTime?.follow(cluster);
  }

  /** Stops measuring lost time. Call it before the checkers run, or their work on this thread would count as lag. */
  stopMeasuring(): void {
    this.lostTime?.stop();
  }

  /** Records that the run has no last phase, or that it was cut short. */
  skip(reason: string, timeUs: Micros): void {
    this.record({ kind: 'rested', timeUs, skipped: reason });
  }

  /**
   * Updates the run's checks with the results of the last phase. If the machine was overloaded, that is named as the
   * likely reason why a node did not start or come back in time.
   */
  conclude(judged: readonly CheckResult[], error: RunRecord['error'], isCutOff: boolean): CheckResult[] {
    const checks = this.liveness.conclude(judged, isCutOff);
    const overload = this.lostTime?.overload;
    return overload === undefined ? checks : withLateStartsExcused({ checks, error }, overload);
  }
}
