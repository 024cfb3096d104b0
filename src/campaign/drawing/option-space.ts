import { z } from 'zod';
import type { OptionsSchema } from '../../core/contracts/options.js';
import type { Bounds } from '../../core/kernel/bounds.js';
import type { Random } from '../../core/kernel/random.js';
import { parseDurationMs } from '../../core/kernel/units.js';

/** Values of an option from which a run draws one. */
type Range =
  | { readonly kind: 'choice'; readonly values: readonly string[]; readonly isLimit?: boolean }
  | { readonly kind: 'share'; readonly defaultValue: number }
  | { readonly kind: 'duration'; readonly defaultMs: number }
  | { readonly kind: 'number'; readonly defaultValue: number; readonly min: number; readonly max: number };

/** How far drawn values may lie below and above their default, as powers of two. */
export interface OptionSpread {
  readonly shorter: number;
  readonly longer: number;
}

/** How much a run may differ from the defaults of a plugin. */
export interface AllowedVariation {
  /** Share of the options that get another value than their default. */
  readonly share: number;
  readonly durations: OptionSpread;
  readonly numbers: OptionSpread;
  /**
   * Share of the drawn numbers that take their minimum, such as zero entries kept in the log, or one request per batch.
   */
  readonly least?: number;
  /** If true, every number is drawn, and is so small that a short run reaches every limit. */
  readonly isTiny?: boolean;
  /** Factor for all durations, also for those that otherwise keep their default. Default: 1 */
  readonly tempo?: number;
}

/** A narrow spread, for options whose extremes could keep every operation from succeeding, whatever the system does. */
export const NARROW_SPREAD: OptionSpread = { shorter: 2.3, longer: 1 };

/** From the least value to 16 times as much. */
const TINY: OptionSpread = { shorter: 0, longer: 4 };

/** The share of the tiny draws that take the smallest of the numbers which an option lists. */
const SMALLEST_SHARE = 0.9;

const spaces = new WeakMap<OptionsSchema, ReadonlyMap<string, Range>>();

/**
 * Draws values for some of a plugin's options, in command-line form. It reads the allowed values from the schema, so it
 * works for every plugin.
 *
 * Three kinds of option keep their defaults: strings, because any drawn string may be wrong; options that are off by
 * default, such as a system's known bugs; and options with `.meta({ drawn: false })`.
 *
 * `.meta({ undrawn: […] })` lists choices that are never drawn. `.meta({ drawn: […] })` lists the only values that are
 * drawn.
 */
export function drawOptions(schema: OptionsSchema, random: Random, variety: AllowedVariation): Record<string, string> {
  const { share, durations, tempo = 1 } = variety;
  const drawn: Record<string, string> = {};
  for (const [name, range] of spaceOf(schema)) {
    // Each option has its own random generator, so that adding an option does not change the values of the others.
    const own = random.fork(name);
    const isDrawn = own.chance(share);
    if (range.kind === 'duration') {
      const usualMs = range.defaultMs * tempo;
      if (isDrawn) drawn[name] = formatMs(scaled(usualMs, own, durations));
      else if (tempo !== 1) drawn[name] = formatMs(usualMs);
    } else if (isDrawn || (variety.isTiny && mayBeTiny(range))) drawn[name] = drawValue(range, own, variety);
  }
  return drawn;
}

/** Filters `values` to the options that the plugin has. */
export function onlyKnownOptions(
  schema: OptionsSchema,
  values: Readonly<Record<string, string>> = {},
): Record<string, string> {
  return Object.fromEntries(
    Object.entries(values).filter(([name, value]) => schema.shape[name]?.safeParse(value).success),
  );
}

/** Filters `values` to those that {@link drawOptions} may give. The plugin has ruled out the others, perhaps as unsafe. */
export function onlyDrawableOptions(
  schema: OptionsSchema,
  values: Readonly<Record<string, string>> = {},
): Record<string, string> {
  const space = spaceOf(schema);
  return Object.fromEntries(
    Object.entries(onlyKnownOptions(schema, values)).filter(([name, value]) => {
      const range = space.get(name);
      return range?.kind === 'choice' ? range.values.includes(value) : range !== undefined;
    }),
  );
}

/** By which factor these options stretch the plugin's longest timeout. 1 if it has none. */
export function timeoutFactorOf(schema: OptionsSchema, options: Readonly<Record<string, unknown>>): number {
  const durations = [...spaceOf(schema)].flatMap(([name, range]) =>
    range.kind === 'duration' ? { name, ...range } : [],
  );
  const [longest] = durations.sort((left, right) => right.defaultMs - left.defaultMs);
  return longest ? Number(schema.shape[longest.name]?.parse(options[longest.name])) / longest.defaultMs : 1;
}

export function formatMs(milliseconds: number): string {
  return `${Math.max(1, Math.round(milliseconds))}ms`;
}

/** The milliseconds of an option that is a duration, as the run will read it. NaN if it is none. */
export function optionMsOf(option: unknown): number {
  return typeof option === 'number' ? option : (parseDurationMs(String(option)) ?? Number.NaN);
}

function mayBeTiny(range: Range): boolean {
  return range.kind === 'number' || (range.kind === 'choice' && range.isLimit === true);
}

function drawValue(
  range: Exclude<Range, { readonly kind: 'duration' }>,
  random: Random,
  { numbers, least = 0, isTiny = false }: AllowedVariation,
): string {
  switch (range.kind) {
    case 'choice':
      return isTiny && mayBeTiny(range) && random.chance(SMALLEST_SHARE)
        ? String(Math.min(...range.values.map(Number)))
        : random.pick(range.values);
    case 'share':
      // Average with the default, to stay away from 0 and 1. Clients that hardly ever write would see no write succeed,
      // whatever the system does.
      return ((range.defaultValue + random.float()) / 2).toFixed(2);
    case 'number': {
      const { defaultValue, min, max } = range;
      const room = min > 0 ? Math.log2(defaultValue / min) : numbers.shorter;
      const spread = { shorter: Math.min(numbers.shorter, room), longer: numbers.longer };
      const isWhole = Number.isInteger(defaultValue);
      const draw = () =>
        isTiny && isWhole ? scaled(Math.max(1, min), random, TINY) : scaled(defaultValue, random, spread);
      const value = random.chance(least) ? min : draw();
      const rounded = isWhole ? Math.round(value) : Number(value.toFixed(2));
      return String(Math.min(max, Math.max(min, rounded)));
    }
  }
}

/** Draws a value within the bounds, log-uniformly: each order of magnitude is equally likely. */
export function drawLogUniform(random: Random, { from, to }: Bounds): number {
  return scaled(from, random, { shorter: 0, longer: Math.log2(to / from) });
}

/** Log-uniform around the default: 10 ms to 20 ms is as likely as 1 s to 2 s. */
function scaled(defaultValue: number, random: Random, { shorter, longer }: OptionSpread): number {
  return defaultValue * 2 ** (random.float() * (shorter + longer) - shorter);
}

function spaceOf(schema: OptionsSchema): ReadonlyMap<string, Range> {
  const known = spaces.get(schema);
  if (known) return known;
  const space = new Map<string, Range>();
  for (const [name, field] of Object.entries(schema.shape)) {
    const range = rangeOf(field);
    if (range) space.set(name, range);
  }
  spaces.set(schema, space);
  return space;
}

function rangeOf(field: z.ZodType): Range | undefined {
  const parsed = field.safeParse(undefined);
  if (!parsed.success || parsed.data === undefined) return undefined;
  const json = z.toJSONSchema(field, { io: 'input', unrepresentable: 'any' });
  if (json.drawn === false) return undefined;
  if (Array.isArray(json.drawn)) {
    const values = json.drawn.map(String);
    // A default of 0 mostly means "no limit". A list with repetitions has its own odds.
    const areWhole = [parsed.data, ...values.map(Number)].every(Number.isInteger);
    const isLimit = areWhole && parsed.data !== 0 && !json.unit && new Set(values).size === values.length;
    return { kind: 'choice', values, isLimit };
  }
  const undrawn = (json.undrawn ?? []) as readonly unknown[];
  if (json.enum) return { kind: 'choice', values: json.enum.filter((each) => !undrawn.includes(each)).map(String) };
  if (typeof parsed.data === 'boolean') return { kind: 'choice', values: ['true', 'false'] };
  if (typeof parsed.data !== 'number') return undefined;
  if (json.unit === 'ms') return parsed.data > 0 ? { kind: 'duration', defaultMs: parsed.data } : undefined;
  // Treat null as no bound: JSON has null for an infinite one.
  const min = json.minimum ?? undefined;
  const max = json.maximum ?? Number.MAX_SAFE_INTEGER;
  if (min === 0 && max === 1) return { kind: 'share', defaultValue: parsed.data };
  // Do not draw a number without a lower bound, because its smallest sensible value is unknown. Do not draw one whose
  // default is 0 either, because 0 often means "pick at random".
  if (min === undefined || parsed.data === 0) return undefined;
  return { kind: 'number', defaultValue: parsed.data, min, max };
}
