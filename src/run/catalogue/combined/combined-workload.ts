import { z } from 'zod';
import type { OptionsSchema } from '../../../core/contracts/options.js';
import type { Workload, WorkloadContext } from '../../../core/contracts/workload.js';
import { optionsOfPart, qualifiedOptions } from '../../../results/store/workload-choice.js';
import { isUsersPlugin } from '../plugin-files.js';
import { CombinedRun } from './combined-run.js';
import { KeySpace, keyPrefixOf } from './key-space.js';
import { isLasting } from './lasting.js';
import { keepsKeys } from './sharing.js';

type Options = Record<string, unknown>;

/** The share of the operations of a workload with watches or leases, compared with another. Leases need steady renewals. */
const TURNS_OF_LASTING = 3;

const partsByWhole = new WeakMap<Workload, readonly Workload[]>();

/** The workloads that this one combines, or else itself. */
export function partsOf(workload: Workload): readonly Workload[] {
  return partsByWhole.get(workload) ?? [workload];
}

/**
 * One workload that runs all of these at once. They must be able to share a cluster.
 *
 * @param wrap replaces each part for the calls that a run makes
 */
export function combinedWorkload(parts: readonly Workload[], wrap = (part: Workload): Workload => part): Workload {
  const leaderless = parts.find((part) => part.leaderless !== undefined)?.leaderless;
  const needs = [...new Set(parts.flatMap((part) => part.needs))];
  const merged = <T>(of: (part: Workload) => Readonly<Record<string, T>> | undefined): Record<string, T> =>
    Object.assign({}, ...parts.map((part) => qualifiedOptions(part.name, of(part) ?? {})));
  const whole: Workload = {
    name: parts.map(({ name }) => name).join(','),
    description: 'Several workloads at once, each with its own keys and checkers.',
    options: withRulesOf(parts, z.object(merged(({ options }) => options.shape))),
    needs,
    uses: [...new Set(parts.flatMap(({ uses = [] }) => uses))].filter((f) => !needs.includes(f)),
    ifOffered: parts.flatMap(({ name, ifOffered = [] }) =>
      ifOffered.map((each) => ({ ...each, options: qualifiedOptions(name, each.options) })),
    ),
    atHighestRate: merged(({ atHighestRate }) => atHighestRate),
    onlyTogether: parts.every(({ onlyTogether }) => onlyTogether),
    ...(leaderless !== undefined && { leaderless }),
    ignores: (options, run) => merged((part) => wrap(part).ignores?.(optionsOfPart(part.name, options), run)),
    create: (context) =>
      new CombinedRun(
        parts.map((part) => ({
          name: part.name,
          run: wrap(part).create(contextOf(part, context)),
          keys: new KeySpace(keepsKeys(part) ? '' : keyPrefixOf(part.name)),
          turns: isLasting(part) ? TURNS_OF_LASTING : 1,
          isUsers: isUsersPlugin(part),
        })),
        context,
      ),
  };
  partsByWhole.set(whole, parts);
  return whole;
}

/**
 * Each part has a generator of its own, which starts as it would in a run of that part alone. So a part draws the same
 * operations when shrinking drops the others.
 */
function contextOf({ name }: Workload, context: WorkloadContext<Options>): WorkloadContext<Options> {
  // A copy by descriptors calls no getter. `assay check` has one to learn whether a workload reads `isolation`.
  const copy = Object.defineProperties({}, Object.getOwnPropertyDescriptors(context)) as WorkloadContext<Options>;
  return Object.assign(copy, { options: optionsOfPart(name, context.options), random: context.random.clone() });
}

/** Adds the rules that a part has over several of its options. */
function withRulesOf(parts: readonly Workload[], schema: OptionsSchema): OptionsSchema {
  const ruled = parts.filter(({ options }) => options.def.checks?.length);
  if (ruled.length === 0) return schema;
  return schema.superRefine((all, context) => {
    for (const { name, options } of ruled) {
      const rules = z.any().check(...(options.def.checks as z.core.$ZodCheck<unknown>[]));
      for (const { message, path } of rules.safeParse(optionsOfPart(name, all)).error?.issues ?? [])
        context.addIssue({ code: 'custom', message, path: [`${name}.${String(path[0] ?? '')}`] });
    }
  });
}
