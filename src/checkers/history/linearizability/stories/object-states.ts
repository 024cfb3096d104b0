import type { ObjectStates } from '../../../../core/contracts/checker.js';
import type { Model, Operation, Scalar } from '../../../linearizability-checker/index.js';
import { showList, showValue } from '../../../models/formatting.js';
import type { ClientOperation } from '../client-operation.js';
import type { KeyViolation } from '../result.js';

/** Number of steps to keep. The last ones explain the failure. */
const MOST_STEPS = 40;
/**
 * Limit on the total number of values across all states of the replay, because each state of a long list is a full
 * copy.
 */
const MOST_VALUES = 50_000_000;
/** Longer texts are cut, because the report draws them. */
const MOST_LETTERS = 120;

/**
 * The object's states up to the failure: replays an order that explains every result before it. Undefined if the
 * checker found no such order.
 */
export function objectStates<State, Input, Output, Recorded extends ClientOperation<Input, Output>>(
  model: Model<State, Input, Output>,
  object: string,
  { prefix, failedAt }: KeyViolation<Recorded>,
  textOf: (operation: Recorded) => string,
): ObjectStates | undefined {
  const endUs = failedAt?.return;
  if (prefix === undefined || failedAt === undefined || endUs === undefined) return undefined;
  const { order } = prefix;
  const describeState = (state: State) => clip(model.describeState?.(state) ?? valueText(state));
  const steps: { atUs: number; process: number; operation: string; state: string }[] = [];
  let before = describeState(model.init);
  let state = model.init;
  let atUs = 0;
  let values = 0;
  for (const [index, operation] of order.entries()) {
    const next = stepOf(model, state, operation, endUs);
    values += Array.isArray(next) ? next.length : 1;
    if (next === undefined || values > MOST_VALUES) return undefined;
    // Each operation takes effect at the earliest time that its call and the order allow.
    atUs = Math.max(atUs, operation.call);
    state = next;
    if (index < order.length - MOST_STEPS) {
      if (index === order.length - MOST_STEPS - 1) before = describeState(state);
      continue;
    }
    const { process } = operation;
    steps.push({ atUs, process, operation: clip(textOf(operation)), state: describeState(state) });
  }
  const refused = { atUs: endUs, process: failedAt.process, operation: clip(textOf(failedAt)) };
  return { object, before, steps, refused };
}

/**
 * The state after an operation. If the operation was still running at the failure (`endUs`), its result is ignored,
 * because it was not known yet.
 */
function stepOf<State, Input, Output>(
  model: Model<State, Input, Output>,
  state: State,
  { input, output, return: returned }: Operation<Input, Output>,
  endUs: number,
): State | undefined {
  const known = returned !== undefined && returned <= endUs ? model.step(state, input, output) : undefined;
  return known === undefined ? model.step(state, input, undefined) : known;
}

function valueText(state: unknown): string {
  if (Array.isArray(state)) return showList(state as Scalar[]);
  return typeof state === 'object' && state !== null ? JSON.stringify(state) : showValue(state as Scalar);
}

function clip(text: string): string {
  return text.length <= MOST_LETTERS ? text : `${text.slice(0, MOST_LETTERS - 1)}…`;
}
