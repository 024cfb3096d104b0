import { grouped } from '../../core/kernel/count.js';
import type { ProofState } from '../../results/store/strategy-states.js';

export type FailureRate = ProofState['rate'];

const CONFIDENCE = 0.99;

/** A change may only have made the failure rarer. So a proof goes on until it has ruled out this share of the old rate. */
const GOAL = 0.1;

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

/** The smallest number of clean runs that rules out this rate, with {@link CONFIDENCE}. */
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

/** The number of clean runs that rules out a tenth of this share of failing runs. */
export function runsToRuleOutTenth(share: number): number {
  return cleanRunsNeeded({ assumed: GOAL * share });
}

/** "With 99 % confidence, the failure now occurs in less than 44 % of such attempts." That holds whatever the old rate was. */
export function describeRateBound(clean: number, noun = 'attempts'): string {
  const bound = 1 - (1 - CONFIDENCE) ** (1 / clean);
  const step = 10 ** (Math.floor(Math.log10(bound)) - 1);
  const roundedUp = percent(step * Math.ceil(bound / step));
  return `With ${percent(CONFIDENCE)} confidence, the failure now occurs in less than ${roundedUp} of such ${noun}.`;
}

/** Says whether these clean runs rule out a tenth of the old rate, which takes `wanted` ones. */
export function describeTenthOfRate(clean: number, wanted: number): string {
  return clean >= wanted
    ? 'That rules out a tenth of the old rate.'
    : `That does not yet rule out a tenth of the old rate, which takes ${grouped(wanted - clean)} more.`;
}

/** Formats a share as a percentage, such as "10 %" or "0.5 %". */
export function percent(share: number): string {
  return `${Number((share * 100).toPrecision(3))} %`;
}
