import type { Value } from '../../../core/history/events.js';

/** The initial value of a key. `initial` is either one value for all keys, or a map from keys to values. */
export function initialOf(initial: Value, key: string): Value {
  if (typeof initial !== 'object' || initial === null || Array.isArray(initial)) return initial;
  // Try several spellings of the key. The map's entry "x" also matches the key :x, because JSON has no keywords. It
  // also matches 3/:x, which is :x within the independent key 3.
  const inner = key.replace(/^[^/]*\//, '');
  const name = [key, key.replace(/^:/, ''), inner, inner.replace(/^:/, '')].find((each) =>
    Object.hasOwn(initial, each),
  );
  return name === undefined ? null : ((initial as { readonly [key: string]: Value })[name] as Value);
}
