import { countEpisodes } from '../../../results/store/run-record.js';
import { CUT_OFF_CHECK } from '../../../results/verdict/cut-off-checks.js';
import { findPlugin } from '../../../run/catalogue/catalogue.js';
import { CalibrationCache } from '../../calibration/cache.js';
import { isInterrupted, type RunSummary } from '../../runs/run-summary.js';
import { type Opening, openingOf } from '../episodes/opening-steps.js';
import { overlapForFewRuns } from '../run-overlap.js';
import type { HuntContext } from '../source.js';
import { firstRun } from '../sources/first-run.js';
import { type HuntedCluster, recordProgramHash, scaleRunsToTiming } from './cluster.js';

const STARTING = { phase: 'starting', elapsedUs: 0, totalUs: 0, ok: 0, fail: 0, info: 0, faults: [] } as const;

const ONLY_MEASURING = {
  title: 'measuring the nodes',
  keeps: 'never',
  observes: 'calibration',
  endsEarly: true,
} as const;

/** The first episodes of the first run measure, and the pace is remembered. A run ends by itself when the budget does. */
export async function simulatedServerCluster(
  hunt: HuntContext,
): Promise<HuntedCluster & { readonly opening: Opening }> {
  const { state, drawer, environment } = hunt;
  const { system, backend, catalogue } = drawer.target;
  const possible = await drawer.possible();
  /** The first run without its later episodes. */
  const { run: measuring } = await firstRun(possible, undefined);
  const programHash = await findPlugin('backend', backend, catalogue.backends).programHash?.({
    system,
    systemOptions: drawer.target.chosenOptions(),
    onProgress: (text) =>
      environment.onProgress?.({ ...STARTING, text }, { number: 0, of: 0, title: 'loading the program' }),
  });
  const memory = new CalibrationCache(measuring, programHash, environment.catalogue);
  if (recordProgramHash(hunt, programHash)) state.timing = undefined;
  scaleRunsToTiming(hunt, state.timing ?? memory.read());

  const wentFarEnough = ({ options }: RunSummary) => countEpisodes(options) >= countEpisodes(measuring);
  const learnPace = (run: RunSummary): void => {
    const { calibration = {}, checks, stoppedBy } = run;
    if (!stoppedBy && !checks.some(({ checker }) => checker === CUT_OFF_CHECK) && wentFarEnough(run))
      memory.write(calibration);
    scaleRunsToTiming(hunt, calibration);
  };
  const opening = openingOf((await possible.treason()) === 'twins');
  return {
    opening,
    overlap: overlapForFewRuns(hunt.shards),
    // A run and one continuation.
    strategy: { runsPerTurn: 2 },
    pace: () => ({
      learn(_turn, _plan, [run]) {
        // The time or the user may have ended the first run before it had measured as much as any would.
        if (run.calibration && !isInterrupted(run) && (run.verdict === 'invalid' || wentFarEnough(run))) learnPace(run);
      },
    }),
    fitted: (plan) => ({ ...plan, tellsYields: true }),
    awaitsPace: (number) => number > opening.measuring && state.timing === undefined,
    async measure(peek) {
      if (state.timing) return true;
      // The first run was made elsewhere, as by another shard.
      const run = await peek({ ...ONLY_MEASURING, options: measuring });
      if (!isInterrupted(run)) learnPace(run);
      return !isInterrupted(run);
    },
  };
}
