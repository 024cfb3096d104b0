import type { RunOptions } from '../../results/store/run-record.js';
import { possibleAuditNemeses } from './audits.js';
import { type Episode, withEpisodes } from './draw-episodes.js';
import type { RunFeasibility } from './possible-runs.js';
import { sparseRun } from './sparse-run.js';

const SHORT = { nodes: 1, timeLimitMs: 3000, rate: 20, concurrency: 6 } as const;

const CRASHES = ['unsynced', 'kill', 'power', 'unsynced'] as const;

/**
 * A run in which a single node crashes right after its acknowledgements. It is its own quorum, so it may commit by a
 * shortcut that no larger cluster takes. Only an adapter that declares `leastNodes: 1` gets it: others may never serve alone.
 */
export async function singleNodeCrashRun(possible: RunFeasibility, seed: number): Promise<RunOptions | undefined> {
  const { target } = possible;
  if (target.system.leastNodes !== 1 || !target.drawsSizes) return undefined;
  const run = sparseRun(target, { ...SHORT, seed, recoveryMs: target.scale.recoveryMs });
  const episodes: Episode[] = [];
  for (const crash of CRASHES) episodes.push({ nemeses: await possibleAuditNemeses(crash, run, possible) });
  const { run: drawn } = await withEpisodes(run, episodes, possible);
  return drawn.audits ? drawn : undefined;
}
