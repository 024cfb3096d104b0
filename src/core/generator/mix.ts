import { invariant } from '../kernel/errors.js';
import type { Random } from '../kernel/random.js';

/** Chooses one alternative at random by weight, and returns the result of its `make`. Weight 0 is never chosen. */
export function mix<T>(random: Random, alternatives: ReadonlyArray<readonly [weight: number, make: () => T]>): T {
  const total = alternatives.reduce((sum, [weight]) => sum + weight, 0);
  invariant(total > 0, () => 'mix() needs at least one alternative with a positive weight');
  let point = random.float() * total;
  for (const [weight, make] of alternatives) {
    point -= weight;
    if (point < 0) return make();
  }
  const last = alternatives[alternatives.length - 1];
  invariant(last, () => 'a mix needs an alternative');
  return last[1]();
}
