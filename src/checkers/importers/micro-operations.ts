import type { Value } from '../../core/history/events.js';

/** Maps other tools' names of micro-operations to Assay's. */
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
 * Renames micro-operations to Assay's names. Other values are returned unchanged.
 *
 * @param within the independent key of the whole transaction, if any. It is prefixed to the transaction's keys, because
 *   each independent key has its own key space: `3/x` is not `4/x`.
 */
export function plainMicroOperations(value: Value, within?: string): Value {
  if (!isTransaction(value)) return value;
  return value.map(([f, key = null, ...rest]) => [
    MICRO_OPERATIONS.get(f as Value) as string,
    within === undefined || key === null ? key : `${within}/${typeof key === 'string' ? key : JSON.stringify(key)}`,
    ...rest,
  ]);
}
