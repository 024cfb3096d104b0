import { runsServers, traitsByName } from '../../../core/contracts/traits.js';
import type { Calibration } from '../../../results/store/calibration.js';
import { hasScriptedScenarios, type RunOptions } from '../../../results/store/run-record.js';
import type { DurationForecast } from '../../loop/strategy.js';
import type { RunRequest } from '../../runs/run-request.js';
import { type TimeRange, UNBOUNDED_TIME } from '../../runs/time-range.js';
import { isVariedRun } from './plan-campaign.js';
import type { RandomizedRun } from './randomized-runs.js';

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

/** How many simulated runs of a kind an estimate needs, for each thread. The first ones also compile the code. */
const LEAST_SIMULATED = 4;

/** A simulated varied run takes about this long, and as long as a run with this much work. One in real time takes `realMs`. */
const VARIED = { usualMs: 200, work: 4_000_000, realMs: 30_000 } as const;

/** How many runs in real time a small machine has at once. */
const USUAL_WIDTH = 3;

/** The factor by which runs may take more or less time than estimated. */
const SPREAD = { virtual: 1.3, real: 1.5 } as const;

/**
 * Estimates the duration of a real-time run. The time limit alone is a poor estimate, because scripted scenarios also
 * wait for elections and restarts.
 */
function expectedMs(options: RunOptions, calibration: Calibration = {}): number {
  const { startMs, restartMs, electionMs } = { ...USUAL, ...calibration } as Record<keyof typeof USUAL, number>;
  const waitsMs = (hasScriptedScenarios(options) ? options.nemeses : []).map(({ name, options: step }) => {
    const elects = step.until === 'served' || step.after === 'election' || step.after === 'calm';
    const restarts = RESTARTING.includes(name) && step.kind !== 'slow';
    return OVERHEAD_MS.fault + (elects ? electionMs : 0) + (restarts ? restartMs : 0);
  });
  return waitsMs.reduce((sum, ms) => sum + ms, startMs + options.timeLimitMs + OVERHEAD_MS.run);
}

/** A run that has begun. `width` counts the runs of its kind that were in progress then, itself included. */
interface Sample {
  readonly startMs: number;
  readonly width: number;
  readonly work: number;
  readonly wallMs?: number;
}

/** A planned run, or a randomized one that is not drawn yet. */
type ForecastRun = RunRequest | (Pick<RandomizedRun, 'title' | 'options' | 'keeps'> & { readonly alone?: never });

/** Estimates how long the planned runs of a certification will take, from the calibration and from the runs so far. */
export class CertificationForecast implements DurationForecast {
  /** The runs in progress, by kind and title. */
  private readonly running = new Map<string, Map<string, Sample>>();
  /** The runs that were made in full, by kind. */
  private readonly made = new Map<string, Sample[]>();
  private readonly ended = new Set<string>();

  /** @param planned returns the runs that were still to do at the start, with the current calibration */
  constructor(
    private readonly planned: () => readonly ForecastRun[],
    private readonly record: { readonly calibration?: Calibration | undefined },
    private readonly jobs: number,
  ) {}

  began(request: RunRequest, startMs: number): void {
    const alike = this.running.get(kindOf(request)) ?? new Map<string, Sample>();
    alike.set(request.title, { startMs, width: alike.size + 1, work: this.workOf(request) });
    this.running.set(kindOf(request), alike);
  }

  end(request: RunRequest, wallMs: number | undefined): void {
    const kind = kindOf(request);
    const sample = this.running.get(kind)?.get(request.title);
    this.running.get(kind)?.delete(request.title);
    this.ended.add(request.title);
    if (sample === undefined || wallMs === undefined || request.observes) return;
    this.made.set(kind, [...(this.made.get(kind) ?? []), { ...sample, wallMs }]);
  }

  left(nowMs: number): TimeRange {
    return this.sumOf((runs) => this.timeOf(runs, nowMs));
  }

  roughly(nowMs: number): number {
    const { leastMs, mostMs } = this.sumOf((runs) => {
      const known = this.timeOf(runs, nowMs);
      return Number.isFinite(known.mostMs) ? known : this.guessAt(runs);
    });
    return Math.sqrt(leastMs * mostMs);
  }

  /** The time of runs of a kind that has too few samples. */
  private guessAt(runs: readonly [ForecastRun, ...ForecastRun[]]): TimeRange {
    const [first] = runs;
    const work = runs.reduce((sum, run) => sum + this.workOf(run), 0);
    const meanMs = (kind: string) => {
      const made = this.made.get(kind) ?? [];
      const sum = (of: (sample: Sample) => number) => made.reduce((total, sample) => total + of(sample), 0);
      return made.length > 0 ? sum(({ wallMs = 0 }) => wallMs) / sum((sample) => sample.work) : undefined;
    };
    const variedMs = meanMs(kindOf({ ...first, keeps: 'failed' })) ?? VARIED.usualMs;
    const isReal = paceOf(first) === 'real';
    const msPerWork = meanMs(kindOf(first)) ?? (isReal ? 1 : isVariedRun(first) ? variedMs : variedMs / VARIED.work);
    const ms = (work * msPerWork) / Math.min(runs.length, first.alone ? 1 : isReal ? USUAL_WIDTH : this.jobs);
    return { leastMs: ms, mostMs: ms };
  }

  private sumOf(timeOf: (runs: readonly [ForecastRun, ...ForecastRun[]]) => TimeRange): TimeRange {
    const kinds = new Map<string, ForecastRun[]>();
    for (const run of this.planned().filter(({ title }) => !this.ended.has(title))) {
      if (!kinds.get(kindOf(run))?.push(run)) kinds.set(kindOf(run), [run]);
    }
    const leastMs = { virtual: 0, real: 0 };
    let mostMs = 0;
    for (const runs of kinds.values()) {
      const range = timeOf(runs as [ForecastRun]);
      leastMs[paceOf(runs[0] as ForecastRun)] += range.leastMs;
      mostMs += range.mostMs;
    }
    // At best, the simulator does all its work while the runs in real time wait.
    return { leastMs: Math.max(leastMs.virtual, leastMs.real), mostMs };
  }

  /** The time that these runs of one kind will still take. */
  private timeOf(runs: readonly [ForecastRun, ...ForecastRun[]], nowMs: number): TimeRange {
    const [first] = runs;
    const pace = paceOf(first);
    const made = this.made.get(kindOf(first)) ?? [];
    // The calibration tells how long a run on servers takes, but not how many of them the machine can take at once.
    const isCalibrated = runsServers(traitsByName(first.options.backend)) && this.record.calibration !== undefined;
    const isKnown = isCalibrated && (first.alone || runs.length === 1);
    const running = this.running.get(kindOf(first));
    // Of runs that began together, the first to end are the fastest.
    const leastMade = pace === 'virtual' ? LEAST_SIMULATED * this.jobs : Math.max(1, running?.size ?? 0);
    if (!isKnown && made.length < leastMade) return UNBOUNDED_TIME;
    const latest = made.slice(Math.floor(made.length / 2));
    const sum = (of: (sample: Sample) => number) => latest.reduce((total, sample) => total + of(sample), 0);
    const msPerWork = latest.length > 0 ? sum(({ wallMs = 0 }) => wallMs) / sum(({ work }) => work) : 1;
    const usualWidth = sum(({ width }) => width) / Math.max(1, latest.length);
    const width = pace === 'virtual' ? this.jobs : Math.max(1, usualWidth, running?.size ?? 0);
    const timesWith = (factor: number) => {
      const eachMs = runs.map((run) => {
        const startMs = running?.get(run.title)?.startMs ?? nowMs;
        return Math.max(0, factor * msPerWork * this.workOf(run) - (nowMs - startMs));
      });
      const longestMs = eachMs.reduce((longest, ms) => Math.max(longest, ms));
      return { longestMs, sharedMs: eachMs.reduce((total, ms) => total + ms) / width };
    };
    const [fast, slow] = [timesWith(1 / SPREAD[pace]), timesWith(SPREAD[pace])];
    // At worst, the longest run begins last, and has the machine to itself.
    const mostMs = slow.sharedMs + slow.longestMs * (1 - 1 / width);
    return { leastMs: Math.max(fast.longestMs, fast.sharedMs), mostMs };
  }

  /** A run's cost, comparable within its kind. For a real-time run, it is the expected milliseconds. */
  private workOf(request: ForecastRun): number {
    const isReal = paceOf(request) === 'real';
    // A varied run is not drawn before its turn.
    if (isVariedRun(request)) return isReal ? VARIED.realMs : 1;
    const { options } = request;
    if (isReal) return expectedMs(options, this.record.calibration);
    return options.nodes * (options.rate + IDLE_OPERATIONS) * options.timeLimitMs;
  }
}

function paceOf({ options }: ForecastRun): keyof typeof SPREAD {
  return traitsByName(options.backend).virtualTime ? 'virtual' : 'real';
}

/** Runs of one kind say how long each other take. A short varied run says little about a long one. */
function kindOf(request: ForecastRun): string {
  return `${request.options.backend} ${isVariedRun(request)} ${request.alone === true}`;
}
