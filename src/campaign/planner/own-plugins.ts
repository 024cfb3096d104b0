import type { Workload } from '../../core/contracts/workload.js';
import { Random } from '../../core/kernel/random.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { isBuiltInNemesis } from '../../run/catalogue/catalogue.js';
import { originOf } from '../../run/catalogue/plugin-files.js';
import type { RunDrawer } from '../drawing/draw-run.js';
import { chosenSchedules } from '../drawing/schedules/any-nemesis.js';
import type { TargetSystem } from '../drawing/target.js';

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

/**
 * Draws one run for each of the user's plugins that would otherwise be left to chance.
 *
 * @returns the run with this index, or undefined if there are fewer
 */
export async function ownPluginRun(drawer: RunDrawer, index: number, seed: number): Promise<RunOptions | undefined> {
  const { target } = drawer;
  const { nodes, workload: main } = target.plain(seed);
  const workloads = usersWorkloadsOf(target).filter(({ name }) => name !== main);
  const workload = workloads[index];
  if (workload) return (await drawer.firstPossible(seed, { outline: { nodes, workload } })).run;
  const name = target.givenOptions.nemeses ? undefined : ownNemesesOf(target)[index - workloads.length];
  if (name === undefined) return undefined;
  const [schedule = []] = chosenSchedules([{ name, options: {} }], target.catalogue, new Random(seed));
  return drawer.drawWith(schedule, seed);
}
