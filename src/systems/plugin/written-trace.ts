import { type Checker, type CheckResult, JUDGED_BY } from '../../core/contracts/checker.js';
import { STEPS_FILE_VARIABLE, UNREADABLE_STEP } from '../../core/history/written-steps.js';
import { wrapChecker } from './wrap-checker.js';

/**
 * The checker for steps that nodes wrote to a file. Checking stops at the first line that is not a valid step, because
 * that line might have explained the steps after it.
 *
 * @param title the specification's name
 */
export function writtenStepsChecker(checker: Checker, title: string): Checker {
  let isEmpty = true;
  let problem: string | undefined;
  return wrapChecker(checker, {
    observe(event) {
      isEmpty = false;
      const { name, node, problem: found } = event as { name?: string; node?: string; problem?: string };
      if (name === UNREADABLE_STEP) problem ??= `${node} wrote to ${STEPS_FILE_VARIABLE}, but ${found}`;
      if (problem === undefined) checker.observe(event);
    },
    async conclude(budgetMs): Promise<CheckResult> {
      const result = await checker.conclude(budgetMs);
      const judged = (line: string) => ({ ...result.facts, [JUDGED_BY]: line });
      if (problem !== undefined && result.verdict !== 'invalid') {
        const summary = `The check ends where ${problem}`;
        const facts = judged(
          `A line of the trace cannot be read. Only the steps before that line were checked against ${title}.`,
        );
        return { checker: result.checker, verdict: 'unknown', summary, anomalies: [], facts };
      }
      if (isEmpty) {
        return {
          ...result,
          facts: judged(
            `The specification ${title} was not executed: no node wrote a line to the file that ${STEPS_FILE_VARIABLE} names.`,
          ),
        };
      }
      return JUDGED_BY in result.facts
        ? result
        : { ...result, facts: judged(`The specification ${title} was executed.`) };
    },
  });
}
