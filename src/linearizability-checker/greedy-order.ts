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

/**
 * Guesses a linearization of a history with little overlap, in linear time. It takes an operation that changes nothing as soon as
 * that is possible, and otherwise the update that returns first. At a dead end, it takes moves back. `undefined` proves nothing.
 *
 * It needs no ranks and no tables, and is little code. In a fresh process, the other algorithms take longer to compile and to
 * set up for each key than this takes to finish.
 */
export function greedyOrder<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: TimedHistory<Input, Output>,
  pulse: Pulse,
): Int32Array | undefined {
  if (history.size > LONGEST) return undefined;
  // An operation that never returned need not be in the order at all.
  if (history.returns.includes(Number.POSITIVE_INFINITY)) return undefined;
  const path = new Path(model, history, pulse);
  for (let moves = 1, takenBack = 0; path.length < history.size; moves++) {
    if ((moves & LOOK) === 0) pulse();
    if (path.advance()) continue;
    if (path.length === 0 || path.isTooWide || ++takenBack > PATIENCE + path.length) return undefined;
    path.takeBack();
  }
  const { size, inputs, outputs, calls: callRank, returns: returnRank } = history;
  if (isLinearization(model, { size, inputs, outputs, callRank, returnRank }, path.order, pulse)) return path.order;
  throw new Error(`${GREEDY}: the linearization found for ${model.name} does not replay`);
}

/** All bits of {@link Path.tried}. */
const ALL = -1;

class Path<State, Input, Output> {
  /** The first {@link length} operations are linearized. The others follow in the order of their calls. */
  readonly order: Int32Array;
  length = 0;
  isTooWide = false;
  /** For each length: the state, a bit for each candidate that was tried, and the place that the chosen one came from. */
  private readonly states: State[];
  private readonly tried: number[] = [0];
  private readonly places: number[] = [0];

  constructor(
    private readonly model: Model<State, Input, Output>,
    private readonly history: TimedHistory<Input, Output>,
    pulse: Pulse,
  ) {
    this.order = inOrderOf(history.calls, pulse);
    this.states = [model.init];
  }

  /** Linearizes one more operation. False if all that could come next were tried. */
  advance(): boolean {
    const { model, order, length } = this;
    const { size, calls, returns, inputs, outputs } = this.history;
    const state = this.states[length] as State;
    let tried = this.tried[length] as number;
    let firstReturn = Number.POSITIVE_INFINITY;
    let best = -1;
    let bestReturn = Number.POSITIVE_INFINITY;
    let bestState = state;
    for (let place = length; place < size && tried !== ALL; place++) {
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
    if (best < 0) return false;
    const chosen = order[best] as number;
    for (let place = best; place > length; place--) order[place] = order[place - 1] as number;
    order[length] = chosen;
    this.places[length] = best;
    this.tried[length] = tried | (1 << (best - length));
    this.tried[length + 1] = 0;
    this.states[length + 1] = bestState;
    this.length++;
    return true;
  }

  takeBack(): void {
    const { order } = this;
    const length = --this.length;
    const op = order[length] as number;
    const from = this.places[length] as number;
    for (let place = length; place < from; place++) order[place] = order[place + 1] as number;
    order[from] = op;
  }
}
