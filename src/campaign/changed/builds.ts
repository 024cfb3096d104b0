import type { RunOptions } from '../../results/store/run-record.js';
import type { NumberedTryResult, TryResult } from '../../results/store/strategy-states.js';
import { measureFailureRate } from './measure.js';
import {
  cleanTriesMissing,
  cleanTriesNeeded,
  cleanTryCountsOf,
  type MeasuredFailureRate,
  MIN_CLEAN_TRIES,
  measuredRateOf,
  type RateBeforeFix,
} from './measurement.js';
import { closestTimings, independentTimings, type RunForTry, wideTimings } from './nearby.js';

/** What names a try of a run. */
export type TryId = Pick<NumberedTryResult, 'kind' | 'number'>;

/** Plays the tries on one build. */
export interface TryPlayer {
  /** Undefined if the try was not made. That ends the measurement. */
  play(options: RunOptions, id: TryId): Promise<TryResult | undefined>;
  /** How many tries are played at once. */
  readonly width: number;
  /** The most tries of one kind. */
  readonly mostTries: number;
  /** The number of the first timing. It must not be 0, which is that of the failed run. */
  readonly from: number;
}

/** With fewer failures, the rate is so uncertain that the new build needs more tries than the old one saves. */
const ENOUGH_FAILURES = 4;

/** After this many tries that another violation spoilt, further ones are not worth their reports. */
const MOST_SPOILT = 5;

/** After this many tries without one that had all its faults, the schedule does not fit the build. */
const MOST_MISSED = 12;

export const NO_TRIES: Pick<MeasuredFailureRate, 'reached' | 'diverted' | 'wide'> = {
  reached: 0,
  diverted: 0,
  wide: 0,
};

const TIMINGS: Readonly<Record<NonNullable<TryResult['kind']>, RunForTry>> = {
  close: closestTimings,
  wide: wideTimings,
};

/** Plays tries of one kind, from the build's first timing or else from that of the failed run. */
export async function playTries(
  run: RunOptions,
  build: TryPlayer,
  plan: {
    readonly kind?: TryResult['kind'];
    readonly mostTries?: number;
    isEnough?(soFar: MeasuredFailureRate): boolean;
  },
): Promise<readonly NumberedTryResult[]> {
  const { kind, ...end } = plan;
  const { played } = await measureFailureRate(run, {
    width: build.width,
    mostTries: build.mostTries,
    from: kind === 'close' ? 0 : build.from,
    timings: kind ? TIMINGS[kind] : independentTimings,
    async play(options, _, number) {
      const id = { number, ...(kind && { kind }) };
      const tried = await build.play(options, id);
      return tried && { ...tried, ...id };
    },
    ...end,
  });
  return played;
}

/** Measures the build that had the failure, as exactly as pays. */
export function measureOldBuild(run: RunOptions, build: TryPlayer): Promise<readonly NumberedTryResult[]> {
  return playTries(run, build, {
    isEnough: (soFar) =>
      soFar.failed >= ENOUGH_FAILURES ||
      (soFar.failed > 1 && cleanTriesNeeded(soFar).played <= MIN_CLEAN_TRIES) ||
      // The second half of the tries would hardly bring enough failures.
      (soFar.failed === 0 && soFar.tries >= build.mostTries / 2),
  });
}

/** Whether the failure was so rare that the most tries of a build could not tell that it is gone. */
export function isTooRare(before: RateBeforeFix, mostTries: number): boolean {
  return !('assumed' in before) && (before.failed < 2 || cleanTriesNeeded(before).reached > mostTries);
}

/**
 * Measures a changed build until the failure occurs, or is gone, or until further tries promise nothing.
 *
 * @param parts how many machines each make as many tries as this one
 * @param earlier clean tries that count towards the end, but not in the result
 */
export async function measureNewBuild(
  run: RunOptions,
  build: TryPlayer,
  before: RateBeforeFix,
  parts = 1,
  earlier = NO_TRIES,
): Promise<MeasuredFailureRate> {
  const ofAll = (own: MeasuredFailureRate) => totalCleanTries(own, parts, earlier);
  const { played: needed } = cleanTriesNeeded(before);
  /** Whether only wide tries are missing, and fewer than it would take to reach the moment often enough. */
  const widens = (own: MeasuredFailureRate) => {
    const { sameEvents, otherEvents } = cleanTriesMissing(ofAll(own), before);
    return (
      own.failed === 0 &&
      otherEvents === Math.max(0, needed - earlier.wide) &&
      sameEvents * own.tries > needed * own.reached
    );
  };
  const tries = await playTries(run, build, {
    isEnough: (own) =>
      own.failed > 0 || cleanTriesMissing(ofAll(own), before).sameEvents === 0 || widens(own) || isHopeless(own),
  });
  if (!widens(measuredRateOf(tries))) return measuredRateOf(tries, before);
  const paced = await playTries(run, build, {
    kind: 'wide',
    isEnough: (own) => own.failed > 0 || ofAll(own).wide >= needed || isHopeless(own),
  });
  return measuredRateOf([...tries, ...paced], before);
}

/**
 * Goes on after {@link measureNewBuild} has found the failure gone, until a tenth of its old rate is ruled out too. The build
 * must remember the tries that it has played.
 *
 * @param paced the clean tries at another pace
 */
export async function ruleOutTenthOfRate(
  run: RunOptions,
  build: TryPlayer,
  before: RateBeforeFix,
  paced: number,
  parts = 1,
): Promise<void> {
  await playTries(run, build, {
    isEnough(own) {
      const { passes, forTenth } = cleanTryCountsOf(totalCleanTries({ ...own, wide: paced }, parts), before);
      return own.failed > 0 || passes >= forTenth || own.others.length > 0;
    },
  });
}

/** The clean tries of so many machines that each have made these, and the earlier ones. */
export function totalCleanTries(own: typeof NO_TRIES, parts: number, earlier = NO_TRIES): typeof NO_TRIES {
  return {
    reached: earlier.reached + parts * own.reached,
    diverted: earlier.diverted + parts * own.diverted,
    wide: earlier.wide + parts * own.wide,
  };
}

function isHopeless({ tries, reached, diverted, wide: paced, others }: MeasuredFailureRate): boolean {
  const spoilt = Math.min(tries - reached - diverted - paced, Math.max(0, ...others.map((each) => each.tries)));
  return spoilt >= MOST_SPOILT || (tries >= MOST_MISSED && reached + diverted + paced === 0);
}
