import { cpus } from 'node:os';

const TICK_MS = 500;

/**
 * Measures the machine's CPU utilization. Timer lag does not reveal that servers in containers are short of CPU,
 * because the kernel favours a process that mostly sleeps.
 */
export class CpuUsageMeter {
  /** The most recent readings, oldest first. */
  private readonly readings = [read()];
  private readonly timer = setInterval(() => this.tick(), TICK_MS).unref();

  /** @param windowMs over how much time the share is averaged */
  constructor(private readonly windowMs: number) {}

  /** The fraction of CPU time that was busy during the window, from 0 to 1. */
  share(): number {
    const [first = read(), last = first] = [this.readings[0], this.readings.at(-1)];
    return last.allMs > first.allMs ? (last.busyMs - first.busyMs) / (last.allMs - first.allMs) : 0;
  }

  stop(): void {
    clearInterval(this.timer);
  }

  private tick(): void {
    if (this.readings.push(read()) > 1 + this.windowMs / TICK_MS) this.readings.shift();
  }
}

function read(): { readonly busyMs: number; readonly allMs: number } {
  const times = cpus().map((core) => core.times);
  const busyMs = times.reduce((sum, { user, nice, sys, irq }) => sum + user + nice + sys + irq, 0);
  return { busyMs, allMs: times.reduce((sum, { idle }) => sum + idle, busyMs) };
}
