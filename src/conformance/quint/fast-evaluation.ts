import type { QuintApp, QuintEx } from '@informalsystems/quint/dist/src/ir/quintIr.js';
import type { EvalFunction } from '@informalsystems/quint/dist/src/runtime/impl/builder.js';
import type { QuintApi } from './library.js';
import type { Value } from './values.js';

/**
 * Sets smaller than this are still copied, as Quint does. That preserves the order in which Quint folds their elements.
 */
const LARGE = 32;

/**
 * Returns a faster evaluation of `set.union(few)`, `set.exclude(few)` and `map.keys().contains(key)`, or undefined for
 * any other expression. Quint copies the whole set for each of these. Specifications apply them to the set of all
 * messages in every step, which would take quadratic time. The shortcuts give the same values without copying.
 */
export function fastEvaluation(
  { opcode, args }: QuintApp,
  { rv }: QuintApi,
  build: (ex: QuintEx) => EvalFunction,
): EvalFunction | undefined {
  const binary = (
    operands: readonly (QuintEx | undefined)[],
    apply: (left: Value, right: Value) => Value,
  ): EvalFunction => {
    const [left, right] = (operands as QuintEx[]).map(build) as [EvalFunction, EvalFunction];
    return (context) => left(context).chain((one) => right(context).map((other) => apply(one, other)));
  };
  const setOf = (set: ReturnType<Value['toSet']>) =>
    set.size < LARGE ? rv.mkSet(set) : Object.assign(rv.mkSet([]), { set });
  switch (opcode) {
    case 'union':
      return binary(args, (left, right) => {
        const [one, other] = [left.toSet(), right.toSet()];
        return setOf(other.size > Math.max(LARGE, one.size) ? other.union(one) : one.union(other));
      });
    case 'exclude':
      return binary(args, (left, right) => setOf(left.toSet().subtract(right.toSet())));
    case 'in':
    case 'contains': {
      const [keys, key] = opcode === 'in' ? args.toReversed() : args;
      if (keys?.kind !== 'app' || keys.opcode !== 'keys') return undefined;
      return binary([keys.args[0], key], (map, value) => rv.mkBool(map.toMap().has(value.normalForm())));
    }
    default:
      return undefined;
  }
}
