import type { Value } from '../../core/history/events.js';

/** What a key holds at first, given the value of every key or a map with the value of each. */
export function initialOf(initial: Value, key: string): Value {
  if (typeof initial !== 'object' || initial === null || Array.isArray(initial)) return initial;
  // "x" also stands for :x, because JSON has no keywords, and for 3/:x, which is :x within the independent key 3.
  const inner = key.replace(/^[^/]*\//, '');
  const name = [key, key.replace(/^:/, ''), inner, inner.replace(/^:/, '')].find((each) =>
    Object.hasOwn(initial, each),
  );
  return name === undefined ? null : ((initial as { readonly [key: string]: Value })[name] as Value);
}
