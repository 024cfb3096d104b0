import type { Micros } from '../../core/kernel/units.js';
import { procText } from './tree/process-table.js';

/** Measures how long runnable processes wait for a CPU core. Only Linux reports this; elsewhere the result is 0. */
export class CpuWaitMeter {
  private waitedUs = new Map<number, Micros>();

  /** The most that one of these processes has waited since the last call. */
  longestUs(pids: readonly number[]): Micros {
    const before = this.waitedUs;
    this.waitedUs = new Map(pids.map((pid) => [pid, totalWaitUs(pid)]));
    return Math.max(0, ...[...this.waitedUs].map(([pid, totalUs]) => totalUs - (before.get(pid) ?? totalUs)));
  }
}

function totalWaitUs(pid: number): Micros {
  const [, waitedNs] = procText(pid, 'schedstat').split(' ');
  return Math.round(Number(waitedNs) / 1000) || 0;
}
