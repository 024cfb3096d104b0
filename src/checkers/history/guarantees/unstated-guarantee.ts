import type { Checker, CheckResult } from '../../../core/contracts/checker.js';
import type { RunEvent } from '../../../core/history/events.js';
import { isFinalRead } from '../../models/event-pairs.js';
import { FINAL_READ } from '../../models/history-words.js';
import type { LinearizabilityDetails } from '../linearizability/details.js';

/** The guarantees that systems usually give for the same operations. */
export interface LikelyGuarantees<Name extends string> {
  /** Strongest first: each one implies all that follow. */
  readonly guarantees: readonly [strongest: Name, ...weaker: Name[]];
  /** The most likely guarantee, given the names of the operations in the history. */
  assumed(functions: ReadonlySet<string>): Name;
}

/** One of the possible guarantees, with its checker. */
export interface CandidateGuarantee<Name extends string> {
  readonly name: Name;
  readonly checker: GuaranteeChecker;
}

interface GuaranteeChecker extends Checker {
  /** False if the history has an operation that does not fit the guarantee. */
  readonly applies?: boolean;
  details?(): LinearizabilityDetails | undefined;
}

/**
 * Checks a history whose guarantee is not known. It is `invalid` only if it violates the weakest possible guarantee, and
 * `valid` if it satisfies the most likely one. Otherwise the verdict is `unknown`, and the summary says which guarantees
 * the user can choose.
 */
export class UnstatedGuaranteeChecker<Name extends string> implements Checker {
  readonly name = 'promise';
  readonly reads = 'history';
  readonly class = 'needs-end';
  /** After `conclude`: the guarantee on which the verdict is based. */
  judgedAs: Name;
  private decisive: GuaranteeChecker | undefined;
  private readonly functions = new Set<string>();

  /** @param candidates one for each guarantee, in the same order */
  constructor(
    private readonly unstated: LikelyGuarantees<Name>,
    private readonly candidates: readonly CandidateGuarantee<Name>[],
  ) {
    this.judgedAs = unstated.guarantees[0];
  }

  observe(event: RunEvent): void {
    if (event.kind === 'invoke') this.functions.add(isFinalRead(event.f) ? FINAL_READ : event.f);
    for (const { checker } of this.candidates) checker.observe(event);
  }

  async conclude(budgetMs: number): Promise<CheckResult> {
    const results = new Map<Name, CheckResult>();
    // Check the weakest guarantee first, because the weaker checks are fast.
    const candidates = this.candidates.filter(({ checker }) => checker.applies !== false);
    for (const { name, checker } of [...candidates].reverse()) {
      const result = await checker.conclude(budgetMs);
      results.set(name, result);
      if (results.size === 1 && result.verdict === 'invalid') {
        return this.concluded(name, result, 'This violates even the weakest guarantee for such operations.');
      }
    }
    const names = this.unstated.guarantees;
    const assumedName = this.unstated.assumed(this.functions);
    const verdictOf = (name: Name) => results.get(name)?.verdict;
    const kept = names.find((name) => verdictOf(name) === 'valid');
    const broken = names.filter((name) => verdictOf(name) === 'invalid');
    const strongest = names[0];
    if (kept === strongest) return this.concluded(kept, results.get(kept) as CheckResult);
    const assumed = results.get(assumedName) ?? (results.get(strongest) as CheckResult);
    if (broken.length === 0) return this.concluded(assumedName, assumed);
    const wrong = broken.at(-1) as Name;
    const why = (results.get(wrong) as CheckResult).summary;
    if (kept === undefined) {
      const weakest = candidates.at(-1)?.name as Name;
      const result = results.get(weakest) as CheckResult;
      const note = `The history does not say which guarantee applies. It violates ${wrong}: ${why} Assay could not decide whether the history satisfies ${weakest}: ${result.summary} Choose with --model ${wrong} or --model ${weakest}.`;
      return this.concluded(weakest, { ...result, verdict: 'unknown', summary: note });
    }
    if (assumed.verdict === 'valid') {
      const note = `The history does not say which guarantee applies, so it was checked as ${assumedName}. It violates the stronger ${wrong}. To see why, pass --model ${wrong}.`;
      return this.concluded(assumedName, assumed, note);
    }
    const note = `The history does not say which guarantee applies. It satisfies ${kept} but violates ${wrong}: ${why} Choose with --model ${kept} or --model ${wrong}.`;
    return this.concluded(kept, { ...(results.get(kept) as CheckResult), verdict: 'unknown', summary: note });
  }

  /** Details of {@link judgedAs}. */
  details(): LinearizabilityDetails | undefined {
    return this.decisive?.details?.();
  }

  private concluded(name: Name, result: CheckResult, note?: string): CheckResult {
    this.judgedAs = name;
    this.decisive = this.candidates.find((candidate) => candidate.name === name)?.checker;
    return note === undefined ? result : { ...result, summary: `${result.summary} ${note}` };
  }
}
