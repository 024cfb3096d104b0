import { CUT_IN_FLIGHT, UNEVEN_FOLLOWERS } from '../../../scenarios/busy.js';
import { withEpisodes, withFewKeys } from '../../drawing/draw-episodes.js';
import { drawNemesis } from '../../drawing/draw-steps.js';
import { sparseRun } from '../../drawing/sparse-run.js';
import { MIXED_RUNS, nameOfSize, type ProposedRun, type SourceContext } from './episode-source.js';

const SHORT = { timeLimitMs: 1000, rate: 5, concurrency: 21 } as const;

/** If a start costs more than an episode, as that of a JVM does, so many other runs come first. A short hunt has no more. */
const RUNS_BEFORE_COSTLY = 4;

/**
 * A short, busy run of the largest cluster. With three nodes, one acknowledgement commits an entry. A mistake in counting
 * several of them shows only if many followers have reached different indexes.
 */
export async function busyRunOfLargestCluster(context: SourceContext): Promise<ProposedRun[]> {
  const { possible, has, random, seed, startCost = 0, tried } = context;
  if (startCost > 1 && tried(MIXED_RUNS) < RUNS_BEFORE_COSTLY) return [];
  const { target } = possible;
  const nodes = Math.max(...target.sizes());
  const run = sparseRun(target, { ...SHORT, nodes, seed, recoveryMs: target.scale.recoveryMs });
  const hasKeys = withFewKeys(run, target.workloadOf(run)) !== undefined;
  if (nodes < 5 || !hasKeys || !has('leader') || !(await possible.firstOf([CUT_IN_FLIGHT]))) return [];
  const { measuredTempo: tempo = 1 } = target.scale;
  // One episode may miss the moment, and a second costs less than another start.
  const episodes = [[UNEVEN_FOLLOWERS], [UNEVEN_FOLLOWERS], CUT_IN_FLIGHT].map((steps) => ({
    nemeses: steps.map((step) => drawNemesis(step, random, { tempo })).map(({ name, options }) => ({ name, options })),
  }));
  const { run: drawn } = await withEpisodes(run, episodes, possible);
  return drawn.audits ? [{ name: 'many updates in the largest cluster', parts: [nameOfSize(nodes)], run: drawn }] : [];
}
