import { Random } from '../../core/kernel/random.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { CUT_IN_FLIGHT, UNEVEN_FOLLOWERS } from '../../scenarios/busy.js';
import { withEpisodes, withFewKeys } from './draw-episodes.js';
import { drawNemesis } from './draw-steps.js';
import type { RunFeasibility } from './possible-runs.js';
import { sparseRun } from './sparse-run.js';

const SHORT = { timeLimitMs: 1000, rate: 5, concurrency: 21 } as const;

/**
 * A short, busy run of the largest cluster. With three nodes, one acknowledgement commits an entry. A mistake in counting
 * several of them shows only if many followers have reached different indexes.
 */
export async function busyRunOfLargestCluster(possible: RunFeasibility, seed: number): Promise<RunOptions | undefined> {
  const random = new Random(seed).fork('largest cluster');
  const { target } = possible;
  const nodes = Math.max(...target.sizes());
  const run = sparseRun(target, { ...SHORT, nodes, seed, recoveryMs: target.scale.recoveryMs });
  const hasKeys = withFewKeys(run, target) !== undefined;
  if (nodes < 5 || !hasKeys || target.hasNoLeader(run) || !(await possible.firstOf([CUT_IN_FLIGHT]))) return undefined;
  const { measuredTempo: tempo = 1 } = target.scale;
  // One episode may miss the moment, and a second costs less than another start.
  const episodes = [[UNEVEN_FOLLOWERS], [UNEVEN_FOLLOWERS], CUT_IN_FLIGHT].map((steps) => ({
    nemeses: steps.map((step) => drawNemesis(step, random, { tempo })).map(({ name, options }) => ({ name, options })),
  }));
  const { run: drawn } = await withEpisodes(run, episodes, possible);
  return drawn.audits ? drawn : undefined;
}
