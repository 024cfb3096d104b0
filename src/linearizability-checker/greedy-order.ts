import { LOOK, type Pulse } from './budget/deadline.js';
import type { Model } from './model.js';
import { inOrderOf, type TimedHistory } from './partition-history.js';
import { isLinearization } from './replay.js';

export const GREEDY = 'greedy order';

/** Moves that may be taken back: this many, and one more for each operation of the order so far. */
const PATIENCE = 500;
/** With more operations to choose from, other algorithms are faster. */
const WIDEST = 16;
/** In a longer history, a guess that fails late would waste more time and memory than a right one saves. */
const LONGEST = 200_000;
/** The most operations that never returned. Each use of one looks through all. */
const MOST_CRASHED = 200;
/** A dead end is blamed on an operation that never returned when the path has been taken back this far from it. */
const RETREAT = 10;

/**
 * Guesses a linearization of a history with little overlap, in linear time. It takes an operation that changes nothing as soon as
 * that is possible, and otherwise the update that returns first. At a dead end, it takes moves back. `undefined` proves nothing.
 * An operation that never returned is taken only right before one that found no place without it.
 *
 * It needs no ranks and no tables, and is little code. In a fresh process, the other algorithms take longer to compile and to
 * set up for each key than this takes to finish.
 */
export function greedyOrder<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: TimedHistory<Input, Output>,
  pulse: Pulse,
): ArrayLike<number> | undefined {
  if (history.size > LONGEST) return undefined;
  const path = new Path(model, history, pulse);
  if (path.crashed.length > MOST_CRASHED) return undefined;
  for (let moves = 1, takenBack = 0; path.length < path.order.length; moves++) {
    if ((moves & LOOK) === 0) pulse();
    if (path.advance() || path.retryWithCrashed()) continue;
    if (path.length === 0 || path.isTooWide || ++takenBack > PATIENCE + path.length) return undefined;
    path.takeBack();
  }
  const { size, inputs, outputs, calls: callRank, returns: returnRank } = history;
  const order = path.withCrashed();
  if (isLinearization(model, { size, inputs, outputs, callRank, returnRank }, order, pulse)) return order;
  throw new Error(`${GREEDY}: the linearization found for ${model.name} does not replay`);
}

/** All bits of {@link Path.tried}. */
const ALL = -1;

class Path<State, Input, Output> {
  /** The operations that returned. The first {@link length} are linearized. The others follow in the order of their calls. */
  readonly order: Int32Array;
  /** The operations that never returned, in the order of their calls. */
  readonly crashed: number[] = [];
  length = 0;
  isTooWide = false;
  /** For each length: the state, a bit for each candidate that was tried, and the place that the chosen one came from. */
  private readonly states: State[];
  private readonly tried: number[] = [0];
  private readonly places: number[] = [0];
  /** The furthest dead end, and the operation that had to come next there. */
  private furthest = -1;
  private blocked = -1;
  /** Operations that may follow a crashed one, and the one that each follows now. */
  private readonly needy = new Set<number>();
  private readonly helpers = new Map<number, number>();

  constructor(
    private readonly model: Model<State, Input, Output>,
    private readonly history: TimedHistory<Input, Output>,
    pulse: Pulse,
  ) {
    const { calls, returns } = history;
    this.order = inOrderOf(calls, pulse);
    if (returns.includes(Number.POSITIVE_INFINITY)) this.order = withoutCrashed(this.order, returns, this.crashed);
    this.states = [model.init];
  }

  /** Linearizes one more operation. False if all that could come next were tried. */
  advance(): boolean {
    const { model, order, length } = this;
    const { calls, returns, inputs, outputs } = this.history;
    const state = this.states[length] as State;
    let tried = this.tried[length] as number;
    let firstReturn = Number.POSITIVE_INFINITY;
    let best = -1;
    let bestReturn = Number.POSITIVE_INFINITY;
    let bestState = state;
    for (let place = length; place < order.length && tried !== ALL; place++) {
      const op = order[place] as number;
      if ((calls[op] as number) > firstReturn) break;
      this.isTooWide = place - length === WIDEST;
      if (this.isTooWide) return false;
      const returned = returns[op] as number;
      if (returned < firstReturn) firstReturn = returned;
      if ((tried >> (place - length)) & 1) continue;
      const next = model.step(state, inputs[op] as Input, outputs[op]);
      if (next === undefined) continue;
      if (model.readOnly?.(inputs[op] as Input, outputs[op])) tried = ALL;
      else if (returned >= bestReturn) continue;
      best = place;
      bestReturn = returned;
      bestState = next;
    }
    if (best < 0) return this.crashed.length > 0 && tried !== ALL && this.advanceWithCrashed(firstReturn);
    this.take(best, bestState, tried);
    return true;
  }

  /** Linearizes a crashed operation and a needy one that it makes possible. */
  private advanceWithCrashed(firstReturn: number): boolean {
    const { model, order, length } = this;
    const { calls, returns, inputs, outputs } = this.history;
    const tried = this.tried[length] as number;
    for (let place = length; place < order.length; place++) {
      const op = order[place] as number;
      if ((calls[op] as number) > firstReturn) break;
      if (length > this.furthest && returns[op] === firstReturn) {
        this.furthest = length;
        this.blocked = op;
      }
      if (!this.needy.has(op) || (tried >> (place - length)) & 1) continue;
      const used = new Set(this.helpers.values());
      for (const helper of this.crashed) {
        if ((calls[helper] as number) > firstReturn) break;
        if (used.has(helper)) continue;
        const between = model.step(this.states[length] as State, inputs[helper] as Input, undefined);
        const next = between === undefined ? undefined : model.step(between, inputs[op] as Input, outputs[op]);
        if (next === undefined) continue;
        this.helpers.set(op, helper);
        this.take(place, next, tried);
        return true;
      }
    }
    return false;
  }

  /** If other orders have not led past the furthest dead end, allows them again, now with a crashed operation. */
  retryWithCrashed(): boolean {
    const { blocked, length } = this;
    if (blocked < 0 || length > Math.max(0, this.furthest - RETREAT) || this.needy.has(blocked)) return false;
    this.needy.add(blocked);
    this.tried[length] = 0;
    return true;
  }

  withCrashed(): ArrayLike<number> {
    if (this.helpers.size === 0) return this.order;
    const all = Array.from(this.order);
    for (const [op, helper] of this.helpers) all.splice(all.indexOf(op), 0, helper);
    return all;
  }

  private take(best: number, state: State, tried: number): void {
    const { order, length } = this;
    const chosen = order[best] as number;
    for (let place = best; place > length; place--) order[place] = order[place - 1] as number;
    order[length] = chosen;
    this.places[length] = best;
    this.tried[length] = tried | (1 << (best - length));
    this.tried[length + 1] = 0;
    this.states[length + 1] = state;
    this.length++;
  }

  takeBack(): void {
    const { order } = this;
    const length = --this.length;
    const op = order[length] as number;
    const from = this.places[length] as number;
    for (let place = length; place < from; place++) order[place] = order[place + 1] as number;
    order[from] = op;
    this.helpers.delete(op);
  }
}

/** Moves the operations that never returned from `order` to `crashed`. */
function withoutCrashed(order: Int32Array, returns: Float64Array, crashed: number[]): Int32Array {
  let size = 0;
  for (let place = 0; place < order.length; place++) {
    const op = order[place] as number;
    if (returns[op] === Number.POSITIVE_INFINITY) crashed.push(op);
    else order[size++] = op;
  }
  return order.subarray(0, size);
}
