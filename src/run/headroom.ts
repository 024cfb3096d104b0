import { availableParallelism, totalmem } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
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

/** The memory of the machine, or of the container: that often sees all cores of its host, but has little memory. */
export function usableBytes(): number {
  return Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
}

/** The most runs at a time that mostly wait, unless the user gives a number. */
export function mostWaitingRuns(): number {
  return Math.max(1, Math.min(MOST_PER_CORE * availableParallelism(), Math.floor(usableBytes() / BYTES_PER_RUN)));
}

/** What {@link Headroom} knows about the machine. */
export interface Machine {
  readonly cores: number;
  nowMs(): number;
  /** How long a process has lately waited for a core. */
  lagMs(): number;
}

let meter: LagMeter | undefined;

const THIS_MACHINE: Machine = {
  cores: availableParallelism(),
  nowMs: () => performance.now(),
  lagMs() {
    meter ??= new LagMeter(2000);
    return meter.usualMs();
  },
};

/** Admits runs that mostly wait: one for each core, and more while the machine keeps up. It never ends one. */
export class Headroom {
  private running = 0;
  private waiting = 0;
  private latestStartMs = Number.NEGATIVE_INFINITY;

  constructor(
    readonly most: number,
    private readonly machine = THIS_MACHINE,
  ) {}

  /** Whether a further run would begin at once. */
  hasRoom(): boolean {
    return this.waiting === 0 && this.admits();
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
    const keepsUp = machine.lagMs() < TOLERATED_LAG_MS;
    if (running >= this.most) return false;
    return running < machine.cores || (keepsUp && machine.nowMs() - this.latestStartMs >= START_MS / machine.cores);
  }
}
