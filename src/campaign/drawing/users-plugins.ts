import { type Scenario, USERS_SCENARIOS } from '../../core/contracts/scenario.js';
import type { Workload } from '../../core/contracts/workload.js';
import { isBuiltInNemesis, originOf } from '../../run/catalogue/catalogue.js';
import type { TargetSystem } from './target.js';

/** The user's workloads that the hunt may use. Those that an adapter brings do not count. */
export function usersWorkloadsOf({ workloads, catalogue }: TargetSystem): Workload[] {
  return workloads.filter((each) => catalogue.workloads.get(each.name) === each && originOf(each) !== 'assay');
}

/** The names of the user's nemeses that the hunt may use. */
export function ownNemesesOf({ givenOptions: { nemeses, without = [] }, catalogue }: TargetSystem): string[] {
  return (nemeses?.map(({ name }) => name) ?? [...catalogue.nemeses.keys()]).filter(
    (name) => !isBuiltInNemesis(name, catalogue) && !without.includes(name),
  );
}

/** The user's scenarios in the drawer's table. */
export function usersScenariosOf({ table }: { readonly table: readonly Scenario[] }): Scenario[] {
  return table.filter(({ source }) => source === USERS_SCENARIOS);
}
