import type { NightLog } from '../../results/store/night-log.js';
import type { RunDrawer } from '../drawing/draw-run.js';
import { isLeftOut, OTHER_SCENARIOS } from '../drawing/scenario-table.js';
import { sourcesFor } from './episodes/shares.js';
import type { Search } from './search.js';
import { OTHER_SCENARIOS_EVERY, playableScenarios } from './sources/other-scenarios.js';

/** The scenarios that the cluster can have beside the standard ones, and the share of the hunt that each group gets. */
export async function possibleScenarios({ drawer, record, episodes }: Search): Promise<NightLog['scenarios']> {
  if (!episodes) return drawer.hasClients ? await ofRuns(drawer) : [];
  const groups = sourcesFor(drawer.target).map(({ name, share }) => ({
    names: record.sources?.bySource[name]?.scenarios ?? [],
    share,
  }));
  const listed = groups.filter(({ names }) => names.length > 0);
  const total = listed.reduce((sum, { share }) => sum + share, 0);
  return listed.map(({ names, share }) => ({ names, share: share / total }));
}

async function ofRuns(drawer: RunDrawer): Promise<NightLog['scenarios']> {
  const playable = await playableScenarios(drawer);
  const drawn = { names: playable.drawn.map(({ name }) => name), share: 1 };
  const others = { names: playable.others.map(({ name }) => name), share: 1 / OTHER_SCENARIOS_EVERY };
  return isLeftOut(OTHER_SCENARIOS, drawer.target) ? [drawn] : [drawn, others];
}
