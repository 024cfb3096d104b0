import type { RunOptions } from '../../results/store/run-record.js';
import { type Failure, nameOf } from '../../results/verdict/failure.js';
import { cleanRunsNeeded, type FailureRate } from './clean-runs.js';
import { independent, type Timings } from './nearby.js';

/** How one try went. */
export interface Try {
  /**
   * `failed`: it showed the failure. `passed`: it reached the decisive moment, and did not. `missed`: it says nothing
   * about the failure.
   */
  readonly outcome: 'failed' | 'passed' | 'missed';
  /** Another violation that it showed instead. */
  readonly other?: Failure | undefined;
}

/** How often a failure occurs on a build. */
export interface Measurement {
  readonly tries: number;
  /** The tries that reached the decisive moment, with those that failed. */
  readonly reached: number;
  readonly failed: number;
  readonly others: readonly { readonly failure: Failure; readonly tries: number }[];
  /** `gone` needs the rate of the build that had the failure. */
  readonly conclusion: 'occurs' | 'gone' | 'undecided';
}

export interface MeasuringPlan<Options extends RunOptions, Played extends Try> {
  /**
   * Plays one try. Undefined if it was not made, as for lack of time: that ends the measurement.
   *
   * @param upcoming the tries that follow unless the measurement ends, for threads that begin early
   */
  play(options: Options, upcoming: readonly Options[]): Promise<Played | undefined>;
  readonly mostTries: number;
  /** Asked after each group of tries. Default: it ends at a conclusion. */
  isEnough?(soFar: Measurement): boolean;
  /** Default: `independent`. */
  readonly timings?: Timings;
  /** The number of the first try. Default: 0, which is the run as it is. */
  readonly from?: number;
  /** How many tries are played at once. Default: 1. */
  readonly width?: number;
  /** The length of `upcoming`. Default: 0. */
  readonly ahead?: number;
  /** How often the failure occurred on the build that had it. */
  readonly before?: FailureRate | undefined;
}

/** Plays a run over nearby timings, and counts how often it shows its failure. */
export async function measure<Options extends RunOptions, Played extends Try>(
  run: Options,
  plan: MeasuringPlan<Options, Played>,
): Promise<Measurement & { readonly played: readonly Played[] }> {
  const { mostTries, timings = independent, from = 0, width = 1, ahead = 0, before } = plan;
  const { isEnough = ({ conclusion }) => conclusion !== 'undecided' } = plan;
  const played: Played[] = [];
  for (let begun = 0; begun < mostTries; begun += width) {
    const length = Math.min(width + ahead, mostTries - begun);
    const upcoming = Array.from({ length }, (_, place) => timings(run, from + begun + place));
    const group = upcoming.splice(0, width);
    // Let every try end before an error is thrown: each may have a cluster to stop.
    for (const each of await Promise.allSettled(group.map((options) => plan.play(options, upcoming)))) {
      if (each.status === 'rejected') throw each.reason;
      if (each.value) played.push(each.value);
    }
    if (played.length < begun + group.length || isEnough(measurementOf(played, before))) break;
  }
  return { ...measurementOf(played, before), played };
}

/** @param before how often the failure occurred on the build that had it */
export function measurementOf(tries: readonly Try[], before?: FailureRate): Measurement {
  const counted = (wanted: Try['outcome']) => tries.filter(({ outcome }) => outcome === wanted).length;
  const [failed, passed] = [counted('failed'), counted('passed')];
  const others = new Map<string, Measurement['others'][number]>();
  for (const { other: failure } of tries)
    if (failure) others.set(nameOf(failure), { failure, tries: (others.get(nameOf(failure))?.tries ?? 0) + 1 });
  const isGone = before !== undefined && passed >= cleanRunsNeeded(before);
  return {
    tries: tries.length,
    reached: failed + passed,
    failed,
    others: [...others.values()],
    conclusion: failed > 0 ? 'occurs' : isGone ? 'gone' : 'undecided',
  };
}
