import type { FaultEvent, RunEvent } from '../../../core/history/events.js';
import { hash32 } from '../../../core/kernel/hash.js';
import type { Micros } from '../../../core/kernel/units.js';
import { isAnyFile, matchesAnyFile } from '../../../core/ports/file-operations.js';
import {
  countEpisodes,
  episodeNumbers,
  episodeOf,
  type RunOptions,
  type RunRecord,
} from '../../../results/store/run-record.js';
import { type FailureId, findingOf, nameOf } from '../../../results/verdict/failure.js';
import { provenAtUs } from '../../../results/verdict/findings.js';

/** An operation costs its client and the checkers about as much as this many system calls. */
const CALLS_PER_OPERATION = 10;

export interface EpisodeCost {
  /** An estimate of CPU time, in system calls. It is the same on every machine. */
  readonly work: number;
  readonly wallMs: number;
}

export interface EpisodeYield extends EpisodeCost {
  /** Its `work` without its part of the run's start and end. Default: the same. */
  readonly ownWork?: number;
  /** Hashes of the functions, kinds of log line and situations of Raft that the run first reached in this episode. */
  readonly reached: readonly number[];
  /** The names of the failures that first showed in it. */
  readonly failures: readonly string[];
  /** When it ended, from the start of the first. Undefined if the run ended first. */
  readonly endUs?: Micros | undefined;
  /** Whether it lacks a fault that was to begin at a file operation, a function or a cue. Default: false. */
  readonly missedTrigger?: boolean;
}

/** What each part of a run cost and reached. */
export interface RunCostAndCoverage {
  readonly start: Pick<EpisodeYield, 'work' | 'reached'>;
  /** Each bears an equal part of the cost of the run's start and end. A run without episodes counts as one. */
  readonly episodes: readonly EpisodeYield[];
}

/** Divides the cost, the coverage and the failures of a run among its episodes. */
export class EpisodesObserver {
  private readonly boundaries: (EpisodeCost & { readonly timeUs: Micros })[] = [];
  private readonly beganMs = performance.now();
  /** The injected faults, each with the index of its episode. */
  private readonly faults: (FaultEvent & { readonly index: number })[] = [];
  private operations = 0;

  readonly onEvent = (event: RunEvent): void => {
    if (event.kind === 'invoke') this.operations++;
    if (event.kind === 'fault' && event.phase === 'inject')
      this.faults.push({ ...event, index: Math.max(0, this.boundaries.length - 1) });
  };

  readonly addBoundary = (timeUs: Micros, systemCalls: number): void => {
    this.boundaries.push({ timeUs, work: this.workWith(systemCalls), wallMs: performance.now() - this.beganMs });
  };

  /** @param firstUs when the run first reached each function, kind of log line and situation */
  conclude(
    record: RunRecord,
    firstUs: ReadonlyMap<string, Micros>,
    failures: readonly FailureId[],
  ): RunCostAndCoverage {
    const length = Math.max(1, countEpisodes(record.options));
    const [ready = { timeUs: 0, work: 0, wallMs: 0 }, ...ends] = this.boundaries;
    const total = { work: this.workWith(Number.parseInt(record.facts.systemCalls ?? '0', 10)), wallMs: record.wallMs };
    const boundary = (index: number): EpisodeCost => [ready, ...ends][index] ?? total;
    const costOf = (index: number, unit: keyof EpisodeCost): number => {
      const shared = total[unit] - (boundary(length)[unit] - ready[unit]);
      return Math.max(0, boundary(index + 1)[unit] - boundary(index)[unit] + shared / length);
    };
    const indexAt = (timeUs: Micros): number => Math.min(length - 1, ends.filter((end) => end.timeUs < timeUs).length);
    const reachedIn = (index: number | 'start'): number[] =>
      [...firstUs].flatMap(([sign, timeUs]) =>
        (timeUs < ready.timeUs ? 'start' : indexAt(timeUs)) === index ? hash32(sign, 0) : [],
      );
    const indexOf = (failure: FailureId): number => {
      const anomaly = findingOf(record.checks, failure)?.anomaly;
      return anomaly ? indexAt(provenAtUs(anomaly)) : length - 1;
    };
    return {
      start: { work: ready.work, reached: reachedIn('start') },
      episodes: Array.from({ length }, (_, index) => ({
        work: costOf(index, 'work'),
        ownWork: boundary(index + 1).work - boundary(index).work,
        wallMs: costOf(index, 'wallMs'),
        endUs: ends[index] && ends[index].timeUs - ready.timeUs,
        reached: reachedIn(index),
        failures: failures.filter((failure) => indexOf(failure) === index).map(nameOf),
        missedTrigger: this.missedTrigger(record.options, index),
      })),
    };
  }

  /** Steps that repeat a nemesis with the same trigger need only one fault between them. */
  private missedTrigger(run: RunOptions, index: number): boolean {
    const episode = episodeNumbers(run)[index] ?? 0;
    const faults = this.faults.filter((each) => each.index === index);
    return run.nemeses
      .filter((each) => episodeOf(each) === episode && (each.options.at ?? each.options.cue))
      .some(({ name, options }) => !faults.some((each) => each.nemesis === name && beganAt(each, options.at)));
  }

  private workWith(systemCalls: number): number {
    return systemCalls + CALLS_PER_OPERATION * this.operations;
  }
}

/** @param awaited the option `at` of the fault's nemesis. Undefined for a cue, which a fault's event does not name. */
function beganAt({ at }: FaultEvent, awaited: unknown): boolean {
  if (awaited === undefined) return true;
  return at !== undefined && (!isAnyFile(awaited) || matchesAnyFile(String(awaited), at.function));
}
