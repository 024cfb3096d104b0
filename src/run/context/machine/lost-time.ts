import type { Cluster } from '../../../backends/cluster.js';
import type { MachineLagEvent } from '../../../core/history/liveness-events.js';
import { formatDuration, type Micros, usFromMs } from '../../../core/kernel/units.js';
import { CpuUsageMeter } from './cpu-usage-meter.js';

const TICK_MS = 50;

/**
 * Lost time is summed per window of `ms`. A window is ignored if it lost less than `leastShare`, which is normal timer
 * lag on an idle machine.
 */
const SAMPLE = { ms: 250, leastShare: 0.05 } as const;

/**
 * If the servers of several runs keep the CPU busy above `share`, averaged over `forMs`, each run is assumed to lose
 * half of its time (`loses`). The loss must be assumed, because timers do not show it.
 */
const CROWD = { share: 0.9, forMs: 2000, loses: 0.5 } as const;

/** A machine counts as overloaded if it lost `lostMs` within `withinMs`. */
const OVERLOAD = { lostMs: 1400, withinMs: 5000 } as const;

/** Measures how much real time a run loses because the harness or its nodes wait for the machine. */
export class LostTimeMeter {
  private readonly cores: CpuUsageMeter | undefined;
  private timer: NodeJS.Timeout;
  private sample = { sinceMs: performance.now(), lateMs: 0 };
  private recent: { readonly atMs: number; readonly lostMs: number }[] = [];
  private worstMs = 0;
  private cluster: Pick<Cluster, 'clock' | 'lagUs'> | undefined;

  /**
   * @param isAmongServers whether the servers of other runs use the machine too. Only then does a busy CPU count as
   *   lost time: load from the run's own servers excuses nothing.
   */
  constructor(
    private readonly record: (event: MachineLagEvent) => void,
    isAmongServers = false,
  ) {
    this.cores = isAmongServers ? new CpuUsageMeter(CROWD.forMs) : undefined;
    this.timer = this.tick();
  }

  /** From now on, lost time is recorded by this cluster's clock. */
  follow(cluster: Pick<Cluster, 'clock' | 'lagUs'>): void {
    this.cluster = cluster;
  }

  /** Describes the worst overload, such as "it lost 2 s within 5 s". Undefined if the machine was never overloaded. */
  get overload(): string | undefined {
    if (this.worstMs < OVERLOAD.lostMs) return undefined;
    return `it lost ${formatDuration(Math.round(usFromMs(this.worstMs)))} within ${OVERLOAD.withinMs / 1000} s`;
  }

  stop(): void {
    clearTimeout(this.timer);
    this.cores?.stop();
  }

  private tick(): NodeJS.Timeout {
    const dueMs = performance.now() + TICK_MS;
    return setTimeout(() => {
      const nowMs = performance.now();
      this.sample.lateMs += Math.max(0, nowMs - dueMs);
      if (nowMs - this.sample.sinceMs >= SAMPLE.ms) this.endSample(nowMs);
      this.timer = this.tick();
    }, TICK_MS).unref();
  }

  private endSample(nowMs: number): void {
    const { sample, cluster, cores } = this;
    this.sample = { sinceMs: nowMs, lateMs: 0 };
    const tookMs = nowMs - sample.sinceMs;
    const crowdMs = cores && cores.share() >= CROWD.share ? CROWD.loses * tookMs : 0;
    const lostMs = Math.min(tookMs, Math.max(sample.lateMs, crowdMs, (cluster?.lagUs?.() ?? 0) / 1000));
    if (lostMs < SAMPLE.leastShare * tookMs) return;
    this.recent = [...this.recent.filter(({ atMs }) => atMs > nowMs - OVERLOAD.withinMs), { atMs: nowMs, lostMs }];
    this.worstMs = Math.max(
      this.worstMs,
      this.recent.reduce((sum, each) => sum + each.lostMs, 0),
    );
    if (!cluster) return;
    const timeUs: Micros = cluster.clock.nowUs();
    const sinceUs = Math.max(0, timeUs - Math.round(1000 * tookMs));
    this.record({ kind: 'lag', timeUs, sinceUs, lostUs: Math.min(timeUs - sinceUs, Math.round(1000 * lostMs)) });
  }
}
