import { isObject } from '../../kernel/is-object.js';

/** Typed languages write null or an empty text for what they do not know. */
export function withoutBlanks(value: unknown): unknown {
  if (!isObject(value)) return value;
  const fields = Object.entries(value);
  const known = fields.filter(([, each]) => each !== null && each !== '');
  return known.length < fields.length ? Object.fromEntries(known) : value;
}
