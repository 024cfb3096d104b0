// `--release`, `--bin`, `--image` and `--source` each choose the program under test, so only one of them can apply. A
// schema marks such options with `.meta({ choosesProgram: true })`. The option `release` may also have `pinned`, its
// default version, and `formerly`, the version that Assay used before it stored one.
import { AssayError } from '../kernel/errors.js';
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

/**
 * Adds the default release unless the options choose a program. Results then name their version, and keep it when the
 * default changes.
 *
 * @param origin whether the options are for a new run, or may have been stored before they had a release
 * @throws AssayError `bad-option` if they name a release and another program
 */
export function withRelease<Options extends OptionValues>(
  schema: Schema,
  options: Options,
  origin: 'new' | 'stored',
): Options {
  const { pinned, formerly = pinned } = schema.shape.release?.meta?.() ?? {};
  if (pinned === undefined) return options;
  const chosen = programOptionsIn(schema, options);
  if (chosen.length === 0) return { ...options, release: origin === 'new' ? pinned : formerly };
  if (chosen.length === 1 || !chosen.includes('release')) return options;
  throw new AssayError(
    'bad-option',
    `--${chosen.join(' and --')} each choose the program to test`,
    'Pass only one of them.',
  );
}

/** For stored options, whose schema is not at hand. A user's option `release` may mean something else. */
export function isVersion(release: unknown): boolean {
  return /^v?\d+\.\d+\.\d/.test(String(release));
}
