import { measureGuests } from '../../drawing/measure-guests.js';
import { overlapForFewRuns } from '../run-overlap.js';
import type { HuntContext } from '../source.js';
import { type HuntedCluster, recordProgramHash, scaleRunsToTiming } from './cluster.js';
import { costOf, RunShortener } from './run-sizes.js';

/** The largest share of the budget that is spent on measuring. */
const MEASURING_SHARE = 0.2;

/** Measures before the first run, and then shortens the runs that would use too much of the budget. */
export async function guestCluster(hunt: HuntContext): Promise<HuntedCluster> {
  const { state, drawer, options, environment } = hunt;
  const { signal, budget } = environment;
  const fromMs = budget.spentMs();
  const untilMs = fromMs + MEASURING_SHARE * budget.leftMs();
  const measured = await measureGuests(drawer, options.seed, environment, () => untilMs - budget.spentMs());
  if (!signal.aborted) recordProgramHash(hunt, measured.programHash);
  scaleRunsToTiming(hunt, signal.aborted ? state.timing : measured.timing);
  const sizes = new RunShortener(budget);
  sizes.learn(measured.cost);
  const failing = measured.failing ? [{ options: measured.failing, measures: true, isFixed: true }] : [];
  return {
    overlap: overlapForFewRuns(hunt.shards),
    strategy: { measuredMs: budget.spentMs() - fromMs },
    pace: () => ({
      next: () => failing.shift(),
      learn(_turn, { isFixed }, [run]) {
        if (!isFixed && !run.stoppedBy && run.verdict !== 'invalid') sizes.learn(costOf(run.options, run.wallMs));
      },
    }),
    fitted: (plan) => ({ ...plan, options: sizes.fitted(plan.options, state.timing) }),
  };
}
