// A run with several workloads stores them as one: the name "register,watch", with options such as "watch.life".
import type { RunOptions } from './run-record.js';

/** The workloads of a run, with their options. */
export type WorkloadChoice = Pick<RunOptions, 'workload' | 'workloadOptions'>;

/** A stored run lists the user's plugins. That tells a workload with a comma in its name from several. */
type Named = Pick<RunOptions, 'workload' | 'usersPlugins'>;

/** One choice that runs all of these at once. A single one stays as it is. */
export function combineWorkloads(parts: readonly WorkloadChoice[]): WorkloadChoice {
  const [first] = parts;
  if (first && parts.length === 1) return { workload: first.workload, workloadOptions: first.workloadOptions };
  const all = parts.flatMap(workloadsOf);
  return {
    workload: all.map(({ workload }) => workload).join(','),
    workloadOptions: Object.assign({}, ...all.map((each) => qualifiedOptions(each.workload, each.workloadOptions))),
  };
}

/** The inverse of {@link combineWorkloads}. */
export function workloadsOf(run: WorkloadChoice): WorkloadChoice[] {
  const names = workloadNamesOf(run);
  const { workload: whole, workloadOptions: all } = run;
  // An option of none of the parts also shows that the comma belongs to one name.
  const isOne = names.length < 2 || Object.keys(all).some((name) => !names.some((each) => name.startsWith(`${each}.`)));
  if (isOne) return [{ workload: whole, workloadOptions: all }];
  return names.map((workload) => ({ workload, workloadOptions: optionsOfPart(workload, all) }));
}

export function workloadNamesOf({ workload, usersPlugins }: Named): string[] {
  const isOneName = usersPlugins?.some(({ kind, name }) => kind === 'workload' && name === workload);
  return isOneName ? [workload] : workload.split(',');
}

/** Puts the workload's name before the name of each option. */
export function qualifiedOptions<T>(workload: string, options: Readonly<Record<string, T>>): Record<string, T> {
  return Object.fromEntries(Object.entries(options).map(([name, value]) => [`${workload}.${name}`, value]));
}

/** The inverse of {@link qualifiedOptions}. It leaves out the options of other workloads. */
export function optionsOfPart<T>(workload: string, options: Readonly<Record<string, T>>): Record<string, T> {
  const own = Object.entries(options).filter(([name]) => name.startsWith(`${workload}.`));
  return Object.fromEntries(own.map(([name, value]) => [name.slice(workload.length + 1), value]));
}
