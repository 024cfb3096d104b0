import { isNestedDeeper } from '../../core/reading/nesting-limit.js';

/**
 * The nesting limit. It is far more than any record needs, and far less than would overflow the stack of the code that
 * reads it.
 */
const MAX_DEPTH = 100;

/**
 * Parses the JSON of a record or certificate, which may come from someone else.
 *
 * @throws SyntaxError if it is not JSON, or is nested more than {@link MAX_DEPTH} levels deep
 */
export function parseRecord(text: string): unknown {
  if (isNestedDeeper(text, MAX_DEPTH))
    throw new SyntaxError(`its values are nested more than ${MAX_DEPTH} levels deep`);
  return JSON.parse(text);
}
