import type { TryResult } from '../../results/store/strategy-states.js';
import { type FailureId, nameOf } from '../../results/verdict/failure.js';
import { cleanRunsNeeded, type FailureRate, runsToRuleOutTenth } from './clean-runs.js';

/** How often a failure occurs on a build. */
export interface MeasuredFailureRate {
  readonly tries: number;
  readonly failed: number;
  /** The tries with timings of their own that reached the triggering situation, and all that failed. */
  readonly reached: number;
  /** The tries with timings of their own that had all their faults, but had other events. */
  readonly diverted: number;
  /** The tries at another pace that had all their faults. */
  readonly wide: number;
  readonly others: readonly { readonly failure: FailureId; readonly tries: number }[];
  /** By the counts alone, in comparison with the build that had the failure. `concludeFix` has the last word. */
  readonly conclusion: 'occurs' | 'gone' | 'undecided';
}

type Counts = Pick<MeasuredFailureRate, 'failed' | 'reached' | 'diverted'>;

/** How often the failure occurred on the build that had it: in tries with timings of their own, or by assumption. */
export type RateBeforeFix = Counts | { readonly assumed: number };

/** A changed build may fail less often than the one that was measured, so even a sure failure needs this many tries. */
export const MIN_CLEAN_TRIES = 8;

export function measuredRateOf(tries: readonly TryResult[], before?: RateBeforeFix): MeasuredFailureRate {
  const counted = (kind: TryResult['kind'], wanted: TryResult['outcome']) =>
    tries.filter((each) => each.kind === kind && each.outcome === wanted).length;
  const failed = tries.filter(({ outcome }) => outcome === 'failed').length;
  const others = new Map<string, MeasuredFailureRate['others'][number]>();
  for (const { other: failure } of tries)
    if (failure) others.set(nameOf(failure), { failure, tries: (others.get(nameOf(failure))?.tries ?? 0) + 1 });
  const counts = {
    tries: tries.length,
    failed,
    reached: failed + counted(undefined, 'passed'),
    diverted: counted(undefined, 'diverted'),
    wide: counted('wide', 'passed') + counted('wide', 'diverted'),
    others: [...others.values()],
  };
  const isGone =
    before !== undefined && ('assumed' in before || before.failed > 0) && missingPasses(counts, before) === 0;
  return { ...counts, conclusion: failed > 0 ? 'occurs' : isGone ? 'gone' : 'undecided' };
}

/**
 * The clean tries that a build needs: those that `reached` the situation. But a fix may itself change the events. Then
 * it needs the `played` ones, whatever their faults met, and as many again at another pace. Those would show the
 * failure of a build that has only become slower or faster.
 */
export function cleanTriesNeeded(before: RateBeforeFix): { readonly reached: number; readonly played: number } {
  const needed = (rate: FailureRate) =>
    'assumed' in rate ? cleanRunsNeeded(rate) : Math.max(MIN_CLEAN_TRIES, cleanRunsNeeded(rate));
  const { reached, played } = ratesOf(before);
  return { reached: needed(reached), played: needed(played) };
}

/** How many clean tries are still missing for each of the two ways of {@link cleanTriesNeeded}. */
export function cleanTriesMissing(
  { reached, diverted, wide }: Pick<MeasuredFailureRate, 'reached' | 'diverted' | 'wide'>,
  before: RateBeforeFix,
): { readonly sameEvents: number; readonly otherEvents: number } {
  const needed = cleanTriesNeeded(before);
  return {
    sameEvents: Math.max(0, needed.reached - reached),
    otherEvents: Math.max(0, needed.played - reached - diverted) + Math.max(0, needed.played - wide),
  };
}

/** How many clean tries are still missing on the shorter of the two ways. */
export function missingPasses(
  clean: Pick<MeasuredFailureRate, 'reached' | 'diverted' | 'wide'>,
  before: RateBeforeFix,
): number {
  return Math.min(...Object.values(cleanTriesMissing(clean, before)));
}

/** The passes that bound the rate of a build, and how many of them rule out a tenth of the old rate. */
export interface CleanTryCounts {
  readonly passes: number;
  readonly forTenth: number;
  /** Whether they are all tries that had their faults, and not only those that reached the moment. */
  readonly hasOtherEvents: boolean;
}

export function cleanTryCountsOf(
  clean: Pick<MeasuredFailureRate, 'reached' | 'diverted' | 'wide'>,
  before: RateBeforeFix,
): CleanTryCounts {
  const hasOtherEvents = cleanTriesMissing(clean, before).otherEvents === 0;
  const among = ({ reached, diverted }: Omit<Counts, 'failed'>): number => reached + (hasOtherEvents ? diverted : 0);
  const share = 'assumed' in before ? before.assumed : before.failed / among(before);
  return { passes: among(clean), forTenth: runsToRuleOutTenth(share), hasOtherEvents };
}

/** How often the failure occurred among the tries that reached the moment, and among all that had their faults. */
export function ratesOf(before: RateBeforeFix): Record<'reached' | 'played', FailureRate> {
  if ('assumed' in before) return { reached: before, played: before };
  const { failed, reached, diverted } = before;
  // A measurement ends at a failure, which overstates the rate. Without that try, luck is exact for any true rate.
  const last = Math.min(1, failed);
  const among = (runs: number) => ({ failed: failed - last, runs: runs - last });
  return { reached: among(reached), played: among(reached + diverted) };
}
