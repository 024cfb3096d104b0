import type { CheckOptions, CheckResult } from './check-result.js';
import type { Model, Operation } from './model.js';
import { FIRST_ROUND_BUDGET } from './partition-decider.js';
import { ResumableCheck } from './resumable-check.js';

export { FIRST_ROUND_BUDGET };

/**
 * Checks whether a history is linearizable: whether there is one order of its operations that respects their times and
 * in which the model returns every recorded result (Herlihy & Wing 1990).
 *
 * Partitions take turns, with budgets that grow from round to round, so that a hard key does not hide an easy violation
 * in another.
 *
 * @example
 * const result = check(casRegister(), [
 *   { input: { f: 'write', value: 1 }, call: 0, return: 10 },
 *   { input: { f: 'read' }, output: null, call: 20, return: 30 },
 * ]);
 * result.verdict; // 'illegal': the write had returned before the read was called
 */
export function check<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  options: CheckOptions = {},
): CheckResult {
  const checking = new ResumableCheck(model, operations, options);
  for (let budget = FIRST_ROUND_BUDGET; checking.open.length > 0 && !checking.overdue; budget *= 4)
    checking.round(budget);
  return checking.result();
}
