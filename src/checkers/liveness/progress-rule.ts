import type { Checker, CheckResult } from '../../core/contracts/checker.js';

/** A checker of liveness. It can be asked for its result at any time, and more than once. */
export interface ProgressRule extends Checker {
  conclude(): CheckResult;
}
