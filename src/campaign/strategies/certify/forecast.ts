import { runsServers, traitsByName } from '../../../core/contracts/traits.js';
import type { Calibration } from '../../../results/store/calibration.js';
import { hasSequences, type RunOptions } from '../../../results/store/run-record.js';
import type { RunRequest } from '../../run-request.js';
import type { Forecast } from '../../strategy.js';

/** The figures assumed for a server that has not been measured. */
const USUAL = { startMs: 3000, restartMs: 1500, electionMs: 1500 } as const;

/**
 * Fixed overheads: what a real-time run takes beyond its startup and load, and what a fault takes beyond its duration.
 */
const OVERHEAD_MS = { run: 5000, fault: 400 } as const;

/** Nemeses whose steps mostly end with a restart. */
const RESTARTING: readonly string[] = ['kill', 'power', 'disk', 'upgrade', 'membership'];

/** One idle second of a simulated node takes as much CPU time as this many operations. */
const IDLE_OPERATIONS = 20;

/** How many simulated runs a settled estimate needs. The first ones are slower, because they also compile the code. */
const LEAST_SIMULATED = 10;

/**
 * Estimates the duration of a real-time run. The time limit alone is a poor estimate, because fault sequences also wait
 * for elections and restarts.
 */
export function expectedMs(options: RunOptions, calibration: Calibration = {}): number {
  const { startMs, restartMs, electionMs } = { ...USUAL, ...calibration } as Record<keyof typeof USUAL, number>;
  const waitsMs = (hasSequences(options) ? options.nemeses : []).map(({ name, options: step }) => {
    const elects = step.until === 'served' || step.after === 'election' || step.after === 'calm';
    const restarts = RESTARTING.includes(name) && step.kind !== 'slow';
    return OVERHEAD_MS.fault + (elects ? electionMs : 0) + (restarts ? restartMs : 0);
  });
  return waitsMs.reduce((sum, ms) => sum + ms, startMs + options.timeLimitMs + OVERHEAD_MS.run);
}

/** Totals over the finished runs of one backend. */
interface Seen {
  runs: number;
  work: number;
  wallMs: number;
}

/** Estimates how long the planned runs of a certification will take, from the calibration and from the runs so far. */
export class CertificationForecast implements Forecast {
  private readonly seen = new Map<string, Seen>();
  /** When each run started, by title. */
  private readonly startsMs = new Map<string, number>();
  private readonly ended = new Set<string>();
  /** The highest number of concurrent runs so far, by backend. */
  private readonly widths = new Map<string, number>();

  /** @param planned returns the runs that were still to do at the start, with the current calibration */
  constructor(
    private readonly planned: () => readonly RunRequest[],
    private readonly record: { readonly calibration?: Calibration | undefined },
    private readonly jobs: number,
  ) {}

  began({ title, options: { backend } }: RunRequest, nowMs: number): void {
    this.startsMs.set(title, nowMs);
    const width = this.open().filter((run) => run.options.backend === backend && this.startsMs.has(run.title)).length;
    this.widths.set(backend, Math.max(width, this.widths.get(backend) ?? 1));
  }

  end({ title, options }: RunRequest, wallMs: number | undefined): void {
    this.ended.add(title);
    if (wallMs === undefined || !this.planned().some((run) => run.title === title)) return;
    const { runs = 0, work = 0, wallMs: before = 0 } = this.seen.get(options.backend) ?? {};
    this.seen.set(options.backend, { runs: runs + 1, work: work + this.workOf(options), wallMs: before + wallMs });
  }

  isSettled(): boolean {
    return this.open().every(({ options: { backend } }) => {
      const traits = traitsByName(backend);
      if (runsServers(traits)) return this.record.calibration !== undefined;
      return (this.seen.get(backend)?.runs ?? 0) >= (traits.virtualTime ? LEAST_SIMULATED : 1);
    });
  }

  leftMs(nowMs: number): number | undefined {
    let sumMs = 0;
    let longestMs = 0;
    for (const { title, options, alone } of this.open()) {
      const { virtualTime } = traitsByName(options.backend);
      const seen = this.seen.get(options.backend);
      if (virtualTime && !seen) return undefined;
      const wholeMs = this.workOf(options) * (seen ? seen.wallMs / seen.work : 1);
      // Assume that at least a twentieth of a run remains, even if it has already exceeded its estimate.
      const ownMs = Math.max(wholeMs / 20, wholeMs - (nowMs - (this.startsMs.get(title) ?? nowMs)));
      sumMs += ownMs / (virtualTime ? this.jobs : alone ? 1 : (this.widths.get(options.backend) ?? 1));
      longestMs = Math.max(longestMs, ownMs);
    }
    return Math.max(sumMs, longestMs);
  }

  private open(): RunRequest[] {
    return this.planned().filter(({ title }) => !this.ended.has(title));
  }

  /** A run's cost, comparable within one backend. For a real-time run, it is the expected milliseconds. */
  private workOf(options: RunOptions): number {
    const { backend, nodes, rate, timeLimitMs } = options;
    if (!traitsByName(backend).virtualTime) return expectedMs(options, this.record.calibration);
    return nodes * (rate + IDLE_OPERATIONS) * timeLimitMs;
  }
}
