import { LOOK, type Pulse, unhurried } from './budget/deadline.js';
import { type Model, NEVER } from './model.js';
import type { PartitionHistory } from './partition-history.js';

/** Times serve as well as ranks. An operation that never returned then has an infinite return. */
type Replayed<Input, Output> = Pick<PartitionHistory<Input, Output>, 'size' | 'inputs' | 'outputs'> &
  Readonly<Record<'callRank' | 'returnRank', ArrayLike<number>>>;

/**
 * Confirms a linearization by replaying it: every operation that returned occurs once, no operation comes after one
 * that was called after its return, and the model returns the recorded results. Every `legal` verdict passes this test.
 */
export function isLinearization<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: Replayed<Input, Output>,
  order: ArrayLike<number>,
  pulse: Pulse = unhurried,
): boolean {
  const present = new Uint8Array(history.size);
  let state = model.init;
  let latestCall = Number.NEGATIVE_INFINITY;
  for (let index = 0; index < order.length; index++) {
    if ((index & LOOK) === 0) pulse();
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
    const returned = history.returnRank[op];
    if (returned !== NEVER && returned !== Number.POSITIVE_INFINITY) return false;
  }
  return true;
}
