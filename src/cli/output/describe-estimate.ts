import type { DurationEstimate, EstimatedGoal, GoalName } from '../../campaign/runs/estimate.js';
import { enumerated } from '../../core/kernel/count.js';
import { budgetFlagFor, ESTIMATE_MARGIN } from '../../results/words/describe-budget.js';
import { describeTimeLeft } from './progress.js';

const GOALS: Readonly<Record<GoalName, string>> = {
  verdict: 'a verdict',
  scenarios: 'all standard scenarios',
  runs: 'all its runs',
};

/**
 * Says how long a campaign will take, and whether its budget suffices.
 *
 * @param failFast whether the first violation ends it
 */
export function describeEstimate({ goals, budgetMs }: DurationEstimate, failFast = false): string {
  const open = goals.filter(({ isReached }) => !isReached);
  const hasBudget = Number.isFinite(budgetMs);
  const budget = `the budget of ${budgetMs % 60_000 === 0 ? `${budgetMs / 60_000} min` : `${Math.round(budgetMs / 1000)} s`}`;
  const unless = failFast ? ', unless it finds a violation' : '';
  const verdict = goals.find(({ name }) => name === 'verdict');
  const hasVerdict = verdict?.isReached ? ' It has run enough for a verdict.' : '';
  if (open.length === 0) {
    if (goals.some(({ name }) => name === 'runs')) return 'This campaign has made its planned runs.';
    return `This search ${hasBudget ? `will use ${budget}` : 'runs until you stop it'}${unless}.${hasVerdict}`;
  }
  const isPartial = open.some((goal) => goal.isPartial);
  const forGoal = ({ name }: EstimatedGoal): string => (verdict ? ` for ${GOALS[name]}` : '');
  const times = enumerated(open.map((goal) => `${describeTime(goal.neededMs)}${forGoal(goal) || ' in total'}`));
  const needs = `At the pace so far, this ${verdict ? 'hunt' : 'campaign'} needs ${isPartial ? 'at least' : 'roughly'} ${times}${unless}.${hasVerdict}`;
  const short = open.find(({ neededMs }) => ESTIMATE_MARGIN * neededMs > budgetMs);
  if (!short) return hasBudget && !isPartial ? `${needs} So ${budget} should be enough.` : needs;
  const advice = `Pass ${budgetFlagFor(Math.max(...open.map(({ neededMs }) => neededMs)))}, or continue later with --resume.`;
  return `${needs} So ${budget} ${short.neededMs > budgetMs ? 'is' : 'may be'} too short${forGoal(short)}. ${advice}`;
}

/** Below five minutes, whole minutes would be too coarse. */
function describeTime(ms: number): string {
  const halves = Math.round(ms / 30_000);
  return halves > 3 && halves < 10 && halves % 2 === 1 ? `${(halves - 1) / 2} min 30 s` : describeTimeLeft(ms);
}
