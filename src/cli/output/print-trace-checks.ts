import type { CheckResult } from '../../core/contracts/checker.js';
import type { SummaryParts } from '../../core/contracts/trace-specification.js';
import { count } from '../../core/kernel/count.js';
import type { Session } from '../session.js';
import { printChecks } from './print-checks.js';

/** How many kinds of event that a partial trace lacks are named at most. `--json` has all. */
const MOST_NEEDS = 4;

/** Prints the checks of a trace. For a partial trace, the verdict and the violations come first, and then its limits. */
export function printTraceChecks(
  checks: readonly CheckResult[],
  parts: SummaryParts | undefined,
  session: Session,
): void {
  printChecks(parts ? checks.map((check) => ({ ...check, summary: parts.lead })) : checks, session);
  if (parts === undefined) return;
  for (const remark of parts.remarks) session.print(`  ${remark}`);
  if (parts.checked.length > 0) session.print(`  Checked: ${parts.checked.join(', ')}.`);
  session.print(
    `  To check more rules, the trace needs: ${neededMost(parts.needs)}. --json lists what each rule needs.`,
  );
}

/** Lists what the most rules need from the trace: "starts (20 rules), all commits (8 rules)". */
function neededMost(needs: readonly string[]): string {
  const rules = new Map<string, number>();
  for (const need of needs) rules.set(need, (rules.get(need) ?? 0) + 1);
  const most = [...rules].sort(([, one], [, other]) => other - one).slice(0, MOST_NEEDS);
  return most.map(([need, times]) => `${need} (${count(times, 'rule')})`).join(', ');
}
