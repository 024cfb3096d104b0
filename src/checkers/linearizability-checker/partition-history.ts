import { DEADLINE_CHECK_MASK, type DeadlineCheck, noDeadline } from './budget/deadline.js';
import { indexArray, sortedBy } from './budget/interruptible-sort.js';
import { type Model, NEVER, type Operation, type RankedHistory } from './model.js';

/** One partition: the operations of one key, with ranks instead of times. */
export interface PartitionHistory<Input = unknown, Output = unknown> extends RankedHistory<Input, Output> {
  /** The index of each operation in the caller's array. */
  readonly sources: Int32Array;
}

/**
 * Replaces the times of the chosen operations by ranks. Leaves out operations that change nothing and have an unknown
 * result.
 *
 * @param pulse called regularly; may throw to end the work
 * @throws RangeError if an operation returns before its call
 */
export function partitionHistory<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  chosen: Int32Array,
  pulse: DeadlineCheck = noDeadline,
): PartitionHistory<Input, Output> {
  return ranked(timedHistory(model, operations, chosen, pulse), pulse);
}

/** Whether the operation returned. An infinite `return` counts as no return. */
export function hasReturned({ return: returned }: Operation<unknown, unknown>): boolean {
  return returned !== undefined && returned !== Number.POSITIVE_INFINITY;
}

/** Whether the operation is read-only and has no result, so that it cannot affect the verdict. */
export function isUnansweredRead<State, Input, Output>(
  model: Model<State, Input, Output>,
  operation: Operation<Input, Output>,
): boolean {
  if (operation.output !== undefined && hasReturned(operation)) return false;
  return model.readOnly?.(operation.input, undefined) ?? false;
}

/** A partition with its times as recorded. An operation that never returned has an infinite return. */
interface TimedHistory<Input, Output> extends Omit<PartitionHistory<Input, Output>, 'callRank' | 'returnRank'> {
  readonly calls: Float64Array;
  readonly returns: Float64Array;
}

/** The first half of {@link partitionHistory}: chooses the operations. */
function timedHistory<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  chosen: Int32Array,
  pulse: DeadlineCheck,
): TimedHistory<Input, Output> {
  let size = 0;
  const sources = new Int32Array(chosen.length);
  const calls = new Float64Array(chosen.length);
  const returns = new Float64Array(chosen.length);
  const inputs = new Array<Input>(chosen.length);
  const outputs = new Array<Output | undefined>(chosen.length);
  for (let index = 0; index < chosen.length; index++) {
    if ((index & DEADLINE_CHECK_MASK) === 0) pulse();
    const source = chosen[index] as number;
    const operation = operations[source] as Operation<Input, Output>;
    if (isUnansweredRead(model, operation)) continue;
    const { input, output, call } = operation;
    const returned = hasReturned(operation) ? operation.return : undefined;
    if (Number.isNaN(call)) throw new RangeError(`operation ${source} has no call time`);
    if (returned === undefined) {
      outputs[size] = undefined;
      returns[size] = Number.POSITIVE_INFINITY;
    } else {
      // A negated `>=` also rejects NaN, which `<` would let through.
      if (!(returned >= call))
        throw new RangeError(`operation ${source} returns at ${returned}, before its call at ${call}`);
      outputs[size] = output;
      returns[size] = returned;
    }
    inputs[size] = input;
    calls[size] = call;
    sources[size++] = source;
  }
  inputs.length = size;
  outputs.length = size;
  return {
    size,
    sources: sources.subarray(0, size),
    inputs,
    outputs,
    calls: calls.subarray(0, size),
    returns: returns.subarray(0, size),
  };
}

/** The second half of {@link partitionHistory}: replaces times by ranks. */
function ranked<Input, Output>(
  { size, sources, inputs, outputs, calls, returns }: TimedHistory<Input, Output>,
  pulse: DeadlineCheck,
): PartitionHistory<Input, Output> {
  const byCall = sortIndicesByKey(calls, pulse);
  const byReturn = sortIndicesByKey(returns, pulse);
  const callRank = new Int32Array(size);
  const returnRank = new Int32Array(size).fill(NEVER);
  let next = 0;
  let called = 0;
  for (let index = 0; index < size; index++) {
    if ((index & DEADLINE_CHECK_MASK) === 0) pulse();
    const op = byReturn[index] as number;
    const returnedAt = returns[op] as number;
    // Calls come before returns at the same time, because intervals are closed.
    while (called < size && (calls[byCall[called] as number] as number) <= returnedAt) {
      callRank[byCall[called++] as number] = next++;
    }
    if (returnedAt !== Number.POSITIVE_INFINITY) returnRank[op] = next++;
  }
  return { size, sources, inputs, outputs, callRank, returnRank };
}

/**
 * Sorts indices by their keys, and equal keys by index. Tries insertion sort first, because recorded times are nearly
 * sorted.
 */
export function sortIndicesByKey(keys: Float64Array, pulse: DeadlineCheck): Int32Array {
  const order = new Int32Array(keys.length);
  const patience = 64 * keys.length;
  let moves = 0;
  for (let index = 0; index < order.length; index++) {
    if ((index & DEADLINE_CHECK_MASK) === 0) pulse();
    const key = keys[index] as number;
    let at = index;
    for (; at > 0 && (keys[order[at - 1] as number] as number) > key; at--) order[at] = order[at - 1] as number;
    order[at] = index;
    moves += index - at;
    if (moves > patience) {
      // Compares instead of subtracting, because infinity minus infinity is NaN.
      const compare = (left: number, right: number) => {
        const a = keys[left] as number;
        const b = keys[right] as number;
        return a < b ? -1 : a > b ? 1 : left - right;
      };
      return sortedBy(indexArray(keys.length), compare, pulse);
    }
  }
  return order;
}

/** A part of a history. `members` are the indices of its operations in the whole history, in ascending order. */
export interface HistoryPart<Input, Output> {
  readonly history: PartitionHistory<Input, Output>;
  readonly members: readonly number[];
}

/** The history up to the return with this rank. Later returns are unknown, and later calls are left out. */
export function truncate<Input, Output>(
  history: PartitionHistory<Input, Output>,
  lastRank: number,
  pulse: DeadlineCheck = noDeadline,
): HistoryPart<Input, Output> {
  const members: number[] = [];
  for (let op = 0; op < history.size; op++) {
    if ((op & DEADLINE_CHECK_MASK) === 0) pulse();
    if ((history.callRank[op] as number) < lastRank) members.push(op);
  }
  const certain = (op: number) => (history.returnRank[op] as number) <= lastRank;
  return { members, history: restrict(history, members, certain, { pulse }) };
}

/**
 * The history with only the chosen operations. Those that are not `certain` have an unknown outcome. Every
 * linearization of the whole history also gives one of this part, so if the part is illegal, the whole history is.
 * Ranks stay the same and thus have gaps.
 */
export function restrict<Input, Output>(
  history: PartitionHistory<Input, Output>,
  chosen: readonly number[],
  certain: (op: number) => boolean,
  { keepAnswers = false, pulse = noDeadline }: { readonly keepAnswers?: boolean; readonly pulse?: DeadlineCheck } = {},
): PartitionHistory<Input, Output> {
  const size = chosen.length;
  const callRank = new Int32Array(size);
  const returnRank = new Int32Array(size);
  const sources = new Int32Array(size);
  const inputs: Input[] = [];
  const outputs: (Output | undefined)[] = [];
  chosen.forEach((op, index) => {
    if ((index & DEADLINE_CHECK_MASK) === 0) pulse();
    callRank[index] = history.callRank[op] as number;
    const known = (history.returnRank[op] as number) !== NEVER && certain(op);
    returnRank[index] = known ? (history.returnRank[op] as number) : NEVER;
    inputs.push(history.inputs[op] as Input);
    outputs.push(keepAnswers || known ? history.outputs[op] : undefined);
    sources[index] = history.sources[op] as number;
  });
  return { size, sources, inputs, outputs, callRank, returnRank };
}
