import { DEADLINE_CHECK_MASK, type DeadlineCheck } from './budget/deadline.js';
import type { Model, Operation } from './model.js';
import { hasReturned, isUnansweredRead, sortIndicesByKey } from './partition-history.js';
import { isLinearizationOfRecorded } from './replay.js';

export const GREEDY_ALGORITHM = 'greedy order';

/** The backtracking budget: this many undone moves, plus one for each operation linearized so far. */
const PATIENCE = 500;
/** Maximum number of candidates for the next operation. With more, other algorithms are faster. */
const WIDEST = 16;
/** Maximum history length. Beyond it, a guess that fails late wastes more time and memory than a right guess saves. */
const LONGEST = 200_000;
/**
 * Maximum number of crashed operations (those that never returned). It is limited because the search scans all of them
 * whenever it needs one.
 */
const MOST_CRASHED = 200;
/** After backtracking this many moves from a dead end, assumes that the dead end needs a crashed operation. */
const RETREAT = 10;
/**
 * Maximum number of operations that one call of {@link Path.advance} linearizes; a power of two. It is a compromise: V8
 * compiles a function a second time if one call runs long, and also if a long loop calls it once per operation.
 */
const STRIDE = 64;

type Timed = Operation<unknown, unknown>;
type Returned<Input, Output> = Operation<Input, Output> & { readonly return: number };

/**
 * Guesses a linearization of a history with little overlap, in linear time. It takes a read-only operation as soon as
 * possible, and otherwise the update that returns first. At a dead end, it backtracks. A result of `undefined` proves
 * nothing. An operation that never returned is used only right before an operation that could not be placed without it.
 *
 * It works on the operations as recorded, needs no ranks or tables, and is little code. In a fresh process, it finishes
 * before the other algorithms would be compiled and set up for each key.
 *
 * @param members the indices of one key's operations, in ascending order
 * @returns indices into `members`
 */
export function greedyOrder<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  members: Int32Array,
  pulse: DeadlineCheck,
): number[] | undefined {
  if (members.length > LONGEST) return undefined;
  const ofKey = members.length === operations.length ? operations : operationsAt(operations, members);
  const candidates = candidatesOf(model, ofKey, pulse);
  if (candidates === undefined || candidates.crashed.length > MOST_CRASHED) return undefined;
  const order = new Path(model, ofKey, candidates).complete(pulse);
  if (order === undefined || isLinearizationOfRecorded(model, ofKey, order, pulse)) return order;
  throw new Error(`${GREEDY_ALGORITHM}: the linearization found for ${model.name} does not replay`);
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

/**
 * Returns `undefined` if an operation has invalid times, such as a return before its call. The other algorithms then
 * report the error.
 */
function candidatesOf<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  pulse: DeadlineCheck,
): Candidates | undefined {
  // Check the order in a separate pass, for speed: one key's operations are scattered in memory, and in a loop this
  // tight the processor fetches several of them at once.
  const isSorted = operations.every(({ call }, op) => {
    if ((op & DEADLINE_CHECK_MASK) === 0) pulse();
    return op === 0 || call >= (operations[op - 1] as Timed).call;
  });
  const returned: number[] = [];
  const crashed: number[] = [];
  const isPossible = operations.every((operation, op) => {
    if ((op & DEADLINE_CHECK_MASK) === 0) pulse();
    if (!isUnansweredRead(model, operation)) (hasReturned(operation) ? returned : crashed).push(op);
    const { call, return: end = call } = operation;
    return Number.isFinite(call) && end >= call;
  });
  if (!isPossible) return undefined;
  if (isSorted) return { returned, crashed };
  return { returned: byCall(operations, returned, pulse), crashed: byCall(operations, crashed, pulse) };
}

function byCall(operations: readonly Timed[], ops: readonly number[], pulse: DeadlineCheck): number[] {
  const order = sortIndicesByKey(new Float64Array(ops.map((op) => (operations[op] as Timed).call)), pulse);
  return ops.map((_, position) => ops[order[position] as number] as number);
}

/** The bitmask in {@link Path.tried} which means that all candidates have been tried. */
const ALL = -1;

class Path<State, Input, Output> {
  /** The operations that returned. The first {@link length} are linearized. The others follow in the order of their calls. */
  private readonly order: number[];
  private length = 0;
  private isTooWide = false;
  /** The operations that never returned, in the order of their calls. */
  private readonly crashed: readonly number[];
  /**
   * For each length of the path: the state, a bitmask of the candidates tried, and the index in {@link order} that the
   * chosen candidate came from.
   */
  private readonly states: State[];
  private readonly tried: Int32Array;
  private readonly positions: Int32Array;
  /**
   * `furthest` is the path length at the furthest dead end. `blocked` is the operation that could not be placed there.
   */
  private furthest = -1;
  private blocked = -1;
  /**
   * `needy` holds the blocked operations before which a crashed operation may be inserted. `helpers` maps such an
   * operation to the crashed operation that is currently inserted before it.
   */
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
    this.positions = new Int32Array(returned.length);
  }

  /** The whole linearization, or `undefined` if the guess is given up. */
  complete(pulse: DeadlineCheck): number[] | undefined {
    for (let moves = 0, takenBack = 0; this.length < this.order.length; moves += STRIDE) {
      if ((moves & DEADLINE_CHECK_MASK) === 0) pulse();
      if (this.advance()) continue;
      if (this.isTooWide) return undefined;
      if (this.advanceWithCrashed() || this.retryWithCrashed()) continue;
      if (this.length === 0 || ++takenBack > PATIENCE + this.length) return undefined;
      this.takeBack();
    }
    return this.withCrashed();
  }

  /** Linearizes up to {@link STRIDE} more operations. False at a dead end, where all candidates have been tried. */
  private advance(): boolean {
    const { model, order, operations } = this;
    const size = order.length;
    const end = Math.min(size, this.length + STRIDE);
    for (let length = this.length; length < end; length++) {
      const state = this.states[length] as State;
      let tried = this.tried[length] as number;
      // The zeros are placeholders: `firstReturn` and `bestReturn` are set before they are read. Starting from infinity
      // would make V8 compare integers as floats.
      let firstReturn = 0;
      let best = -1;
      let bestReturn = 0;
      let bestState = state;
      for (let position = length; position < size && tried !== ALL; position++) {
        const {
          input,
          output,
          call,
          return: returned,
        } = operations[order[position] as number] as Returned<Input, Output>;
        if (position === length || returned < firstReturn) firstReturn = returned;
        if (call > firstReturn) break;
        this.isTooWide = position - length === WIDEST;
        if (this.isTooWide) return false;
        if ((tried >> (position - length)) & 1) continue;
        const next = model.step(state, input, output);
        if (next === undefined) continue;
        if (model.readOnly?.(input, output)) tried = ALL;
        else if (best >= 0 && returned >= bestReturn) continue;
        best = position;
        bestReturn = returned;
        bestState = next;
      }
      if (best < 0) return false;
      this.take(best, bestState, tried);
    }
    return true;
  }

  /** At a dead end: linearizes a crashed operation, followed by a {@link needy} operation that it enables. */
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
    for (let position = length; position < order.length; position++) {
      const op = order[position] as number;
      const { input, output, call } = operations[op] as Returned<Input, Output>;
      if (call > firstReturn) break;
      if (!this.needy.has(op) || (tried >> (position - length)) & 1) continue;
      const used = new Set(this.helpers.values());
      for (const helper of this.crashed) {
        const helping = operations[helper] as Operation<Input, Output>;
        if (helping.call > firstReturn) break;
        if (used.has(helper)) continue;
        const between = model.step(this.states[length] as State, helping.input, undefined);
        const next = between === undefined ? undefined : model.step(between, input, output);
        if (next === undefined) continue;
        this.helpers.set(op, helper);
        this.take(position, next, tried);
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
    for (let position = this.length; position < order.length; position++) {
      const op = order[position] as number;
      const { call, return: returned } = operations[op] as Returned<Input, Output>;
      if (call > firstReturn) break;
      if (returned >= firstReturn) continue;
      first = op;
      firstReturn = returned;
    }
    return first;
  }

  /**
   * If backtracking has not got past the furthest dead end, retries the same orders, but now lets a crashed operation
   * precede the blocked one.
   */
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
    for (let position = best; position > length; position--) order[position] = order[position - 1] as number;
    order[length] = chosen;
    this.positions[length] = best;
    this.tried[length] = tried | (1 << (best - length));
    this.tried[length + 1] = 0;
    this.states[length + 1] = state;
    this.length++;
  }

  private takeBack(): void {
    const { order } = this;
    const length = --this.length;
    const op = order[length] as number;
    const from = this.positions[length] as number;
    for (let position = length; position < from; position++) order[position] = order[position + 1] as number;
    order[from] = op;
    this.helpers.delete(op);
  }
}
