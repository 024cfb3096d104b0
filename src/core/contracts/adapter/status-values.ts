import { isObject } from '../../kernel/is-object.js';

const NUMBERS: readonly string[] = ['term', 'commitIndex', 'lastIndex'];
const ROLE = /^(leader|candidate|follower)$/i;

/**
 * A status with the values that the checks compare. Servers write "Leader", and many put their 64-bit numbers into
 * strings, of which "100" is less than "95". What is no number, such as `Number(undefined)`, is left out as unknown.
 */
export function withComparableValues(status: unknown): unknown {
  if (!isObject(status)) return status;
  const fields = Object.entries(status).flatMap(([name, value]) => {
    if (name === 'role' && typeof value === 'string' && ROLE.test(value)) return [[name, value.toLowerCase()]];
    if (!NUMBERS.includes(name)) return [[name, value]];
    return Number.isFinite(Number(value)) ? [[name, Number(value)]] : [];
  });
  return Object.fromEntries(fields);
}
