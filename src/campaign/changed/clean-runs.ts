import type { ProofState } from '../../results/store/strategy-states.js';

export type FailureRate = ProofState['rate'];

export const CONFIDENCE = 0.99;

/** An upper bound for the search in `cleanRunsNeeded`. No campaign is that long. */
const MAX_RUNS = 1_000_000;

/**
 * The probability that `clean` runs in a row succeed although the failure is still there.
 *
 * A measured rate is uncertain, especially after few runs. The result is therefore averaged over all rates, weighted by
 * how well each explains the measurement: the posterior Beta(failed + 1, runs - failed + 1) of a uniform prior.
 */
export function chanceOfLuck(rate: FailureRate, clean: number): number {
  if ('assumed' in rate) return (1 - rate.assumed) ** clean;
  const succeeded = rate.runs - rate.failed;
  let chance = 1;
  for (let index = 0; index < clean; index++) chance *= (succeeded + 1 + index) / (rate.runs + 2 + index);
  return chance;
}

/** The smallest number of clean runs that gives {@link CONFIDENCE} that the failure is gone. */
export function cleanRunsNeeded(rate: FailureRate): number {
  let low = 0;
  let high = 1;
  const enough = (clean: number) => chanceOfLuck(rate, clean) <= 1 - CONFIDENCE;
  while (!enough(high) && high < MAX_RUNS) high *= 2;
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    if (enough(middle)) high = middle;
    else low = middle;
  }
  return high;
}

/** The confidence that this chance of luck leaves, rounded down: "99.1 %". */
export function confidenceOf(luck: number): string {
  return `${(Math.floor((1 - luck) * 1000) / 10).toFixed(1)} %`;
}

/** Formats a share as a percentage, such as "10 %" or "0.5 %". */
export function percent(share: number): string {
  return `${Number((share * 100).toPrecision(3))} %`;
}
