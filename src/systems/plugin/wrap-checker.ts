import { type Checker, requireClass } from '../../core/contracts/checker.js';

/** A checker that is `checker`, apart from `changes`. Spreading would lose the methods of a class. */
export function wrapChecker(checker: Checker, changes: Partial<Checker> & Pick<Checker, 'conclude'>): Checker {
  return {
    name: checker.name,
    reads: checker.reads,
    class: requireClass(checker),
    hasViolation: checker.hasViolation?.bind(checker),
    afterFault: (event) => checker.afterFault?.(event),
    observeHistory: checker.observeHistory?.bind(checker),
    observe: (event) => checker.observe(event),
    ...changes,
  };
}
