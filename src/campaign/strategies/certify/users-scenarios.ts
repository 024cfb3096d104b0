import type { Scenario } from '../../../core/contracts/scenario.js';
import type { CampaignRecord } from '../../../results/store/campaign-record.js';
import type { Catalogue } from '../../../run/catalogue/catalogue.js';
import { RunDrawer } from '../../drawing/draw-run.js';
import { leftOutScenario, unplayableScenarios } from '../../drawing/one-scenario.js';
import { usersScenariosOf } from '../../drawing/users-plugins.js';
import type { CampaignStep } from './campaign-step.js';
import type { CertifyOptions } from './options.js';
import { backendForVariedRuns } from './profiles.js';

/** The title of the randomized run that plays a user's scenario. A campaign resumes only with the same titles. */
export function scenarioRunTitle({ name }: Scenario): string {
  return `your scenario ${name}`;
}

/**
 * The entries of `leftOut` for the user's scenarios that the certification will not play.
 *
 * @param gatheredIn the backend with episodes, whose planner plays the scenarios without steps of their own
 * @throws AssayError `plugin` if one of them is wrong
 */
export async function scenariosLeftOut(
  { system, systemOptions, nodes, onlyWorkload: workload, backends }: CertifyOptions,
  catalogue: Catalogue,
  steps: readonly CampaignStep[],
  gatheredIn: string | undefined,
): Promise<string[]> {
  if (!catalogue.scenarios?.size) return [];
  const backend = gatheredIn ?? backendForVariedRuns(backends) ?? backends[0];
  const episodes = gatheredIn !== undefined;
  const drawer = new RunDrawer({ system, systemOptions, nodes, workload, backend, episodes }, catalogue);
  const leftOut = await unplayableScenarios(drawer);
  for (const scenario of usersScenariosOf(drawer)) {
    const isPlanned = episodes || steps.some(({ title }) => title === scenarioRunTitle(scenario));
    if (!isPlanned && (await drawer.canPlay(scenario)))
      leftOut.push(leftOutScenario(scenario, 'no randomized run of this certification can play it'));
  }
  return leftOut;
}

/** A server's `leftOut`, with the user's scenarios that no conclusive episode has played. */
export async function withUntriedScenarios({ leftOut, sources }: CampaignRecord, drawer: RunDrawer): Promise<string[]> {
  let entries = [...leftOut];
  for (const scenario of usersScenariosOf(drawer)) {
    const { name } = scenario;
    const entry = leftOutScenario(scenario, 'no conclusive episode played it');
    const isTried = (sources?.tried[name] ?? 0) > (sources?.inconclusive?.[name] ?? 0);
    // A resumed campaign may have the entry from before.
    entries = entries.filter((each) => each !== entry);
    if (!isTried && (await drawer.canPlay(scenario))) entries.push(entry);
  }
  return entries;
}
