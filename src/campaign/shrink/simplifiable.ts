import type { Micros } from '../../core/kernel/units.js';
import type { InvokedOperation } from '../../run/context/environment.js';

/** An operation of a failing run for which its workload offers simpler ones. */
export interface SimplifiableOperation {
  /** Its position among the operations that the workload draws. */
  readonly number: number;
  /** How many simpler ones there are. */
  readonly choices: number;
}

/** Only so many operations before a violation are simplified. If more are left, fewer operations are worth more. */
export const MAX_SIMPLIFIED_OPERATIONS = 16;

/** A shrinker offers its biggest steps first, and may offer thousands. */
const MOST_CHOICES = 100;

/**
 * The operations of a violation and then the last ones before it, each with the number of its simpler ones.
 *
 * @param ownUs when the violation's operations were invoked
 */
export function simplifiableOperations(
  draws: readonly InvokedOperation[],
  untilUs: Micros,
  ownUs: readonly Micros[],
): SimplifiableOperation[] {
  const isOwn = ({ timeUs }: InvokedOperation) => Number(ownUs.includes(timeUs));
  const before = draws.filter(({ timeUs }) => timeUs <= untilUs);
  const last = before
    .toSorted((left, right) => isOwn(left) - isOwn(right))
    .slice(-MAX_SIMPLIFIED_OPERATIONS)
    .sort((left, right) => left.timeUs - right.timeUs);
  return last.map((draw) => ({ number: draw.number, choices: choicesOf(draw) }));
}

function choicesOf({ simpler }: InvokedOperation): number {
  let choices = 0;
  try {
    for (const _ of simpler()) if (++choices === MOST_CHOICES) break;
  } catch {
    // A shrinker that throws has no more to offer. The violation stands, and must not be lost over that.
  }
  return choices;
}
