import type { RunOptions } from '../../results/store/run-record.js';
import type { Schedule, ScheduledOperation } from '../../results/store/schedule.js';
import { combineWorkloads, workloadNamesOf, workloadsOf } from '../../results/store/workload-choice.js';
import { KeySpace, keyPrefixOf } from '../../run/catalogue/combined/key-space.js';
import type { Simplification } from './shrinker.js';

/** Into how many groups the workloads are split, of which each candidate drops one. */
const GROUPS = [2, 4];

/** Tries the workload that has failed alone, and then drops some of the others at a time. */
export function fewerWorkloads<Options extends RunOptions>(): Simplification<Options> {
  return {
    name: 'fewer workloads',
    startsOver: true,
    candidates({ options, record, failure }) {
      const names = workloadNamesOf(options);
      if (names.length < 2) return [];
      const failed = record?.checks.find(
        ({ checker, anomalies }) => checker === failure?.checker && anomalies.some(({ kind }) => kind === failure.rule),
      )?.workload;
      const others = names.filter((name) => name !== failed);
      const lists = GROUPS.flatMap((groups) =>
        Array.from({ length: groups }, (_, group) => {
          const dropped = others.filter((_, index) => Math.floor((index * groups) / others.length) === group);
          return names.filter((name) => !dropped.includes(name));
        }),
      );
      const smaller = [[failed ?? (names[0] as string)], ...lists].filter(({ length }) => length < names.length);
      return [...new Map(smaller.map((kept) => [kept.join(), kept])).values()].map((kept) =>
        withWorkloads(options, kept),
      );
    },
    sizeOf: ({ options }) => workloadNamesOf(options).length,
  };
}

/** The run with only these of its workloads. In a schedule, they keep their operations and the times of those. */
export function withWorkloads<Options extends RunOptions>(run: Options, kept: readonly string[]): Options {
  const { schedule, usersPlugins } = run;
  const operations = schedule?.operations?.filter(({ workload }) => workload === undefined || kept.includes(workload));
  const left = schedule && operations && { ...schedule, operations };
  return {
    ...run,
    ...combineWorkloads(workloadsOf(run).filter(({ workload }) => kept.includes(workload))),
    ...(usersPlugins && {
      usersPlugins: usersPlugins.filter(({ kind, name }) => kind !== 'workload' || kept.includes(name)),
    }),
    ...(left && { schedule: kept.length > 1 ? left : forOneWorkload(left) }),
  };
}

/** Gives the operations the numbers and the keys that they have when their workload runs alone. */
function forOneWorkload(schedule: Schedule & { operations: ScheduledOperation[] }): Schedule {
  const numbers = new Map<number, number>();
  let next = 0;
  const operations = schedule.operations.map(({ workload, ownNumber = 0, ...entry }): ScheduledOperation => {
    const { operation, number = 0 } = entry;
    if (operation) return { ...entry, operation: new KeySpace(workload ? keyPrefixOf(workload) : '').inner(operation) };
    const own = Math.max(next, ownNumber);
    numbers.set(number, own);
    next = own + 1;
    return { ...entry, number: own };
  });
  const drawnBefore = (number: number): number => ([...numbers].findLast(([old]) => old < number)?.[1] ?? -1) + 1;
  const renewals = schedule.renewals?.map((number) => numbers.get(number) ?? drawnBefore(number));
  const simpler = schedule.simpler?.flatMap(({ number, path }) =>
    numbers.has(number) ? [{ number: numbers.get(number) as number, path }] : [],
  );
  return {
    ...schedule,
    operations,
    ...(renewals && { renewals: [...new Set(renewals)] }),
    ...(simpler && { simpler }),
  };
}
