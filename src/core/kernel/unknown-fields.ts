import { didYouMean } from './did-you-mean.js';

/**
 * A sentence for each field that is set, but not among `known`. Plugins are loaded without type checking, so nothing
 * else notices such a field.
 */
export function unknownFields(what: string, given: object, known: readonly string[]): string[] {
  return Object.keys(given)
    .filter((name) => !known.includes(name) && Reflect.get(given, name) !== undefined)
    .map((name) => `Assay ignores the field \`${name}\` of ${what}. ${didYouMean(name, known)}`);
}
