import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import type { OptionsSchema } from '../../core/contracts/options.js';
import { didYouMean } from '../../core/kernel/did-you-mean.js';
import { AssayError } from '../../core/kernel/errors.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { secretsIn } from '../../core/secrets/plain-data.js';
import { withReferences, withSecrets } from '../../core/secrets/references.js';
import { hasAddedBin } from './bin-option.js';

type Given = Readonly<Record<string, unknown>>;

/** How durations are written, for `--help` and `assay list`. */
export const DURATION_HELP =
  'Durations are written 250ms, 5s, 1.5m or 1h. A plain number is seconds, or milliseconds if the option ends in ms.';

/** Matches option names that end in the unit: `electionTimeoutMs`, `timeout_ms`. */
const ENDS_IN_MS = /(?:^ms|[a-z0-9]Ms|[-_]ms)$/;

const PLAIN_NUMBER = /^\s*\d+(?:\.\d+)?\s*$/;

/**
 * Parses a plugin's options, given as text by the command line or a stored run, or as values by a program.
 *
 * @throws AssayError `bad-option`, naming the option, for an unknown name, a bad value, or a secret that is not set
 */
export function parseOptions(owner: string, schema: OptionsSchema, given: Given): Record<string, unknown> {
  for (const name of Object.keys(given)) {
    if (!(name in schema.shape)) {
      throw new AssayError(
        'bad-option',
        `${owner} has no option "${name}"`,
        didYouMean(name, Object.keys(schema.shape)),
      );
    }
  }
  const parsed = schema.safeParse(
    withTypedValues(schema, withNamedUnits(schema, withSecrets(given, process.env, owner))),
  );
  if (parsed.success) {
    // `findSystem` has put that file in the place of the program.
    if (hasAddedBin(schema)) delete parsed.data.bin;
    return parsed.data;
  }
  const issue = parsed.error.issues[0];
  const name = String(issue?.path[0] ?? '');
  const choices = issue?.code === 'invalid_value' ? issue.values.map(String) : [];
  // The failing option need not have been given: a rule over several options can reject its default.
  const problem =
    name in given ? `cannot be ${describeValue(schema, name, given[name])}` : 'cannot stay at its default';
  throw new AssayError(
    'bad-option',
    // If the option has fixed choices, omit zod's message: the hint below lists them.
    `option "${name}" of ${owner} ${problem}${choices.length > 0 ? '' : `: ${issue?.message}`}`,
    choices.length > 0
      ? didYouMean(String(given[name]), choices)
      : 'See `assay list --verbose` for the options and their defaults.',
  );
}

/** The names of the given options that have their default values. Undefined if none has. */
export function optionsAtDefault({ shape }: OptionsSchema, given: Given, parsed: Given): string[] | undefined {
  const names = Object.keys(given).filter((name) => {
    const fallback = shape[name]?.safeParse(undefined).data;
    return fallback !== undefined && isDeepStrictEqual(parsed[name], fallback);
  });
  return names.length > 0 ? names : undefined;
}

/**
 * Writes options as the command line takes them, and as results store them. A duration that a program gave as 5000 becomes
 * `5000ms`. A secret becomes a reference to a variable of this process, which is set if none has the secret.
 */
export function asCommandLineOptions({ shape }: OptionsSchema, given: Given): Record<string, unknown> {
  return mapValues(given, (value, name) => {
    if (typeof value === 'number' && isDuration(shape[name])) return `${value}ms`;
    const written = typeof value === 'number' ? String(value) : value;
    const isSecret = secretsIn({ [name]: written }).length > 0 && takesAnyValue(shape[name]);
    return isSecret ? withReferences(name, written, process.env) : value;
  });
}

/** One of a few choices or a duration is no secret, whatever the option's name. */
function takesAnyValue(field: z.ZodType | undefined): boolean {
  if (field === undefined) return true;
  return !isDuration(field) && z.toJSONSchema(field, { io: 'input', unrepresentable: 'any' }).enum === undefined;
}

/** Adds `ms` to plain numbers if the option's name ends in that unit. */
function withNamedUnits({ shape }: OptionsSchema, given: Given): Record<string, unknown> {
  return mapValues(given, (value, name) =>
    isPlainNumber(value) && ENDS_IN_MS.test(name) && isDuration(shape[name]) ? `${value.trim()}ms` : value,
  );
}

/** Converts a string to a boolean or a number if its field needs one, as `z.boolean()` and `z.number()` do. */
function withTypedValues({ shape }: OptionsSchema, given: Given): Record<string, unknown> {
  return mapValues(given, (text, name) => {
    const field = shape[name];
    if (typeof text !== 'string' || field === undefined) return text;
    const isBoolean = ['true', 'false', ''].includes(text);
    const isNumber = text.trim() !== '' && Number.isFinite(Number(text));
    if (!isBoolean && !isNumber) return text;
    const { success, data } = field.safeParse(text);
    // Keep the text if the field accepts it, unless it read "false" as true: `z.coerce.boolean()` turns every non-empty
    // string into true.
    if (success && !(data === true && text === 'false')) return text;
    const json = z.toJSONSchema(field, { io: 'input', unrepresentable: 'any' });
    const types = [json, ...(json.anyOf ?? [])].flatMap(({ type }) => type ?? []);
    if (types.includes('boolean') && isBoolean) return text !== 'false';
    const isNumeric = !types.includes('string') && (types.includes('number') || types.includes('integer'));
    return isNumeric && isNumber ? Number(text) : text;
  });
}

/**
 * Formats the given value for an error message. For a duration without a unit it names the assumed unit, which may be
 * the user's mistake.
 */
function describeValue({ shape }: OptionsSchema, name: string, value: unknown): string {
  const given = JSON.stringify(value);
  if (!isPlainNumber(value) || !isDuration(shape[name])) return given;
  return `${given} (${ENDS_IN_MS.test(name) ? 'milliseconds' : `seconds; for milliseconds, write ${value.trim()}ms`})`;
}

function isPlainNumber(value: unknown): value is string {
  return typeof value === 'string' && PLAIN_NUMBER.test(value);
}

/** A cache for {@link isDuration}. Without it, a campaign of short runs would spend a tenth of its time there. */
const knownDurations = new WeakMap<z.ZodType, boolean>();

/** Whether the option was defined with `durationMs`. */
function isDuration(field: z.ZodType | undefined): boolean {
  if (field === undefined) return false;
  return getOrAdd(
    knownDurations,
    field,
    () => z.toJSONSchema(field, { io: 'input', unrepresentable: 'any' }).unit === 'ms',
  );
}

function mapValues(given: Given, change: (value: unknown, name: string) => unknown): Record<string, unknown> {
  return Object.fromEntries(Object.entries(given).map(([name, value]) => [name, change(value, name)]));
}
