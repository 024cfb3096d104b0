// Format 1 may have in a check's summary what now has fields of its own.
import type { Caveat, Verdict } from '../../../core/contracts/checker.js';

interface StoredCheck {
  readonly verdict: Verdict;
  readonly summary: string;
  readonly caveat?: Caveat | undefined;
  readonly lacks?: string | undefined;
}

const CAVEATS: readonly (readonly [RegExp, Caveat])[] = [
  [/^(Not judged:|Outages were not judged|Faults changed so often|The servers' logs tell too little)/, 'not-judged'],
  [/ reported to be .* that order them\.$/, 'warning'],
];

export function withCaveat<Check extends StoredCheck>(check: Check): Check {
  if (check.verdict !== 'valid' || check.caveat) return check;
  const caveat = CAVEATS.find(([words]) => words.test(check.summary))?.[1];
  return caveat ? { ...check, caveat } : check;
}

export function withLacks<Check extends StoredCheck>(check: Check): Check {
  const told = /^(?:Not|Outages were not) (?:checked|judged): (.+)/s.exec(check.summary)?.[1];
  if (told === undefined || check.lacks !== undefined) return check;
  return { ...check, lacks: told.startsWith('that requires') ? 'no fault lasted long enough' : told };
}
