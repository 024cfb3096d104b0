import type { RunFolder } from '../../../src/results/store/results.js';
import type { Bug } from './bug.js';
import { violationsIn } from './violations.js';

/** Returns a function that takes one run after the other, and says whether those have shown all these bugs. */
export function allShown(bugs: readonly Bug[]): (run: RunFolder) => Promise<boolean> {
  let left = bugs;
  return async (run) => {
    const violations = await violationsIn(run);
    left = left.filter((bug) => !violations.some(bug.isShownBy));
    return left.length === 0;
  };
}
