import { sumByName } from '../../core/kernel/sum-by-name.js';
import type { SignTallies, SignTally } from '../../results/store/unusual.js';
import { sameFailure } from '../../results/verdict/failure.js';
import { isLogLineSign } from './signs.js';

/** With the functions of one program and its options, these bound the size of a campaign's tallies. */
export const TALLY_LIMITS = { kindsOfLine: 4000, failures: 16 } as const;

export function emptyTally(): SignTally {
  return { runs: 0, episodes: 0, faults: {}, had: {}, most: {} };
}

/** Adds the signs of a run or a shard to `sum`, which it changes. Without one, it begins a new sum. */
export function addSigns(sum: SignTallies | undefined, part: Partial<SignTallies>): SignTallies {
  const all = sum ?? { valid: emptyTally(), beginnings: emptyTally(), failing: [] };
  if (part.valid) addTally(all.valid, part.valid);
  if (part.beginnings) addTally(all.beginnings, part.beginnings);
  for (const { failure, tally } of part.failing ?? []) {
    const known = all.failing.find((each) => sameFailure(each.failure, failure));
    if (known) addTally(known.tally, tally);
    else if (all.failing.length < TALLY_LIMITS.failures)
      all.failing.push({ failure, tally: addTally(emptyTally(), tally) });
  }
  return all;
}

/** Changes `sum`, and returns it. */
export function addTally(sum: SignTally, part: SignTally): SignTally {
  sum.runs += part.runs;
  sum.episodes += part.episodes;
  sum.faults = sumByName([sum.faults, part.faults]);
  if (part.lacksLines) sum.lacksLines = true;
  let kindsOfLine: number | undefined;
  for (const [sign, runs] of Object.entries(part.had)) {
    if (!(sign in sum.had) && isLogLineSign(sign)) {
      kindsOfLine ??= Object.keys(sum.had).filter(isLogLineSign).length;
      if (++kindsOfLine > TALLY_LIMITS.kindsOfLine) {
        sum.lacksLines = true;
        continue;
      }
    }
    sum.had[sign] = (sum.had[sign] ?? 0) + runs;
    const times = part.most[sign];
    if (times !== undefined) sum.most[sign] = Math.max(sum.most[sign] ?? 0, times);
  }
  return sum;
}
