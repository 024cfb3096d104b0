import { availableParallelism, totalmem } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { CoreMeter } from './core-meter.js';
import { LagMeter } from './lag-meter.js';

/** Time after which it is worth asking again whether there is room. */
export const HEADROOM_POLL_MS = 100;

const MOST_PER_CORE = 16;

/** Memory for a run's thread and five small nodes. */
const BYTES_PER_RUN = 384 * 2 ** 20;

/** With a higher lag, processes queue for the cores. */
const TOLERATED_LAG_MS = 4;

/** Each core takes on a further run so often, because the load of a run shows only after its nodes have started. */
const START_MS = 1000;

/** How long the load of servers is watched after their start, and the share of the cores that all of them may be expected to use. */
const SERVERS = { watchedMs: 2000, mostCoreShare: 0.9 } as const;

/** The memory of the machine, or of the container: that often sees all cores of its host, but has little memory. */
export function usableBytes(): number {
  return Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
}

/** The most real-time runs at a time, unless the user gives a number. */
export function mostWaitingRuns(): number {
  return Math.max(1, Math.min(MOST_PER_CORE * availableParallelism(), Math.floor(usableBytes() / BYTES_PER_RUN)));
}

/** What {@link Headroom} knows about the machine. */
export interface Machine {
  readonly cores: number;
  nowMs(): number;
  /** How long a process has lately waited for a core. */
  lagMs(): number;
  /** Which share of the cores has lately been in use. */
  coreShare(): number;
}

/** Whether the machine takes a further run beside `running` others, of which the latest has started `sinceMs` ago. */
export type Admission = (machine: Machine, running: number, sinceMs: number) => boolean;

/** One run for each core, and more while the machine keeps up. */
export const OF_PROGRAMS: Admission = (machine, running, sinceMs) => {
  const keepsUp = machine.lagMs() < TOLERATED_LAG_MS;
  return running < machine.cores || (keepsUp && sinceMs >= START_MS / machine.cores);
};

/** One cluster may need all cores. A further one is expected to need as much as each of the others. */
export const OF_SERVERS: Admission = (machine, running, sinceMs) => {
  const [lagMs, share] = [machine.lagMs(), machine.coreShare()];
  const fits = share * (running + 1) < SERVERS.mostCoreShare * running;
  return running === 0 || (sinceMs >= SERVERS.watchedMs && lagMs < TOLERATED_LAG_MS && fits);
};

let meter: LagMeter | undefined;
let coreMeter: CoreMeter | undefined;

const THIS_MACHINE: Machine = {
  cores: availableParallelism(),
  nowMs: () => performance.now(),
  lagMs() {
    meter ??= new LagMeter(2000);
    return meter.usualMs();
  },
  coreShare() {
    coreMeter ??= new CoreMeter(SERVERS.watchedMs);
    return coreMeter.share();
  },
};

/** Admits real-time runs, while the machine keeps up. It never ends one. */
export class Headroom {
  private running = 0;
  private waiting = 0;
  private readonly starting = new Set<symbol>();
  private latestStartMs = Number.NEGATIVE_INFINITY;

  constructor(
    readonly most: number,
    private readonly admission = OF_PROGRAMS,
    private readonly machine = THIS_MACHINE,
  ) {}

  /** Whether a further run would begin at once. */
  hasRoom(): boolean {
    return this.waiting === 0 && this.admits();
  }

  /** For a run whose load does not show before its nodes have started. Its start counts from the first call of the returned function. */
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
