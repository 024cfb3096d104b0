import type { CheckResult } from '../../contracts/checker.js';
import { count } from '../../kernel/count.js';
import { factsNamed } from '../../run/check-server-logs.js';
import type { Session } from '../session.js';
import { printChecks } from './print-checks.js';

/** Most needs that are named. `--json` has all. */
const MOST_NEEDS = 4;

/** Prints the checks of a trace. For a partial trace, the verdict and the violations come first, and then its limits. */
export function printTraceChecks(checks: readonly CheckResult[], session: Session): void {
  for (const check of checks) {
    const reasons = factsNamed('not checked: ', check.facts).map(([, reason]) => reason);
    if (reasons.length === 0) {
      printChecks([check], session);
      continue;
    }
    const [summary = '', ...remarks] = check.summary.split(/(?<=\.) (?=[A-Z])/);
    printChecks([{ ...check, summary }], session);
    const checked = factsNamed('checked ', check.facts).map(([rule]) => rule);
    for (const remark of remarks) session.print(`  ${remark}`);
    if (checked.length > 0) session.print(`  Checked: ${checked.join(', ')}.`);
    session.print(`  Needed most: ${neededMost(reasons)}. --json says what each rule needs.`);
  }
}

/** "starts (20 rules), all commits (8 rules)", from reasons such as "needs starts; all commits". */
function neededMost(reasons: readonly string[]): string {
  const rules = new Map<string, number>();
  for (const need of reasons.flatMap((reason) => reason.replace(/^needs /, '').split('; '))) {
    rules.set(need, (rules.get(need) ?? 0) + 1);
  }
  const most = [...rules].sort(([, one], [, other]) => other - one).slice(0, MOST_NEEDS);
  return most.map(([need, times]) => `${need} (${count(times, 'rule')})`).join(', ');
}
