import type { DurationEstimate, JudgedGoal } from '../../campaign/runs/time-range.js';
import { enumerated } from '../../core/kernel/count.js';
import { budgetFlagFor, ESTIMATE_MARGIN } from '../../results/words/describe-budget.js';
import { describeTimeLeft } from './progress.js';

const GOALS: Readonly<Record<JudgedGoal['name'], string>> = {
  verdict: 'a verdict',
  scenarios: 'all standard scenarios',
  runs: 'all its runs',
};

/**
 * Says how long a campaign will take, and whether its budget suffices.
 *
 * @param failFast whether the first violation ends it
 */
export function describeEstimate(
  { neededMs, isRough, isEndless, budgetMs, goals }: DurationEstimate,
  failFast = false,
): string {
  const hasBudget = Number.isFinite(budgetMs);
  const budget = `the budget of ${budgetMs % 60_000 === 0 ? `${budgetMs / 60_000} min` : `${Math.round(budgetMs / 1000)} s`}`;
  const unless = failFast ? ', unless it finds a violation' : '';
  if (goals?.some(({ isReached }) => !isReached)) return describeGoals(goals, hasBudget ? budget : undefined);
  if (isEndless) {
    if (!hasBudget) return `This search runs until you stop it${unless}.`;
    return `This search will use ${budget}${unless}.${goals ? ' It has run enough for a verdict.' : ''}`;
  }
  if (neededMs === undefined) {
    const limit = hasBudget ? ` It stops when ${budget} is used up.` : '';
    return `It is not known yet how long this campaign needs.${limit}`;
  }
  const time = `${isRough ? 'roughly' : 'about'} ${describeTime(neededMs)}`;
  const advice = `Pass --budget ${Math.ceil((ESTIMATE_MARGIN * neededMs) / 60_000)}m, or continue later with --resume.`;
  const takes = `This campaign needs ${time} in total${unless}.`;
  if (!hasBudget) return takes;
  if (neededMs > budgetMs) return `${takes} So ${budget} is not enough. ${advice}`;
  return `${takes} So ${budget} ${ESTIMATE_MARGIN * neededMs > budgetMs ? 'should be just enough' : 'is enough'}.`;
}

/** "This hunt needs roughly 50 s for a verdict and 2 min for all standard scenarios. So the budget of 5 min is enough." */
function describeGoals(goals: readonly JudgedGoal[], budget: string | undefined): string {
  const open = goals.filter(({ isReached }) => !isReached);
  const times = enumerated(open.map(({ name, neededMs }) => `${describeTime(neededMs)} for ${GOALS[name]}`));
  const needs = `This hunt ${open.length < goals.length ? 'has run enough for a verdict. It ' : ''}needs roughly ${times}.`;
  if (budget === undefined) return needs;
  const short = open.find((goal) => goal.budget !== 'enough');
  if (!short) return `${needs} So ${budget} is enough.`;
  const advice = `Pass ${budgetFlagFor(Math.max(...open.map(({ neededMs }) => neededMs)))}, or continue later with --resume.`;
  return `${needs} So ${budget} ${short.budget === 'doubtful' ? 'may be' : 'is'} too short for ${GOALS[short.name]}. ${advice}`;
}

/** Below five minutes, whole minutes would be too coarse. */
function describeTime(ms: number): string {
  const halves = Math.round(ms / 30_000);
  return halves > 3 && halves < 10 && halves % 2 === 1 ? `${(halves - 1) / 2} min 30 s` : describeTimeLeft(ms);
}
