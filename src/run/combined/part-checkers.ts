import { type Checker, type CheckResult, classOf } from '../../core/contracts/checker.js';
import type { WorkloadRun } from '../../core/contracts/workload.js';
import { isOperation, type Operation, type RunEvent } from '../../core/history/events.js';
import { AssayError } from '../../core/kernel/errors.js';
import { isPromise } from '../../core/kernel/thrown.js';
import type { KeySpace } from './key-space.js';

/**
 * The checkers of one workload among several. Each sees the history as if that workload ran alone. It keeps its name, so
 * that a failure is the same with and without the other workloads.
 *
 * @throws AssayError `plugin` if the workload has no checker
 */
export function checkersOfPart(
  { name, run, keys }: { readonly name: string; readonly run: WorkloadRun; readonly keys: KeySpace },
  owns: (operation: Operation) => boolean,
): Checker[] {
  const onlyOwn = (observe: (event: RunEvent) => void) => (event: RunEvent) => {
    if (!isOperation(event)) observe(event);
    else if (owns(event)) observe(keys.inner(event));
  };
  const labelled = (result: CheckResult): CheckResult => ({ ...result, workload: name });
  return requireCheckers(name, run.checkers()).map((checker) => ({
    name: checker.name,
    workload: name,
    reads: checker.reads,
    class: classOf(checker),
    interimCheck: checker.interimCheck,
    hasViolation: checker.hasViolation?.bind(checker),
    observe: onlyOwn(checker.observe.bind(checker)),
    observeHistory: checker.observeHistory && onlyOwn(checker.observeHistory.bind(checker)),
    afterFault: (event) => checker.afterFault?.(event),
    conclude(budgetMs) {
      const result = checker.conclude(budgetMs);
      return isPromise(result) ? result.then(labelled) : labelled(result);
    },
  }));
}

/** @throws AssayError `plugin` if there are none */
export function requireCheckers(workload: string, checkers: Checker[]): Checker[] {
  if (checkers.length > 0) return checkers;
  throw new AssayError(
    'plugin',
    `workload ${workload} has no checker, so nothing would check what its clients see`,
    "Return at least one checker from checkers(), such as linearizability({ model: 'cas-register' }).",
  );
}
