import type { Value } from '../../history/events.js';

/** What a key holds at first, given the value of every key or a map with the value of each. */
export function initialOf(initial: Value, key: string): Value {
  if (typeof initial !== 'object' || initial === null || Array.isArray(initial)) return initial;
  // JSON has no keywords, so "x" stands for :x too.
  const name = [key, key.replace(/^:/, '')].find((each) => Object.hasOwn(initial, each));
  return name === undefined ? null : ((initial as { readonly [key: string]: Value })[name] as Value);
}
