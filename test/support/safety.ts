import type { Checker } from '../../src/core/contracts/checker.js';

/** A protocol's `-safety` check, with the `-steps` check that feeds it. */
export function safetyOf([safety, steps]: readonly Checker[]): Checker {
  return { ...(safety as Checker), observe: (event) => steps?.observe(event) };
}
