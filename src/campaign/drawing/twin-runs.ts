import { clamp } from '../../core/kernel/bounds.js';
import { TWINNED_LEADER } from '../../scenarios/standard.js';
import { type RunWithEpisodes, withEpisodes } from './draw-episodes.js';
import { formatMs } from './option-space.js';
import type { RunFeasibility } from './possible-runs.js';
import { sparseRun } from './sparse-run.js';

const LOAD = { timeLimitMs: 5000, recoveryMs: 60_000, rate: 4, concurrency: 12 } as const;

/** A round lasts for some `elections`, within bounds. Unless the adapter declares their time, they count as slow. */
const ROUND = { elections: 2, slowElectionMs: 6000, ms: { from: 3000, to: 30_000 } } as const;

/** The options of the nemesis in each episode of each run. One that stays has its run to itself. */
const RUNS: readonly (readonly Record<string, string>[])[] = [
  [
    { nodes: 'leader', start: 'first', cut: 'true' },
    { start: 'copy', cut: 'true' },
  ],
  [
    { nodes: 'leader', start: 'first', cut: 'false' },
    { start: 'meeting', cut: 'true' },
  ],
  [{ nodes: 'leader', start: 'copy', cut: 'true' }, { behaviour: 'amnesia' }, { start: 'meeting' }],
  [{ start: 'first', stay: 'true' }],
];

/** @param index the run's place in {@link RUNS} */
export async function twinRun(possible: RunFeasibility, index: number, seed: number): Promise<RunWithEpisodes> {
  const { target } = possible;
  const run = sparseRun(target, { ...LOAD, seed });
  const roundMs = clamp(ROUND.ms, ROUND.elections * (target.electionMs() ?? ROUND.slowElectionMs));
  const uncut = !(await possible.allows('byzantine', { cut: 'true' })) && { cut: 'false' };
  const nemeses = (RUNS[index] ?? []).map((own) => ({
    name: 'byzantine',
    options: { behaviour: 'twin', ...own, ...uncut, duration: formatMs(roundMs), interval: '500ms' },
  }));
  const episodes = nemeses.map((nemesis) => ({ nemeses: [nemesis], scenario: TWINNED_LEADER.name }));
  if (!nemeses.some(({ options }) => 'stay' in options)) return withEpisodes(run, episodes, possible);
  return { run: (await possible.tolerable({ ...run, nemeses, timeLimitMs: Math.round(roundMs) })) ?? run, episodes };
}
