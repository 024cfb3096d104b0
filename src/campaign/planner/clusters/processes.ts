import { CUT_OFF_CHECK } from '../../../results/verdict/cut-off-checks.js';
import { electionMsOf } from '../../drawing/draw-ranges.js';
import { measuringRun } from '../../drawing/measure-guests.js';
import { REAL_TIME_OVERLAP } from '../run-overlap.js';
import type { HuntContext, Source } from '../source.js';
import { type HuntedCluster, scaleRunsToTiming } from './cluster.js';
import { shortened } from './run-sizes.js';

/** The first run and every nth after it measure the nodes' timing. Three measurements are enough to outvote a wrong one. */
const MEASURING = { every: 8, times: 3 } as const;

/** The time limit below which a run is not shortened. */
const SHORTEST_MS = 4000;

/** Some of the runs measure, and the median counts. */
export function processCluster(hunt: HuntContext): HuntedCluster {
  const { state, drawer, environment } = hunt;
  const longestMs = () => Math.max(SHORTEST_MS, environment.budget.longestLoadMs(drawer.target.backend));
  let proposed = 0;
  scaleRunsToTiming(hunt, state.timing);
  const pace: Source = {
    async next({ seed }) {
      if ((state.measured?.length ?? 0) >= MEASURING.times || proposed++ % MEASURING.every > 0) return undefined;
      // Its faults keep their times, so that they still outlast an election.
      const run = await measuringRun(drawer, seed);
      const timeLimitMs = Math.round(Math.min(run.timeLimitMs, longestMs()));
      return { observes: 'calibration', options: { ...run, timeLimitMs } };
    },
    learn(_turn, _plan, [run]) {
      const timing = drawer.target.paceIn(run);
      if (!timing || run.stoppedBy || run.checks.some(({ checker }) => checker === CUT_OFF_CHECK)) return;
      const measured = [...(state.measured ?? []), timing];
      state.measured = measured.sort((left, right) => electionMsOf(left) - electionMsOf(right));
      scaleRunsToTiming(hunt, measured[Math.floor((measured.length - 1) / 2)]);
    },
  };
  return {
    overlap: REAL_TIME_OVERLAP,
    pace: () => pace,
    fitted: (plan) => (plan.observes ? plan : { ...plan, options: shortened(plan.options, longestMs()) }),
  };
}
