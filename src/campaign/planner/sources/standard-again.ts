import { type StandardScenario, TWINNED_LEADER } from '../../../scenarios/standard.js';
import { isOfShard } from '../../loop/campaign.js';
import type { Search } from '../search.js';
import type { Source } from '../source.js';
import { areStandardDue, STANDARD_EVERY, standardEpisodes, standardPlan } from './opening.js';
import { standardRun } from './standard-runs.js';

/** So many scenarios share a run with episodes. */
const IN_A_RUN = 4;

/** Lets the standard scenarios of earlier nights come round: the least tried first, and each at most once in a hunt. */
export function standardAgain(search: Search): Source | undefined {
  const { state, record, drawer, standard, episodes } = search;
  if (!state.classics?.earlier?.length) return undefined;
  let listed: Promise<[StandardScenario[], StandardScenario[]]> | undefined;
  let left: StandardScenario[] | undefined;
  return {
    async next(turn) {
      const { number, seed } = turn;
      if (!episodes) {
        listed ??= Promise.all([standard.opening(), standard.earlier()]);
        const [opening, earlier] = await listed;
        const due = earlier[(number - opening.length) / STANDARD_EVERY - 1];
        return due && (await standardRun(search, due, turn));
      }
      // By now the first run has ended, and has played some of them.
      left ??= (await standard.earlier())
        .filter((_, index) => isOfShard(index, record.shard))
        .filter(({ name }) => name !== TWINNED_LEADER.name && state.classics?.unplayed.includes(name));
      const before = await episodes.before(number);
      if (left.length === 0 || !areStandardDue(before)) return undefined;
      return await standardPlan(search, await standardEpisodes(drawer, left.splice(0, IN_A_RUN), seed, before), turn);
    },
  };
}
