import type { Scalar } from '../linearizability-checker/index.js';

/** Prefix of a list or map that is kept as JSON text. It distinguishes that text from a string with the same content. */
export const JSON_VALUE_PREFIX = 'json:';

export function showValue(value: Scalar | undefined): string {
  if (value === null || value === undefined) return 'nothing';
  return typeof value === 'string' && value.startsWith(JSON_VALUE_PREFIX)
    ? value.slice(JSON_VALUE_PREFIX.length)
    : JSON.stringify(value);
}

/** Formats a list. A long one shows only its end, where the latest appends are: "[…, 7, 8, 9, 10] (10 values)". */
export function showList(values: readonly Scalar[]): string {
  if (values.length <= 6) return `[${values.map(showValue).join(', ')}]`;
  return `[…, ${values.slice(-4).map(showValue).join(', ')}] (${values.length} values)`;
}

/** What a client read: "k1 = 2", or "2 from the counter" if the object has no key and is named by its type. */
export function showRead(object: string, value: string | number): string {
  return object.startsWith('the ') ? `${value} from ${object}` : `${object} = ${value}`;
}
