import type { Value } from 'assay/plugin';

/**
 * Reads a value that a client has stored as JSON. Anything else is returned as text, for the checker to see. An exception
 * would hide the damage, because the read would be retried on another node.
 */
export function storedValue(text: string): Value {
  try {
    return JSON.parse(text) as Value;
  } catch {
    return text;
  }
}
