import { LOOK, type Pulse } from './budget/deadline.js';
import type { Model, Operation } from './model.js';
import { hasReturned, inOrderOf, isIdle } from './partition-history.js';
import { isLinearizationOfRecorded } from './replay.js';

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
 * The most operations that {@link Path.advance} takes at once; a power of two. V8 compiles a function a second time if one call
 * of it runs long, or if a long loop calls it for each operation.
 */
const STRIDE = 64;

type Timed = Operation<unknown, unknown>;
type Returned<Input, Output> = Operation<Input, Output> & { readonly return: number };

/**
 * Guesses a linearization of a history with little overlap, in linear time. It takes an operation that changes nothing as soon as
 * that is possible, and otherwise the update that returns first. At a dead end, it takes moves back. `undefined` proves nothing.
 * An operation that never returned is taken only right before one that found no place without it.
 *
 * It reads the operations as they were recorded, needs no ranks and no tables, and is little code. In a fresh process, the other
 * algorithms take longer to compile and to set up for each key than this takes to finish.
 *
 * @param members the indices of one key's operations, in ascending order
 * @returns indices into `members`
 */
export function greedyOrder<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  members: Int32Array,
  pulse: Pulse,
): number[] | undefined {
  if (members.length > LONGEST) return undefined;
  const ofKey = members.length === operations.length ? operations : operationsAt(operations, members);
  const candidates = candidatesOf(model, ofKey, pulse);
  if (candidates === undefined || candidates.crashed.length > MOST_CRASHED) return undefined;
  const order = new Path(model, ofKey, candidates).complete(pulse);
  if (order === undefined || isLinearizationOfRecorded(model, ofKey, order, pulse)) return order;
  throw new Error(`${GREEDY}: the linearization found for ${model.name} does not replay`);
}

function operationsAt<Input, Output>(
  operations: readonly Operation<Input, Output>[],
  members: Int32Array,
): Operation<Input, Output>[] {
  const chosen = new Array<Operation<Input, Output>>(members.length);
  for (let op = 0; op < members.length; op++)
    chosen[op] = operations[members[op] as number] as Operation<Input, Output>;
  return chosen;
}

/** The operations that matter for the verdict, in the order of their calls. */
interface Candidates {
  readonly returned: number[];
  readonly crashed: number[];
}

/** Returns `undefined` if the times of an operation are impossible. The other algorithms then report it. */
function candidatesOf<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  pulse: Pulse,
): Candidates | undefined {
  // The operations of one key lie far apart in memory. In a pass as short as this one, the processor fetches several at once.
  const isSorted = operations.every(({ call }, op) => {
    if ((op & LOOK) === 0) pulse();
    return op === 0 || call >= (operations[op - 1] as Timed).call;
  });
  const returned: number[] = [];
  const crashed: number[] = [];
  const isPossible = operations.every((operation, op) => {
    if ((op & LOOK) === 0) pulse();
    if (!isIdle(model, operation)) (hasReturned(operation) ? returned : crashed).push(op);
    const { call, return: end = call } = operation;
    return Number.isFinite(call) && end >= call;
  });
  if (!isPossible) return undefined;
  if (isSorted) return { returned, crashed };
  return { returned: byCall(operations, returned, pulse), crashed: byCall(operations, crashed, pulse) };
}

function byCall(operations: readonly Timed[], ops: readonly number[], pulse: Pulse): number[] {
  const order = inOrderOf(new Float64Array(ops.map((op) => (operations[op] as Timed).call)), pulse);
  return ops.map((_, place) => ops[order[place] as number] as number);
}

/** All bits of {@link Path.tried}. */
const ALL = -1;

class Path<State, Input, Output> {
  /** The operations that returned. The first {@link length} are linearized. The others follow in the order of their calls. */
  private readonly order: number[];
  private length = 0;
  private isTooWide = false;
  /** The operations that never returned, in the order of their calls. */
  private readonly crashed: readonly number[];
  /** For each length: the state, a bit for each candidate that was tried, and the place that the chosen one came from. */
  private readonly states: State[];
  private readonly tried: Int32Array;
  private readonly places: Int32Array;
  /** The furthest dead end, and the operation that had to come next there. */
  private furthest = -1;
  private blocked = -1;
  /** Operations that may follow a crashed one, and the one that each follows now. */
  private readonly needy = new Set<number>();
  private readonly helpers = new Map<number, number>();

  constructor(
    private readonly model: Model<State, Input, Output>,
    private readonly operations: readonly Operation<Input, Output>[],
    { returned, crashed }: Candidates,
  ) {
    this.order = returned;
    this.crashed = crashed;
    this.states = new Array<State>(returned.length + 1).fill(model.init);
    this.tried = new Int32Array(returned.length + 1);
    this.places = new Int32Array(returned.length);
  }

  /** The whole linearization, or `undefined` if the guess is given up. */
  complete(pulse: Pulse): number[] | undefined {
    for (let moves = 0, takenBack = 0; this.length < this.order.length; moves += STRIDE) {
      if ((moves & LOOK) === 0) pulse();
      if (this.advance()) continue;
      if (this.isTooWide) return undefined;
      if (this.advanceWithCrashed() || this.retryWithCrashed()) continue;
      if (this.length === 0 || ++takenBack > PATIENCE + this.length) return undefined;
      this.takeBack();
    }
    return this.withCrashed();
  }

  /** Linearizes some more operations. False if it came to a point at which all that could come next were tried. */
  private advance(): boolean {
    const { model, order, operations } = this;
    const size = order.length;
    const end = Math.min(size, this.length + STRIDE);
    for (let length = this.length; length < end; length++) {
      const state = this.states[length] as State;
      let tried = this.tried[length] as number;
      // Both times are set before they are read. Starting from infinity would make V8 compare integers as floats.
      let firstReturn = 0;
      let best = -1;
      let bestReturn = 0;
      let bestState = state;
      for (let place = length; place < size && tried !== ALL; place++) {
        const { input, output, call, return: returned } = operations[order[place] as number] as Returned<Input, Output>;
        if (place === length || returned < firstReturn) firstReturn = returned;
        if (call > firstReturn) break;
        this.isTooWide = place - length === WIDEST;
        if (this.isTooWide) return false;
        if ((tried >> (place - length)) & 1) continue;
        const next = model.step(state, input, output);
        if (next === undefined) continue;
        if (model.readOnly?.(input, output)) tried = ALL;
        else if (best >= 0 && returned >= bestReturn) continue;
        best = place;
        bestReturn = returned;
        bestState = next;
      }
      if (best < 0) return false;
      this.take(best, bestState, tried);
    }
    return true;
  }

  /** At a dead end: linearizes a crashed operation and a needy one that it makes possible. */
  private advanceWithCrashed(): boolean {
    const { model, order, operations, length } = this;
    const tried = this.tried[length] as number;
    if (this.crashed.length === 0 || tried === ALL) return false;
    const urgent = this.firstToReturn();
    if (length > this.furthest) {
      this.furthest = length;
      this.blocked = urgent;
    }
    const firstReturn = (operations[urgent] as Returned<Input, Output>).return;
    for (let place = length; place < order.length; place++) {
      const op = order[place] as number;
      const { input, output, call } = operations[op] as Returned<Input, Output>;
      if (call > firstReturn) break;
      if (!this.needy.has(op) || (tried >> (place - length)) & 1) continue;
      const used = new Set(this.helpers.values());
      for (const helper of this.crashed) {
        const helping = operations[helper] as Operation<Input, Output>;
        if (helping.call > firstReturn) break;
        if (used.has(helper)) continue;
        const between = model.step(this.states[length] as State, helping.input, undefined);
        const next = between === undefined ? undefined : model.step(between, input, output);
        if (next === undefined) continue;
        this.helpers.set(op, helper);
        this.take(place, next, tried);
        return true;
      }
    }
    return false;
  }

  /** The operation that returns first among those that are not linearized. */
  private firstToReturn(): number {
    const { order, operations } = this;
    let first = -1;
    let firstReturn = Number.POSITIVE_INFINITY;
    for (let place = this.length; place < order.length; place++) {
      const op = order[place] as number;
      const { call, return: returned } = operations[op] as Returned<Input, Output>;
      if (call > firstReturn) break;
      if (returned >= firstReturn) continue;
      first = op;
      firstReturn = returned;
    }
    return first;
  }

  /** If other orders have not led past the furthest dead end, allows them again, now with a crashed operation. */
  private retryWithCrashed(): boolean {
    const { blocked, length } = this;
    if (blocked < 0 || length > Math.max(0, this.furthest - RETREAT) || this.needy.has(blocked)) return false;
    this.needy.add(blocked);
    this.tried[length] = 0;
    return true;
  }

  private withCrashed(): number[] {
    if (this.helpers.size === 0) return this.order;
    const all = [...this.order];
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

  private takeBack(): void {
    const { order } = this;
    const length = --this.length;
    const op = order[length] as number;
    const from = this.places[length] as number;
    for (let place = length; place < from; place++) order[place] = order[place + 1] as number;
    order[from] = op;
    this.helpers.delete(op);
  }
}
