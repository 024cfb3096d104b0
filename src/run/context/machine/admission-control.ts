import { availableParallelism, totalmem } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { CpuUsageMeter } from './cpu-usage-meter.js';
import { LagMeter } from './lag-meter.js';

/** How often a waiting run polls whether the machine has room for it. */
export const HEADROOM_POLL_MS = 100;

const MOST_PER_CORE = 16;

/** Memory for a run's thread and five small nodes. */
const BYTES_PER_RUN = 384 * 2 ** 20;

/** A higher timer lag means that processes are queuing for the cores. */
const TOLERATED_LAG_MS = 4;

/**
 * At most one more run per core starts in this interval, because a run's load shows only after its nodes have started.
 */
const START_MS = 1000;

/**
 * Limits for runs with real servers. `watchedMs`: how long to watch their load before the next run may start.
 * `mostCoreShare`: the highest CPU utilization that all runs together may be expected to reach.
 */
const SERVERS = { watchedMs: 2000, mostCoreShare: 0.9 } as const;

/**
 * The memory of the machine, or the container's limit: a container often sees all cores of its host, but has little
 * memory.
 */
export function usableMemoryBytes(): number {
  return Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
}

/** The maximum number of concurrent real-time runs, unless the user gives one. */
export function maxRealTimeRuns(): number {
  return Math.max(1, Math.min(MOST_PER_CORE * availableParallelism(), Math.floor(usableMemoryBytes() / BYTES_PER_RUN)));
}

/** What {@link AdmissionControl} knows about the machine. */
export interface MachineGauges {
  readonly cores: number;
  nowMs(): number;
  /** How long a process has lately waited for a core. */
  lagMs(): number;
  /** Which share of the cores has lately been in use. */
  coreShare(): number;
}

/** Whether the machine can take another run beside `running` others, the latest of which started `sinceMs` ago. */
export type AdmissionRule = (machine: MachineGauges, running: number, sinceMs: number) => boolean;

/** Admits one run per core, and more as long as the timer lag stays low. */
export const PROGRAM_ADMISSION: AdmissionRule = (machine, running, sinceMs) => {
  const keepsUp = machine.lagMs() < TOLERATED_LAG_MS;
  return running < machine.cores || (keepsUp && sinceMs >= START_MS / machine.cores);
};

/**
 * Admits runs with real servers. The first is always admitted, although it may need all cores. Another is admitted if
 * the CPU has room for it, assuming that it needs as much as the average running one.
 */
export const SERVER_ADMISSION: AdmissionRule = (machine, running, sinceMs) => {
  const [lagMs, share] = [machine.lagMs(), machine.coreShare()];
  const fits = share * (running + 1) < SERVERS.mostCoreShare * running;
  return running === 0 || (sinceMs >= SERVERS.watchedMs && lagMs < TOLERATED_LAG_MS && fits);
};

let meter: LagMeter | undefined;
let coreMeter: CpuUsageMeter | undefined;

const THIS_MACHINE: MachineGauges = {
  cores: availableParallelism(),
  nowMs: () => performance.now(),
  lagMs() {
    meter ??= new LagMeter(2000);
    return meter.usualMs();
  },
  coreShare() {
    coreMeter ??= new CpuUsageMeter(SERVERS.watchedMs);
    return coreMeter.share();
  },
};

/** Lets real-time runs start as long as the machine keeps up. It never stops a run. */
export class AdmissionControl {
  private running = 0;
  private waiting = 0;
  private readonly starting = new Set<symbol>();
  private latestStartMs = Number.NEGATIVE_INFINITY;

  constructor(
    readonly most: number,
    private readonly admission = PROGRAM_ADMISSION,
    private readonly machine = THIS_MACHINE,
  ) {}

  /** Whether a further run would begin at once. */
  hasRoom(): boolean {
    return this.waiting === 0 && this.admits();
  }

  /**
   * Marks a run as starting. Call the returned function when its nodes are up: only then does its load show, so that
   * moment counts as its start.
   */
  noteStarting(): () => void {
    const run = Symbol();
    this.starting.add(run);
    return () => {
      if (this.starting.delete(run)) this.latestStartMs = this.machine.nowMs();
    };
  }

  /** Begins the run as soon as there is room for it. */
  async perform<Result>(run: () => Promise<Result>): Promise<Result> {
    this.waiting++;
    while (!this.admits()) await delay(HEADROOM_POLL_MS);
    this.waiting--;
    this.running++;
    this.latestStartMs = this.machine.nowMs();
    try {
      return await run();
    } finally {
      this.running--;
    }
  }

  private admits(): boolean {
    const { machine, running } = this;
    const sinceMs = this.starting.size > 0 ? 0 : machine.nowMs() - this.latestStartMs;
    return this.admission(machine, running, sinceMs) && running < this.most;
  }
}
