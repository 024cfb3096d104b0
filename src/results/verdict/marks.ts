import { type Caveat, type CheckResult, NOT_TESTED, type Verdict } from '../../core/contracts/checker.js';
import { enumerated } from '../../core/kernel/count.js';

/** The label shown before a check: its verdict, or the caveat of a valid check. */
export type CheckLabel = Verdict | Caveat;

interface Check {
  readonly checker: string;
  readonly workload?: string | undefined;
  readonly verdict: Verdict;
  readonly caveat?: Caveat | undefined;
  readonly summary: string;
}

export function checkLabelOf({ verdict, caveat }: Pick<Check, 'verdict' | 'caveat'>): CheckLabel {
  return verdict === 'valid' ? (caveat ?? verdict) : verdict;
}

/** Whether a valid check had nothing to judge. A check has only one caveat, so one that warns has the fact `NOT_TESTED` instead. */
export function hasJudgedNothing(
  check: Pick<Check, 'caveat'> & Pick<CheckResult, 'facts'> & { readonly isPartial?: boolean | undefined },
): boolean {
  return check.caveat === 'warning' ? NOT_TESTED in check.facts : check.caveat === 'not-judged' && !check.isPartial;
}

/** A check's name among those of its run: "linearizability", or with several workloads "linearizability (append)". */
export function checkNameOf({ checker, workload }: Check, all: readonly Check[]): string {
  const hasOthers = workload && all.some((other) => other.workload && other.workload !== workload);
  return hasOthers ? `${checker} (${workload})` : checker;
}

/** The summary of a check that warns, without the figures that the evidence check puts before its warnings. */
export function warningOf(summary: string): string {
  return summary.replace(/^Evidence: .*?\. /, '');
}

/** What a valid verdict does not cover: "Warning from reported-status: …", "Not checked, or only in part: catch-up." */
export function describeCaveats(checks: readonly Check[]): string[] {
  const having = (mark: CheckLabel) => checks.filter((check) => checkLabelOf(check) === mark);
  const unjudged = having('not-judged').map((check) => checkNameOf(check, checks));
  return [
    ...having('warning').map(({ checker, summary }) => `Warning from ${checker}: ${warningOf(summary)}`),
    ...(unjudged.length > 0 ? [`Not checked, or only in part: ${enumerated(unjudged)}.`] : []),
  ];
}
