// The values that have changed wherever they stand in a record of format 1.
import { z } from 'zod';
import { isObject } from '../../../core/kernel/is-object.js';
import { withoutOlderSwitches } from './options.js';

/** The runs in these lists are only shown or varied, so their switches do not matter. */
const NEVER_REPEATED = ['leads', 'suspects', 'varied'];

/** What users gave, and Assay must not reword. */
const GIVEN = ['options', 'systemOptions', 'workloadOptions'];

/** Reads a record of format 1. `schema` gets it with today's commands and options. */
export function format1<Stored>(schema: z.ZodType<Stored>) {
  return z
    .looseObject({ format: z.literal(1) })
    .transform((record) => upgraded(record))
    .pipe(schema);
}

/** `npx assay` fetches a stranger's package where Assay is not installed. */
export function withoutNpxDownload(text: string): string {
  return text.replaceAll('npx assay ', 'npx --no assay ');
}

function upgraded(value: unknown, key = '', isRepeated = true): unknown {
  if (typeof value === 'string') return withoutNpxDownload(value);
  if (Array.isArray(value)) return value.map((each) => upgraded(each, '', isRepeated && !NEVER_REPEATED.includes(key)));
  if (!isObject(value)) return value;
  if (GIVEN.includes(key)) return isRepeated && 'nemeses' in value ? withoutOlderSwitches(value) : value;
  const fields = Object.entries(value).map(([name, each]) => [name, upgraded(each, name, isRepeated)]);
  // An anomaly could have only one former place.
  if ('formerPlace' in value) fields.push(['formerPlaces', [value.formerPlace, value.formerPlaces ?? []].flat()]);
  return Object.fromEntries(fields);
}
