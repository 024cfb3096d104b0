import type { DurationEstimate } from '../../campaign/time-range.js';
import { describeTimeLeft } from './progress.js';

/** An estimate may be too short by this factor, so a budget surely suffices only with that much to spare. */
const MARGIN = 1.5;

/**
 * Says how long a campaign will take, and whether its budget suffices.
 *
 * @param failFast whether the first violation ends it
 */
export function describeEstimate(
  { neededMs, isRough, isEndless, budgetMs }: DurationEstimate,
  failFast = false,
): string {
  const hasBudget = Number.isFinite(budgetMs);
  const budget = `the budget of ${budgetMs % 60_000 === 0 ? `${budgetMs / 60_000} min` : `${Math.round(budgetMs / 1000)} s`}`;
  const unless = failFast ? ', unless it finds a violation' : '';
  if (neededMs === undefined) {
    const limit = hasBudget ? ` It stops when ${budget} is used up.` : '';
    return `It is not known yet how long this campaign needs.${limit}`;
  }
  const time = `${isRough ? 'roughly' : 'about'} ${describeTime(neededMs)}`;
  const advice = `Pass --budget ${Math.ceil((MARGIN * neededMs) / 60_000)}m, or continue later with --resume.`;
  if (isEndless) {
    if (!hasBudget) return `This search runs until you stop it${unless}.`;
    return neededMs <= budgetMs
      ? `This search will use ${budget}${unless}. That is enough for a verdict.`
      : `This search needs ${time} for a verdict, so ${budget} is not enough. ${advice}`;
  }
  const takes = `This campaign needs ${time} in total${unless}.`;
  if (!hasBudget) return takes;
  if (neededMs > budgetMs) return `${takes} So ${budget} is not enough. ${advice}`;
  return `${takes} So ${budget} ${MARGIN * neededMs > budgetMs ? 'should be just enough' : 'is enough'}.`;
}

/** Below five minutes, whole minutes would be too coarse. */
function describeTime(ms: number): string {
  const halves = Math.round(ms / 30_000);
  return halves > 3 && halves < 10 && halves % 2 === 1 ? `${(halves - 1) / 2} min 30 s` : describeTimeLeft(ms);
}
