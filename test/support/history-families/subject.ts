import type { Operation } from '../../../src/checkers/linearizability-checker/index.js';
import type { Random } from '../../../src/core/kernel/random.js';
import type { Fault, Shape } from './shape.js';

/** A kind of object: it generates legal histories, and can put a fault into one of their operations. */
export interface Subject<Input, Output> {
  readonly name: string;
  /** A legal history, in the order of calls. */
  simulate(shape: Shape, random: Random): Iterable<Operation<Input, Output>>;
  /**
   * The operation at `index` with this fault, or `undefined` if this operation cannot have it. The operation must have
   * returned.
   *
   * @param window operations in the order of their calls. It begins so early that all operations called before it had
   * returned when the one at `index` was called.
   */
  spoilt(
    window: readonly Operation<Input, Output>[],
    index: number,
    fault: Fault,
    random: Random,
  ): Operation<Input, Output> | undefined;
}

/** An operation that wrote a value to an object which holds one value at a time. */
export interface Production<Value> {
  readonly value: Value;
  readonly operation: Operation<unknown, unknown>;
}

/**
 * The value that died last before a read of the object began. A value is dead if an update to another value began after
 * all operations that wrote it had returned, and ended before the read began. A value that a crashed update may still
 * write never dies.
 */
export function deadValue<Value>(
  productions: readonly Production<Value>[],
  read: Operation<unknown, unknown>,
): Value | undefined {
  const end = read.return ?? Number.POSITIVE_INFINITY;
  const alive = new Map<Value, number>();
  let updated = Number.NEGATIVE_INFINITY;
  for (const { value, operation } of productions) {
    if (operation.call > end) continue;
    const until = operation.return ?? Number.POSITIVE_INFINITY;
    alive.set(value, Math.max(until, alive.get(value) ?? 0));
    if (until < read.call) updated = Math.max(updated, operation.call);
  }
  let latest: Value | undefined;
  let died = Number.NEGATIVE_INFINITY;
  for (const [value, until] of alive) {
    if (until < updated && until > died) {
      latest = value;
      died = until;
    }
  }
  return latest;
}

/** A value that no operation writes or enqueues, and that no counter reaches. */
export const UNWRITTEN = -1;

/** Whether the first operation had returned before the second was called. */
export function precedes(first: Operation<unknown, unknown>, second: Operation<unknown, unknown>): boolean {
  return first.return !== undefined && first.return < second.call;
}
