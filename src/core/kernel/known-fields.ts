import { didYouMean } from './did-you-mean.js';

/**
 * Checks the options that a user's code passes. Plugins are loaded without type checking.
 *
 * @throws Error naming a field that is set, but not among `known`
 */
export function requireKnownFields(what: string, given: object, known: readonly string[]): void {
  for (const [name, value] of Object.entries(given)) {
    if (value !== undefined && !known.includes(name))
      throw new Error(`${what} has the unknown field \`${name}\`. ${didYouMean(name, known)}`);
  }
}
