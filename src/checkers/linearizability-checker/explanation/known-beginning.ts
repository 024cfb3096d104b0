import { Deadline } from '../budget/deadline.js';
import { check } from '../check.js';
import type { Model, Operation } from '../model.js';
import { type CommonState, Frontier } from '../streaming/frontier.js';

/**
 * An explanation of an illegal history that starts not at its beginning, but at a moment when the object's state is
 * certain.
 */
export interface KnownBeginning<State> {
  /** The time of the return after which the state is certain. */
  readonly time: number;
  /**
   * The object's state at that time, in every order that explains the results so far. Operations that were running may
   * have taken effect since.
   */
  readonly state: State;
  /** Number of operations that had returned by `time`. */
  readonly before: number;
  /** Later operations that contradict each other, as indices into the history in the order of their calls. */
  readonly operations: readonly number[];
}

interface Moment<State, Input, Output> extends CommonState<State, Input, Output> {
  readonly time: number;
  readonly before: number;
}

/**
 * Limits on the number of configurations and of moments to try, because an explanation should take at most about a
 * second.
 */
const CONFIGURATIONS = 2000;
const MOMENTS_TRIED = 40;

/**
 * Finds an explanation that leaves out the beginning of the history. It is meant for objects where no small set of
 * operations is a contradiction by itself. With a lock, for example, each acquire depends on all earlier ones.
 *
 * @param history an illegal history of one key
 * @param most the maximum number of operations in the explanation
 */
export function knownBeginning<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: readonly Operation<Input, Output>[],
  { most, timeoutMs }: { readonly most: number; readonly timeoutMs: number },
): KnownBeginning<State> | undefined {
  const deadline = new Deadline(timeoutMs);
  const found = certainMoments(model, history, deadline);
  if (found === undefined) return undefined;
  // Drop the monitor and the register algorithms from the model. They support only the model's own initial state, and
  // the checks below start from another state.
  const { monitor: _, register: __, anyBeginning: ___, ...rest } = model;
  let shortest: KnownBeginning<State> | undefined;
  for (const moment of found.moments.slice(-MOMENTS_TRIED).reverse()) {
    if (deadline.passed()) break;
    const { time, state, before, waiting, unused } = moment;
    const indices = [...history.keys()].filter((index) => {
      const operation = history[index] as Operation<Input, Output>;
      return waiting.includes(operation) || (operation.call > time && operation.call <= found.failedAt);
    });
    const since = indices.map((index) => knownBy(history[index] as Operation<Input, Output>, found.failedAt));
    const crashed = unused.map((input) => ({ input, call: time }));
    const result = check({ ...rest, init: state }, [...since, ...crashed], {
      timeoutMs: deadline.leftMs(),
      explain: 1,
    });
    const violation = result.partitions[0]?.violation;
    if (violation === undefined) continue;
    const operations = [...new Set([...violation.origins, ...violation.operations])]
      .flatMap((index) => indices[index] ?? [])
      .sort((left, right) => (history[left]?.call ?? 0) - (history[right]?.call ?? 0));
    if (operations.length > most) continue;
    const explanation = { time, state, before, operations };
    // Prefer an explanation with several operations: a single one that contradicts the state explains less.
    if (operations.length > 1) return explanation;
    shortest ??= explanation;
  }
  return shortest;
}

/** The operation as known at `time`: without its result if it had not returned by then. */
function knownBy<Input, Output>(operation: Operation<Input, Output>, time: number): Operation<Input, Output> {
  const { input, call, return: returned } = operation;
  return returned !== undefined && returned <= time ? operation : { input, call };
}

/** Finds the moments at which the state is certain, and the time of the return that makes the history illegal. */
function certainMoments<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: readonly Operation<Input, Output>[],
  deadline: Deadline,
): { readonly moments: readonly Moment<State, Input, Output>[]; readonly failedAt: number } | undefined {
  const events = history.flatMap((operation) => [
    { operation, time: operation.call, returns: false },
    ...(operation.return === undefined ? [] : [{ operation, time: operation.return, returns: true }]),
  ]);
  events.sort((left, right) => left.time - right.time || Number(left.returns) - Number(right.returns));
  const frontier = new Frontier(model, model.init, CONFIGURATIONS);
  const slots = new Map<Operation<Input, Output>, number>();
  const moments: Moment<State, Input, Output>[] = [];
  let before = 0;
  for (const [index, { operation, time, returns }] of events.entries()) {
    if ((index & 63) === 0 && deadline.passed()) return undefined;
    if (!returns) {
      const slot = frontier.call(operation);
      if (slot === 'gave up') return undefined;
      slots.set(operation, slot);
      continue;
    }
    const outcome = frontier.return_(slots.get(operation) as number);
    if (outcome === 'gave up') return undefined;
    if (outcome === 'illegal') return { moments, failedAt: time };
    before++;
    // Of several returns at the same time, only the last one counts.
    const agreed = events[index + 1]?.time === time ? undefined : frontier.agreed;
    if (agreed) moments.push({ time, before, ...agreed });
  }
  return undefined;
}
