import type { CampaignRecord } from '../store/campaign-record.js';

/**
 * What has become of a standard scenario. `earlier`: it ran on an earlier night. `waiting`: a longer hunt would play it.
 * `ineffective`: it has had its turn in vain. `impossible`: the cluster cannot have it, or the user has left it out.
 */
export const SCENARIO_OUTCOMES = ['ran', 'earlier', 'waiting', 'ineffective', 'impossible'] as const;

export type ScenarioOutcome = (typeof SCENARIO_OUTCOMES)[number];

/** The standard scenarios of a hunt, in their order. */
export function scenarioOutcomesOf({
  hunt,
}: CampaignRecord): { readonly name: string; readonly outcome: ScenarioOutcome }[] {
  if (!hunt?.classics) return [];
  const { all, unplayed, impossible, ineffective = [], earlier = [] } = hunt.classics;
  const outcomeOf = (name: string): ScenarioOutcome => {
    if (!unplayed.includes(name)) return 'ran';
    if (impossible.includes(name)) return 'impossible';
    if (ineffective.includes(name)) return 'ineffective';
    return earlier.includes(name) ? 'earlier' : 'waiting';
  };
  return (all ?? unplayed).map((name) => ({ name, outcome: outcomeOf(name) }));
}

/** The names of the standard scenarios that a longer hunt would play. */
export function waitingScenariosOf(record: CampaignRecord): string[] {
  return scenarioOutcomesOf(record).flatMap(({ name, outcome }) => (outcome === 'waiting' ? name : []));
}
