import type { Caveat, Verdict } from '../../core/contracts/checker.js';
import { count, enumerated, grouped } from '../../core/kernel/count.js';

/** The label shown before a check: its verdict, or the caveat of a valid check. */
export type Mark = Verdict | Caveat;

interface Check {
  readonly checker: string;
  readonly verdict: Verdict;
  readonly caveat?: Caveat | undefined;
  readonly summary: string;
}

/** Results from older versions have no caveats, so these patterns infer them from the summaries. */
const TOLD_BY_SUMMARY: readonly (readonly [RegExp, Caveat])[] = [
  [/^(Not judged:|Outages were not judged|Faults changed so often|The servers' logs tell too little)/, 'not-judged'],
  [/ reported to be .* that order them\.$/, 'warning'],
];

export function markOf({ verdict, caveat, summary }: Omit<Check, 'checker'>): Mark {
  if (verdict !== 'valid') return verdict;
  return caveat ?? TOLD_BY_SUMMARY.find(([words]) => words.test(summary))?.[1] ?? verdict;
}

/** What a valid verdict does not cover: "Warning of reported-status: …", "Not judged, or only in part: catch-up." */
export function describeCaveats(checks: readonly Check[]): string[] {
  const having = (mark: Mark) => checks.filter((check) => markOf(check) === mark);
  const unjudged = having('not-judged').map(({ checker }) => checker);
  return [
    ...having('warning').map(({ checker, summary }) => `Warning of ${checker}: ${summary}`),
    ...(unjudged.length > 0 ? [`Not judged, or only in part: ${enumerated(unjudged)}.`] : []),
  ];
}

/** The runs of a campaign in which one checker had the same caveat. */
export interface SharedCaveat<Run> {
  readonly checker: string;
  readonly caveat: Caveat;
  /** "in 3 of 40 runs", out of the runs that had this checker. */
  readonly share: string;
  /** Whether every run that had this checker had the caveat. */
  readonly isInAll: boolean;
  readonly first: Run;
  /** The checker's summary in the first of these runs. */
  readonly summary: string;
}

/** Groups the runs' caveats by checker, warnings first. */
export function caveatsOf<Run extends { readonly checks: readonly Check[] }>(
  runs: readonly Run[],
): SharedCaveat<Run>[] {
  const all = runs.flatMap((run) => run.checks.map((check) => ({ run, check })));
  const checkers = [...new Set(all.map(({ check }) => check.checker))];
  return (['warning', 'not-judged'] as const).flatMap((caveat) =>
    checkers.flatMap((checker): SharedCaveat<Run>[] => {
      const own = all.filter(({ check }) => check.checker === checker);
      const marked = own.filter(({ check }) => markOf(check) === caveat);
      const [first] = marked;
      if (first === undefined) return [];
      const share = `in ${grouped(marked.length)} of ${count(own.length, 'run')}`;
      return [
        {
          checker,
          caveat,
          share,
          isInAll: marked.length === own.length,
          first: first.run,
          summary: first.check.summary,
        },
      ];
    }),
  );
}
