import { tryOrUndefined } from './thrown.js';

/** What JSON keeps of a value. Undefined if it cannot be written as JSON, as an open connection cannot. */
export function asJson(value: unknown): unknown {
  return tryOrUndefined(() => (value === undefined ? undefined : JSON.parse(JSON.stringify(value))));
}
