import { type Outcome, outcomes, type Value, z } from 'assay/plugin';
import type { RequestResult } from '../dialect.js';

/** A field that must be there, with any value. */
export const ANY_VALUE = z.custom<Value>((value) => value !== undefined, 'is missing');

/** An answer that only acknowledges. */
export const NO_FIELDS = z.strictObject({});

/**
 * The schema of a list that may be null. Maelstrom accepts null for an empty list, because Go serializes one that way.
 */
export function listOf<Element>(element: z.ZodType<Element>): z.ZodType<Element[]> {
  return z
    .array(element)
    .nullable()
    .transform((list) => list ?? []);
}

/** @param valueIn gives the result of a successful operation. Default: it has none. */
export function outcomeOf<Fields>(answered: RequestResult<Fields>, valueIn?: (fields: Fields) => Value): Outcome {
  if (answered.type === 'ok') return outcomes.ok(valueIn?.(answered.fields));
  return { type: answered.type, error: answered.error };
}
