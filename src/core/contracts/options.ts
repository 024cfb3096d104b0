import { z } from 'zod';
import { parseDurationMs } from '../kernel/units.js';
import type { BackendTraits } from './traits.js';

/**
 * Options of a plugin: a flat zod object. Options come from the command line, so each field must accept a string, a
 * boolean or a number.
 * `.describe('…')` gives the text for `assay list`.
 */
export type OptionsSchema = z.ZodObject<Readonly<Record<string, z.ZodType>>>;

/**
 * An option for a duration. Users write `250ms`, `5s`, `1.5m` or `1h`. A number without a unit means seconds, but
 * milliseconds if the option's name ends in `Ms`. Programs can pass a number, which always means milliseconds.
 *
 * @param defaultMs in milliseconds, as is the parsed value
 */
export function durationMs(defaultMs: number) {
  return z
    .union([z.number(), z.string()])
    .transform((input, context) => {
      const parsed = typeof input === 'number' ? input : parseDurationMs(input);
      if (parsed === undefined) {
        context.addIssue(`"${input}" is not a duration such as 250ms, 5s or 1m`);
        return z.NEVER;
      }
      return parsed;
    })
    .default(defaultMs)
    .meta({ unit: 'ms' });
}

/** A yes/no option. Users write `true`, `false`, or only the option's name, which means `true`. */
export function flag(defaultValue: boolean) {
  return z
    .union([z.boolean(), z.enum(['true', 'false', '']).transform((text) => text !== 'false')])
    .default(defaultValue);
}

/** An option for a number. `min` and `max` are inclusive. Absent: no bound. */
export function numberOption(defaultValue: number, bounds: { min?: number; max?: number } = {}) {
  return z.coerce
    .number()
    .min(bounds.min ?? Number.NEGATIVE_INFINITY)
    .max(bounds.max ?? Number.POSITIVE_INFINITY)
    .default(defaultValue);
}

/** Like {@link numberOption}, for whole numbers. */
export function wholeNumber(defaultValue: number, bounds: { min?: number; max?: number } = {}) {
  return numberOption(defaultValue, bounds).refine(Number.isSafeInteger, 'must be a whole number');
}

/** A plugin whose options do not all apply to every run. */
export interface Ignores<Options> {
  /**
   * Names the options that have no effect in this run, each with the reason: `{ delay: kind === 'loss' && 'losses have
   * no delay' }`. If the user gave such an option, the result says that it was not used. Default: all options apply.
   */
  ignores?(
    options: Options,
    run: { readonly backend: string; readonly traits: BackendTraits; readonly offers: readonly string[] },
  ): Readonly<Record<string, string | false>>;
}
