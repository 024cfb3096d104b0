// `--release`, `--bin`, `--image` and `--source` each choose the program under test, so only one of them can apply. A
// schema marks such options with `.meta({ choosesProgram: true })`. The option `release` may also have `pinned`, its
// default version. Any option may have `formerly`, the value that applied before the option existed.
import { AssayError } from '../kernel/errors.js';
import type { OptionsSchema } from './options.js';
import type { OptionValues } from './upgrades.js';

type Schema = Pick<OptionsSchema, 'shape'>;

/** Where options come from. An older schedule showed its failure before the options with `formerly` existed. */
export type OptionsOrigin = 'new' | 'stored' | 'older-schedule';

/** Matches `3.7.4`, `0.10.0-alpha.1` and `1.0.14.Final`. */
export const VERSION = /^\d+\.\d+\.\d+([-+.][\w.+-]+)?$/;

/** The names of the given options that choose the program. */
export function programOptionsIn({ shape }: Schema, given: OptionValues): string[] {
  // A user's schema may come from a zod without `meta`.
  return Object.keys(given).filter((name) => given[name] !== undefined && shape[name]?.meta?.()?.choosesProgram);
}

/** Applies changes to options, in order. `{ bin: './fixed' }` also removes an earlier `release`. */
export function withOptionChanges(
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
 * Adds the values that options imply. Unless they choose a program, they get a release: results then name their version,
 * and keep it when the default changes. So stored options without a release are older than that option. Other options
 * are not stored at their default, and get their former value only in an older schedule.
 *
 * @throws AssayError as {@link requireOneProgram} does
 */
export function withImpliedOptions<Options extends OptionValues>(
  schema: Schema,
  options: Options,
  origin: OptionsOrigin,
): Options {
  requireOneProgram(schema, options);
  const hasProgram = programOptionsIn(schema, options).length > 0;
  const impliedBy = (name: string, { pinned, formerly }: OptionValues = {}): unknown => {
    if (name !== 'release' || pinned === undefined) return origin === 'older-schedule' ? formerly : undefined;
    if (hasProgram) return undefined;
    return origin === 'new' ? pinned : (formerly ?? pinned);
  };
  const implied = Object.entries(schema.shape)
    // Reading the metadata of every field is slow, and a hunt plans thousands of runs.
    .filter(([name]) => name === 'release' || origin === 'older-schedule')
    .map(([name, field]) => [name, impliedBy(name, field.meta?.())] as const)
    .filter(([name, value]) => value !== undefined && options[name] === undefined);
  return { ...options, ...Object.fromEntries(implied) };
}

/** @throws AssayError `bad-option` if the options name a release and another program */
export function requireOneProgram(schema: Schema, options: OptionValues): void {
  const chosen = programOptionsIn(schema, options);
  if (chosen.length < 2 || !chosen.includes('release')) return;
  // A default that is no version, such as Debian's release, says nothing wrong about the other program.
  if (!isVersion(options.release) && options.release === schema.shape.release?.safeParse(undefined).data) return;
  throw new AssayError(
    'bad-option',
    `--${chosen.join(' and --')} each choose the program to test`,
    'Pass only one of them.',
  );
}

/** For options as they were given or stored. A user's option `release` may mean something else. */
export function isVersion(release: unknown): boolean {
  return VERSION.test(String(release).replace(/^v/, ''));
}
