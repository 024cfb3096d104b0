import { z } from 'zod';
import { programOptionsIn } from '../../core/contracts/program-options.js';
import { getOrAdd, groupBy } from '../../core/kernel/maps.js';
import { hideSecrets } from '../../core/secrets/hide-secrets.js';
import type { RunOptions } from '../../results/store/run-record.js';
import type { TestedOptions } from '../../results/store/tested.js';
import { type Catalogue, findSystem, traitsOf } from '../../run/catalogue/catalogue.js';
import { asCommandLineOptions, parseOptions } from '../../run/catalogue/parse-options.js';
import { flagName, ownFlagName } from '../../run/record/replay-command.js';
import { unpromisedChecks } from './unpromised.js';

/** The value of each of the system's options in a run, also of those at their defaults. */
export function testedOptionsOf(run: RunOptions, catalogue: Catalogue): TestedOptions {
  const system = findSystem(run, catalogue);
  const parsed = parseOptions(`system ${system.name}`, system.options, run.systemOptions);
  const values = asCommandLineOptions(system.options, parsed);
  const options: TestedOptions['options'] = { [`--${ownFlagName('nodes', system)}`]: { tried: [`${run.nodes}`] } };
  const hasOwnProgram = programOptionsIn(system.options, run.systemOptions).length > 0;
  for (const [name, field] of Object.entries(system.options.shape)) {
    const [given, choices] = [run.systemOptions[name], choicesOf(field)];
    // The schema may turn a choice into something else.
    const value = choices?.includes(`${given}`) ? given : (values[name] ?? given);
    // Another program or a planted bug is no setting of this build.
    if (
      given === undefined &&
      (name === 'mutant' ||
        (hasOwnProgram && field.meta?.()?.choosesProgram) ||
        (value === undefined && ['bin', 'source', 'image'].includes(name)))
    )
      continue;
    const text = value === undefined ? 'not set' : typeof value === 'object' ? JSON.stringify(value) : `${value}`;
    options[`--${flagName(name)}`] = { tried: [choices ? text : hideSecrets(text)], ...(choices && { choices }) };
  }
  const { virtualTime } = traitsOf(run.backend, catalogue);
  const unpromised = unpromisedChecks(system, parsed, { nodes: run.nodes, virtualTime });
  return { runs: 1, options, unpromised: unpromised.map((each) => ({ ...each, runs: 1 })) };
}

export function mergeTestedOptions(all: readonly (TestedOptions | undefined)[]): TestedOptions | undefined {
  const parts = all.filter((part) => part !== undefined);
  if (parts.length === 0) return undefined;
  const options: TestedOptions['options'] = {};
  for (const [flag, option] of parts.flatMap((part) => Object.entries(part.options)))
    options[flag] = { ...option, tried: [...new Set([...(options[flag]?.tried ?? []), ...option.tried])] };
  const runsOf = (counted: readonly { readonly runs: number }[]): number =>
    counted.reduce((sum, { runs }) => sum + runs, 0);
  const byCheck = groupBy(
    parts.flatMap(({ unpromised }) => unpromised),
    ({ check }) => check,
  );
  const unpromised = [...byCheck.values()].flatMap((alike) => (alike[0] ? { ...alike[0], runs: runsOf(alike) } : []));
  return { runs: runsOf(parts), options, unpromised };
}

const known = new WeakMap<z.ZodType, string[]>();

/** Undefined for an option with too many values to list. */
function choicesOf(field: z.ZodType): string[] | undefined {
  const choices = getOrAdd(known, field, () => {
    if ([undefined, true, 'true'].some((value) => typeof field.safeParse(value).data === 'boolean'))
      return ['false', 'true'];
    const json = z.toJSONSchema(field, { io: 'input', unrepresentable: 'any' });
    const lists = (json.anyOf ?? [json]).map(
      (each) => each.enum ?? (each.const === undefined ? undefined : [each.const]),
    );
    if (lists.every(Boolean)) return lists.flat().map(String);
    const { minimum = Number.NaN, maximum = Number.NaN } = json;
    const length = maximum - minimum < 8 && !field.safeParse(minimum + 0.5).success ? maximum - minimum + 1 : 0;
    return Array.from({ length }, (_, at) => `${minimum + at}`);
  });
  return choices.length > 0 ? choices : undefined;
}
