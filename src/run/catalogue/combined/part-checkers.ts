import type { ReadOrUpdate } from '../../../checkers/liveness/availability.js';
import { type Checker, type CheckResult, NOT_TESTED, requireClass } from '../../../core/contracts/checker.js';
import type { WorkloadRun } from '../../../core/contracts/workload.js';
import { isOperation, type Operation, type ProcessId, type RunEvent } from '../../../core/history/events.js';
import { AssayError } from '../../../core/kernel/errors.js';
import { isPromise } from '../../../core/kernel/thrown.js';
import { hasJudgedNothing } from '../../../results/verdict/marks.js';
import type { KeySpace } from './key-space.js';
import { MOST_UNANSWERED, StarvationWatch } from './starvation.js';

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
  let unanswered = 0;
  const starvation = new StarvationWatch();
  const onlyOwn = (observe: (event: RunEvent) => void, counts: boolean) => {
    // A wrong answer may name any key, so a completion belongs to the owner of its invocation.
    const invoked = new Map<ProcessId, boolean>();
    return (event: RunEvent) => {
      if (!isOperation(event)) {
        if (counts) starvation.observe(event, false);
        return observe(event);
      }
      if (event.kind === 'invoke') invoked.set(event.process, owns(event));
      const isOwn = invoked.get(event.process) ?? owns(event);
      if (event.kind !== 'invoke') invoked.delete(event.process);
      if (counts) starvation.observe(event, isOwn);
      if (!isOwn) return;
      if (counts && event.kind !== 'invoke') unanswered = event.kind === 'info' ? unanswered + 1 : 0;
      observe(keys.inner(event));
    };
  };
  const labelled = (result: CheckResult, index: number): CheckResult => {
    const check = { ...withoutVeto(result), workload: name };
    if (index > 0) return check;
    const { starved } = starvation;
    if (starved && check.verdict === 'valid') return starvedCheck(name, starved, check);
    return { ...check, ...(unanswered >= MOST_UNANSWERED && stuckWarning(name, unanswered, result)) };
  };
  return requireCheckers(name, run.checkers()).map((checker, index) => ({
    name: checker.name,
    workload: name,
    reads: checker.reads,
    class: requireClass(checker),
    interimCheck: checker.interimCheck,
    hasViolation: checker.hasViolation?.bind(checker),
    observe: onlyOwn(checker.observe.bind(checker), index === 0),
    observeHistory: checker.observeHistory && onlyOwn(checker.observeHistory.bind(checker), index === 0),
    afterFault: (event) => checker.afterFault?.(event),
    conclude(budgetMs) {
      const result = checker.conclude(budgetMs);
      return isPromise(result) ? result.then((each) => labelled(each, index)) : labelled(result, index);
    },
  }));
}

/** A workload with too few operations is not checked. The run still counts for the others. */
function withoutVeto(result: CheckResult): CheckResult {
  const { reason, ...rest } = result;
  const isThin = result.verdict === 'unknown' && reason === 'thin-evidence';
  return isThin ? { ...rest, verdict: 'valid', caveat: 'not-judged' } : result;
}

function starvedCheck(name: string, service: ReadOrUpdate, { caveat: _, ...check }: CheckResult): CheckResult {
  const stuck = `No fault was active, and other workloads were served, but the last ${service}s of ${name} had no answer.`;
  return { ...check, verdict: 'unknown', summary: `${stuck} To judge that, pass --workload ${name}. ${check.summary}` };
}

/** Faults may explain these operations, so they leave the verdict. */
function stuckWarning(name: string, unanswered: number, result: CheckResult): Partial<CheckResult> {
  const check = withoutVeto(result);
  if (check.verdict !== 'valid') return {};
  const stuck = `The last ${unanswered} operations of ${name} had no answer. To judge that, pass --workload ${name}.`;
  // A workload that was not checked must not come to count as checked.
  const untested = hasJudgedNothing(check) && { [NOT_TESTED]: `too few operations of ${name} had an answer` };
  return { caveat: 'warning', summary: `${stuck} ${result.summary}`, facts: { ...result.facts, ...untested } };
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
