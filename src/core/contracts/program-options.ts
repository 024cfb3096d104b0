// `--release`, `--bin`, `--image` and `--source` each choose the program under test, so only one of them can apply. A
// schema marks such options with `.meta({ choosesProgram: true })`.
import type { OptionsSchema } from './options.js';
import type { OptionValues } from './upgrades.js';

type Schema = Pick<OptionsSchema, 'shape'>;

/** The names of the given options that choose the program. */
export function programOptionsIn({ shape }: Schema, given: OptionValues): string[] {
  // A user's schema may come from a zod without `meta`.
  return Object.keys(given).filter((name) => given[name] !== undefined && shape[name]?.meta?.()?.choosesProgram);
}

/** Applies changes to options, in order. `{ bin: './fixed' }` also removes an earlier `release`. */
export function withChanges(
  schema: Schema,
  options: OptionValues,
  ...changes: readonly OptionValues[]
): Record<string, unknown> {
  const changed = { ...options };
  for (const change of changes) {
    const replaced = programOptionsIn(schema, change).length > 0 ? programOptionsIn(schema, changed) : [];
    for (const name of replaced) if (!(name in change)) delete changed[name];
    Object.assign(changed, change);
  }
  return changed;
}
