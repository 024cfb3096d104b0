import type { CampaignRecord } from '../../../results/store/campaign-record.js';
import type { Strategy } from '../../loop/strategy.js';
import type { HuntedCluster } from '../../planner/clusters/cluster.js';
import { Planner } from '../../planner/planner.js';
import type { HuntContext } from '../../planner/source.js';
import { HuntForecast } from './hunt-forecast.js';
import { HUNT_RULES } from './hunt-rules.js';

/** A hunt makes the planner's runs until its budget or its number of runs is used up. */
export function huntStrategy(hunt: HuntContext, cluster: HuntedCluster, record: CampaignRecord): Strategy {
  const { drawer, environment } = hunt;
  const { ahead } = cluster.overlap;
  const planner = new Planner(hunt, cluster, record);
  const goalForecast = new HuntForecast(record, {
    hasEpisodes: drawer.target.givenOptions.episodes === true,
    traits: drawer.target.traits,
    jobs: environment.jobs ?? 1,
    steeredRuns: planner.steered?.opening,
    measuredMs: cluster.strategy?.measuredMs,
  });
  const turns: Strategy['turns'] = async function* (peek) {
    for await (const turn of planner.turns(peek))
      yield turn === 'wait'
        ? turn
        : {
            ...turn,
            learn(runs) {
              turn.learn(runs);
              if (runs.length > 0) goalForecast.store(environment.budget.spentMs());
            },
          };
  };
  return { rules: HUNT_RULES, turns, goalForecast, ahead, isUnordered: ahead === Infinity, ...cluster.strategy };
}
