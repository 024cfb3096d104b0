import { allMarked, type Checker, type CheckResult } from '../../../core/contracts/checker.js';
import { keyAccessesOf } from './steps.js';

/**
 * Wraps a checker so that it reports missing updates only if the final read of every key succeeded. Otherwise, for example
 * after an interrupted run, the missing updates might still have appeared, so the verdict is `unknown`.
 */
export function afterFinalReads(checker: Checker): Checker {
  const unread = new Set<string>();
  let isFinal = false;
  const judged = (result: CheckResult): CheckResult => {
    if (result.verdict !== 'invalid' || unread.size === 0) return result;
    const proven = result.anomalies.filter(({ isSafety }) => isSafety);
    const findings = allMarked(
      { ...result, anomalies: result.anomalies.filter(({ isSafety }) => !isSafety) },
      'incomplete-record',
    );
    if (proven[0]) return { ...result, ...findings, summary: `${proven[0].title}.`, anomalies: proven };
    const summary =
      'Updates are missing, but they may only be late. Assay cannot tell, because not every key was read at the end of the run.';
    return { ...result, verdict: 'unknown', summary, ...findings };
  };
  return {
    name: checker.name,
    reads: checker.reads,
    class: 'needs-end',
    observe(event) {
      if (event.kind === 'phase') isFinal ||= event.phase === 'final';
      if (event.kind === 'invoke' && !isFinal) for (const { key } of keyAccessesOf(event)) unread.add(key);
      if (event.kind === 'ok' && isFinal) {
        for (const { f, key } of keyAccessesOf(event)) if (f === 'read') unread.delete(key);
      }
      checker.observe(event);
    },
    conclude(budgetMs) {
      const result = checker.conclude(budgetMs);
      return result instanceof Promise ? result.then(judged) : judged(result);
    },
  };
}
