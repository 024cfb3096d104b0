import type { CheckResult } from '../../src/core/contracts/checker.js';

type Checks = readonly CheckResult[] | Promise<readonly CheckResult[]>;

/** Two inputs to the real checkers, which differ only in what one reason of `results/verdict/reasons.ts` needs. */
export interface ReasonCase {
  /** A finding is marked with the reason. */
  hit(): Checks;
  /** No finding is marked with it, and a check is invalid. */
  nearMiss(): Checks;
}
