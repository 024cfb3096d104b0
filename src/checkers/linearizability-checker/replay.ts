import { DEADLINE_CHECK_MASK, type DeadlineCheck, noDeadline } from './budget/deadline.js';
import { type Model, NEVER, type Operation, type RankedHistory } from './model.js';
import { hasReturned, isUnansweredRead } from './partition-history.js';

/**
 * Confirms a linearization by replaying it: every operation that returned occurs once, the order respects real time,
 * and the model returns the recorded results. Every `legal` verdict passes this test or {@link
 * isLinearizationOfRecorded}.
 */
export function isLinearization<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: RankedHistory<Input, Output>,
  order: ArrayLike<number>,
  pulse: DeadlineCheck = noDeadline,
): boolean {
  const present = new Uint8Array(history.size);
  let state = model.init;
  let latestCall = Number.NEGATIVE_INFINITY;
  for (let index = 0; index < order.length; index++) {
    if ((index & DEADLINE_CHECK_MASK) === 0) pulse();
    const op = order[index] as number;
    if (present[op] === 1) return false;
    present[op] = 1;
    if ((history.returnRank[op] as number) < latestCall) return false;
    latestCall = Math.max(latestCall, history.callRank[op] as number);
    const next = model.step(state, history.inputs[op] as Input, history.outputs[op]);
    if (next === undefined) return false;
    state = next;
  }
  for (let op = present.indexOf(0); op >= 0; op = present.indexOf(0, op + 1)) {
    if (history.returnRank[op] !== NEVER) return false;
  }
  return true;
}

/**
 * {@link isLinearization} for the operations of one key as they were recorded. Those that change nothing and have an unknown
 * result may be missing from the order.
 */
export function isLinearizationOfRecorded<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  order: readonly number[],
  pulse: DeadlineCheck = noDeadline,
): boolean {
  const present = new Uint8Array(operations.length);
  let state: State | undefined = model.init;
  let latestCall = Number.NEGATIVE_INFINITY;
  const replays = order.every((op, index) => {
    if ((index & DEADLINE_CHECK_MASK) === 0) pulse();
    const operation = operations[op] as Operation<Input, Output>;
    const returned = hasReturned(operation);
    if (present[op] === 1 || (returned && (operation.return as number) < latestCall)) return false;
    present[op] = 1;
    if (operation.call > latestCall) latestCall = operation.call;
    state = model.step(state as State, operation.input, returned ? operation.output : undefined);
    return state !== undefined;
  });
  if (!replays) return false;
  for (let op = present.indexOf(0); op >= 0; op = present.indexOf(0, op + 1)) {
    const operation = operations[op] as Operation<Input, Output>;
    if (hasReturned(operation) && !isUnansweredRead(model, operation)) return false;
  }
  return true;
}
