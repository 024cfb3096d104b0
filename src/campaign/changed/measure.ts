import type { RunOptions } from '../../results/store/run-record.js';
import type { TryResult } from '../../results/store/strategy-states.js';
import { type MeasuredFailureRate, measuredRateOf, type RateBeforeFix } from './measurement.js';
import { independentTimings, type RunForTry } from './nearby.js';

export type { TryResult };

export interface MeasuringPlan<Options extends RunOptions, Played extends TryResult> {
  /**
   * Plays one try. Undefined if it was not made, as for lack of time: that ends the measurement.
   *
   * @param upcoming the tries that follow unless the measurement ends, for threads that begin early
   */
  play(options: Options, upcoming: readonly Options[], number: number): Promise<Played | undefined>;
  readonly mostTries: number;
  /** Asked after each group of tries. Default: it ends at a conclusion. */
  isEnough?(soFar: MeasuredFailureRate): boolean;
  /** Default: `independentTimings`. */
  readonly timings?: RunForTry;
  /** The number of the first try. Default: 0, which is the run as it is. */
  readonly from?: number;
  /** How many tries are played at once. Default: 1. */
  readonly width?: number;
  /** The length of `upcoming`. Default: 0. */
  readonly ahead?: number;
  /** How often the failure occurred on the build that had it. */
  readonly before?: RateBeforeFix | undefined;
}

/** Plays a run over nearby timings, and counts how often it shows its failure. */
export async function measureFailureRate<Options extends RunOptions, Played extends TryResult>(
  run: Options,
  plan: MeasuringPlan<Options, Played>,
): Promise<MeasuredFailureRate & { readonly played: readonly Played[] }> {
  const { mostTries, timings = independentTimings, from = 0, width = 1, ahead = 0, before } = plan;
  const { isEnough = ({ conclusion }) => conclusion !== 'undecided' } = plan;
  const played: Played[] = [];
  for (let begun = 0; begun < mostTries; begun += width) {
    const length = Math.min(width + ahead, mostTries - begun);
    const upcoming = Array.from({ length }, (_, index) => timings(run, from + begun + index));
    const group = upcoming.splice(0, width);
    const playing = group.map((options, index) => plan.play(options, upcoming, from + begun + index));
    // Let every try end before an error is thrown: each may have a cluster to stop.
    for (const each of await Promise.allSettled(playing)) {
      if (each.status === 'rejected') throw each.reason;
      if (each.value) played.push(each.value);
    }
    if (played.length < begun + group.length || isEnough(measuredRateOf(played, before))) break;
  }
  return { ...measuredRateOf(played, before), played };
}
