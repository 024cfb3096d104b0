import type { Steps } from '../../core/contracts/scenario-steps.js';
import { Random } from '../../core/kernel/random.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { isBuiltInNemesis } from '../../run/catalogue/catalogue.js';
import { changesOfLeader } from '../../scenarios/leader-changes.js';
import { aimableKinds } from '../../scenarios/scripted-scenarios.js';
import {
  CUT_OFF_LEADER,
  KILL_OF_ALL,
  PAUSED_LEADER,
  POWER_LOSS_OF_ALL,
  type StandardScenario,
} from '../../scenarios/standard.js';
import { leaderLoss, UNTIL_REPLACED } from '../calibration/measuring-faults.js';
import { MEASURED_FAULT_COUNT } from '../runs/observers/timing.js';
import { auditNemeses } from './audits.js';
import { allowsAnyOptions } from './chosen-nemeses.js';
import { type Episode, type RunWithEpisodes, withEpisodes } from './draw-episodes.js';
import { drawNemesis, withFewRounds } from './draw-steps.js';
import type { RunFeasibility } from './possible-runs.js';
import { sparseRun } from './sparse-run.js';
import { steadyFaultsFor } from './steady-runs.js';

// The first run of a server has no pace to go by, so its faults wait for events instead of fixed times. Its first
// episodes measure the pace. They do not depend on the hunt's seed, so every hunt of a program measures the same.

/** The names of the standard scenarios that the first run plays. */
export const IN_FIRST_RUN = [CUT_OFF_LEADER, POWER_LOSS_OF_ALL, KILL_OF_ALL, PAUSED_LEADER].map(({ name }) => name);

/** The options of the first run, beside the system's defaults. They suit a slow server, and cost a fast one little. */
const FIRST_RUN = { seed: 1, timeLimitMs: 5000, recoveryMs: 60_000, rate: 2, concurrency: 12 } as const;

/** The factor for the parts of scripted scenarios that do have a fixed time. */
const TEMPO = 1.5;

/** @param seed chooses the times of the episodes after those that measure. Undefined: the run has none. */
export async function firstRun(possible: RunFeasibility, seed: number | undefined): Promise<RunWithEpisodes> {
  const { target } = possible;
  const run = sparseRun(target, FIRST_RUN);
  const hasNoSuccessor = run.nodes < 3 || target.declaresNoLeader(run);
  const later =
    seed === undefined ? [] : await laterEpisodes(run, possible, new Random(seed).fork('first run'), hasNoSuccessor);
  const { nemeses: chosen } = target.givenOptions;
  const allowed = [...measuringEpisodes(possible, hasNoSuccessor), ...later].filter(({ nemeses }) =>
    nemeses.every(({ name }) => allowsAnyOptions(name, chosen)),
  );
  // Without episodes, the run is too short to have enough operations at its usual rate.
  const isBare = chosen && allowed.every(({ nemeses }) => nemeses.length === 0);
  return withEpisodes(isBare ? { ...run, rate: 5 * run.rate } : run, allowed, possible);
}

/** Takes the leader away until another node serves, as often as the meter needs. Empty if no such fault is allowed. */
function measuringEpisodes(possible: RunFeasibility, hasNoSuccessor: boolean): Episode[] {
  const kinds = aimableKinds(possible.kinds, (name) => isBuiltInNemesis(name, possible.target.catalogue));
  const nemesis = kinds.includes('cut') ? 'partition' : kinds.includes('pause') && 'pause';
  if (!nemesis) return [];
  const times = hasNoSuccessor ? { after: 'calm', duration: '1000ms' } : { ...UNTIL_REPLACED, duration: '500ms' };
  return Array.from({ length: MEASURED_FAULT_COUNT }, (_, index) => ({
    nemeses: [leaderLoss({ ...times, interval: index === 0 ? '1000ms' : '200ms' }, nemesis)],
    scenario: nemesis === 'partition' && !hasNoSuccessor ? CUT_OFF_LEADER.name : undefined,
  }));
}

/** The standard scenarios that need no pace. Restarts come first, because the run may have time for few more episodes. */
async function laterEpisodes(
  run: RunOptions,
  possible: RunFeasibility,
  random: Random,
  hasNoSuccessor: boolean,
): Promise<Episode[]> {
  const failover = async (schedules: readonly Steps[]): Promise<RunOptions['nemeses']> =>
    withFewRounds((!hasNoSuccessor && (await possible.firstOf(schedules))) || [])
      .map((step) => drawNemesis(step, random, { tempo: TEMPO }))
      .map(({ name, options }) => ({ name, options }));
  const ofAll = ({ name }: StandardScenario) => (possible.target.limitsCrashes ? undefined : name);
  return [
    { scenario: ofAll(POWER_LOSS_OF_ALL), nemeses: await auditNemeses('unsynced', run, possible) },
    { scenario: ofAll(KILL_OF_ALL), nemeses: await auditNemeses('kill', run, possible) },
    { scenario: PAUSED_LEADER.name, nemeses: await failover(PAUSED_LEADER.variants) },
    // After the standard scenarios, because a cluster that refuses the reads ends its run.
    { nemeses: await failover(changesOfLeader('reads')) },
    // A server's hunt may make too few runs to give one to `steady-service`.
    { nemeses: steadyFaultsFor(possible, run)[0]?.episode(run.operationTimeoutMs) ?? [] },
  ];
}
