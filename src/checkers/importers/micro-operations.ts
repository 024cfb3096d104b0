import type { Value } from '../../core/history/events.js';

/** The names of micro-operations in other tools, with their names here. */
const MICRO_OPERATIONS: ReadonlyMap<Value, string> = new Map([
  ['append', 'append'],
  [':append', 'append'],
  ['r', 'r'],
  [':r', 'r'],
  ['read', 'r'],
  [':read', 'r'],
  ['w', 'w'],
  [':w', 'w'],
  ['write', 'w'],
  [':write', 'w'],
]);

/** Whether the value is a list of micro-operations, as Elle writes them: `[[:append 5 1] [:r 5 nil]]`. */
export function isTransaction(value: Value): value is readonly (readonly Value[])[] {
  return (
    Array.isArray(value) &&
    value.length > 0 &&
    value.every((step: Value) => Array.isArray(step) && step.length >= 2 && MICRO_OPERATIONS.has(step[0] as Value))
  );
}

/**
 * Gives micro-operations the names that they have here. Other values stay as they are.
 *
 * @param within the independent key of the whole transaction, if any. Each has keys of its own: `3/x` is not `4/x`.
 */
export function plainMicroOperations(value: Value, within?: string): Value {
  if (!isTransaction(value)) return value;
  return value.map(([f, key = null, ...rest]) => [
    MICRO_OPERATIONS.get(f as Value) as string,
    within === undefined || key === null ? key : `${within}/${typeof key === 'string' ? key : JSON.stringify(key)}`,
    ...rest,
  ]);
}
