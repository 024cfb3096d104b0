import { z } from 'zod';
import { ASSERTION_TYPES, isBroken, keyOf } from '../../core/history/assertions.js';

/** What became of one of the programs' own assertions. The numbers count runs. */
const tallySchema = z.object({
  type: z.enum(ASSERTION_TYPES),
  message: z.string(),
  file: z.string().optional(),
  line: z.number().optional(),
  /** Whether a program has said that it has the assertion, reached or not. */
  isDeclared: z.boolean(),
  wasTrue: z.number(),
  wasFalse: z.number(),
  /** It was false, but only reported an injected error of the disk. */
  wasExcused: z.number(),
});

export const assertionTalliesSchema = z.array(tallySchema);
export type AssertionTally = z.infer<typeof tallySchema>;

/** A list with this many assertions takes only broken ones. A program may put values into its messages. */
export const MAX_ASSERTIONS = 5000;

export function wasBroken({ type, wasFalse }: AssertionTally): boolean {
  return wasFalse > 0 && isBroken({ type, outcome: 'false' });
}

/** The tallies of these runs together, sorted by their messages. Undefined if none has any. */
export function joinTallies(all: readonly (readonly AssertionTally[] | undefined)[]): AssertionTally[] | undefined {
  const sums = new Map<string, AssertionTally>();
  for (const each of all.flatMap((tallies) => tallies ?? [])) {
    const sum = sums.get(keyOf(each));
    if (sum === undefined && sums.size >= MAX_ASSERTIONS && !wasBroken(each)) continue;
    sums.set(
      keyOf(each),
      sum === undefined
        ? each
        : {
            ...each,
            ...sum,
            isDeclared: sum.isDeclared || each.isDeclared,
            wasTrue: sum.wasTrue + each.wasTrue,
            wasFalse: sum.wasFalse + each.wasFalse,
            wasExcused: sum.wasExcused + each.wasExcused,
          },
    );
  }
  const order = ({ message, type }: AssertionTally) => `${message}\0${type}`;
  return sums.size === 0 ? undefined : [...sums.values()].sort((left, right) => (order(left) < order(right) ? -1 : 1));
}
