import { appendTo } from './append-to.js';
import { DEADLINE_CHECK_MASK, type DeadlineCheck, noDeadline } from './budget/deadline.js';
import { MemoryBudget } from './budget/memory-budget.js';
import { type CompiledModel, ILLEGAL_STEP } from './compiled-model.js';
import { eventsInOrder } from './events-in-order.js';
import { NEVER } from './model.js';
import type { PartitionHistory } from './partition-history.js';
import { VisitedConfigurations } from './visited-configurations.js';

export type SearchOutcome =
  | { readonly verdict: 'legal'; readonly order: readonly number[] }
  /** `reached` is the rank of the first return that the search could not get past. */
  | { readonly verdict: 'illegal'; readonly reached?: number };

/**
 * The general search of Wing & Gong (1993) with Lowe's cache of configurations (2017), and these improvements:
 *
 * - An operation that is possible now and changes nothing is linearized at once, without branching. Any linearization
 *   in which it comes later is still one if it is moved here.
 * - Among pending operations of one class (same input, same output), only the one that returned first is tried. This is
 *   safe because two operations of a class are interchangeable, and the other one can wait longer.
 * - Operations that never returned come last, and only if they change the state. The search ends when no others are
 *   left.
 * - Uses are counted only if necessary (counterexample-guided). In a finite model, operations that never returned are
 *   at first available without limit, so `illegal` is final. If a linearization uses a class more often than it was
 *   called, the class is counted from then on, and the search starts again. Of two equal configurations with counted
 *   uses, the one that used fewer can replace the other.
 *
 * A configuration consists of the pending operations that do return, the state, and the counted uses. The
 * linearized operations are those called before the first return that is still to come, without the pending ones.
 * Configurations are compared exactly, never only by their hashes.
 *
 * The search can be paused and continued: {@link run} visits a given number of configurations.
 */
export class Search<State, Input, Output> {
  /** Number of configurations visited so far. */
  visited = 0;
  /**
   * Doubly linked list of the calls and returns that are not linearized yet, in the order of time. Node 2·op is the
   * call.
   */
  private readonly next: Int32Array;
  private readonly previous: Int32Array;
  private readonly head: number;
  private readonly crashed: CrashedClasses;
  /** Calls (2 · operation) and returns (2 · operation + 1) of operations that returned, in the order of time. */
  private readonly nodes: Int32Array;
  private readonly seen: VisitedConfigurations;
  /** Operations linearized so far. A crashed one is stored as −1 − class. */
  private readonly trail: number[] = [];
  /** One frame for each configuration on the path. */
  private frames: Frame[] = [];
  private furthestReturn = -1;
  private outcome: SearchOutcome | undefined;

  constructor(
    private readonly history: PartitionHistory<Input, Output>,
    private readonly model: CompiledModel<State, Input, Output>,
    memory = new MemoryBudget(),
    pulse: DeadlineCheck = noDeadline,
  ) {
    this.seen = new VisitedConfigurations(memory);
    this.head = 2 * history.size;
    this.nodes = returnedOf(history, pulse);
    this.next = new Int32Array(2 * history.size + 1);
    this.previous = new Int32Array(2 * history.size + 1);
    this.crashed = new CrashedClasses(history, model);
    this.restart();
  }

  /** Visits about this many more configurations. Returns `undefined` if the history is still undecided. */
  run(configurations: number): SearchOutcome | undefined {
    const end = this.visited + configurations;
    while (this.outcome === undefined && this.visited < end) this.advance();
    return this.outcome;
  }

  /**
   * Everything that returned before the return with this rank is linearizable. `undefined` if this is unknown because
   * uses of crashed operations are not counted yet.
   */
  get reached(): number | undefined {
    return this.crashed.exact ? this.furthestReturn : undefined;
  }

  private restart(): void {
    const { nodes, next, previous, head } = this;
    let last = head;
    for (let index = 0; index < nodes.length; index++) {
      const node = nodes[index] as number;
      next[last] = node;
      previous[node] = last;
      last = node;
    }
    next[last] = head;
    this.trail.length = 0;
    this.seen.clear();
    this.crashed.reset();
    this.frames = [];
    this.furthestReturn = -1;
    this.enter(this.model.initial, 0, false);
  }

  /** Tries the next move of the current configuration, or leaves the configuration if there is none. */
  private advance(): void {
    const frame = this.frames[this.frames.length - 1];
    if (frame === undefined) {
      // Report `reached` only if all uses of crashed operations were counted. Otherwise the search may have got further
      // than the history allows.
      this.outcome = { verdict: 'illegal', ...(this.reached !== undefined && { reached: this.reached }) };
      return;
    }
    const move = this.nextMove(frame);
    if (move === undefined) {
      this.frames.pop();
      this.undo(frame.trailStart);
      return;
    }
    const trailStart = this.trail.length;
    if (move >= 0) {
      const state = this.model.step(frame.state, this.model.classOf[move] as number);
      this.unlink(move);
      this.trail.push(move);
      this.enter(state, trailStart, false);
    } else {
      const crashedClass = -1 - move;
      const state = this.model.step(frame.state, crashedClass);
      this.crashed.use(crashedClass);
      this.trail.push(move);
      this.enter(state, trailStart, true);
    }
  }

  private nextMove(frame: Frame): number | undefined {
    if (frame.cursor === frame.moves.length && !frame.crashedTried) {
      frame.crashedTried = true;
      this.crashed.moves(frame.state, frame.firstReturn, frame.moves);
    }
    return frame.moves[frame.cursor++];
  }

  /**
   * Enters the configuration after the last move. `observe` is true if that move was a crashed operation. The next move
   * must then depend on its effect, because otherwise the crashed operation might as well not have happened.
   */
  private enter(state: number, trailStart: number, observe: boolean): void {
    this.visited++;
    const { next, head, model, history } = this;
    let mustObserve = observe;
    const pending: number[] = [];
    let node = next[head] as number;
    while (node !== head && (node & 1) === 0) {
      const op = node >> 1;
      const operationClass = model.classOf[op] as number;
      if (model.readOnly[operationClass] && model.step(state, operationClass) === state) {
        this.unlink(op);
        this.trail.push(op);
        mustObserve = false;
        // Continue from the previous node: `next[node]` may be the operation's own return, which was unlinked too.
        node = next[this.previous[node] as number] as number;
      } else {
        pending.push(op);
        node = next[node] as number;
      }
    }
    if (node === head) {
      this.finish();
      return;
    }
    const firstReturn = history.returnRank[node >> 1] as number;
    if (firstReturn > this.furthestReturn) this.furthestReturn = firstReturn;
    // Skip a configuration that was already visited. The cache can ignore `observe`: it only skips blind moves, and
    // those were already tried with the same pending operations, before the crashed ones. An equal configuration
    // without `observe` can reach at least as much.
    if (!this.seen.add(pending, state, this.crashed.counted())) {
      this.undo(trailStart);
      return;
    }
    this.frames.push({
      state,
      trailStart,
      firstReturn,
      moves: this.completedMoves(pending, state, mustObserve),
      cursor: 0,
      crashedTried: false,
    });
  }

  private completedMoves(pending: readonly number[], state: number, mustObserve: boolean): number[] {
    const { model, history } = this;
    const moves: number[] = [];
    const urgency = (op: number) => history.returnRank[op] as number;
    for (const op of pending) {
      const operationClass = model.classOf[op] as number;
      if (model.readOnly[operationClass] || (mustObserve && model.blind[operationClass])) continue;
      if (model.step(state, operationClass) === ILLEGAL_STEP) continue;
      const twin = moves.findIndex((other) => model.classOf[other] === operationClass);
      if (twin < 0) moves.push(op);
      else if (urgency(op) < urgency(moves[twin] as number)) moves[twin] = op;
    }
    return moves.sort((left, right) => urgency(left) - urgency(right));
  }

  /**
   * Called once every returned operation is linearized. Checks that no class of crashed operations was used more often
   * than it was called.
   */
  private finish(): void {
    const order = this.crashed.resolve(this.trail, this.history);
    if (order !== undefined) this.outcome = { verdict: 'legal', order };
    else this.restart();
  }

  private unlink(op: number): void {
    this.drop(2 * op);
    this.drop(2 * op + 1);
  }

  private drop(node: number): void {
    const before = this.previous[node] as number;
    const after = this.next[node] as number;
    this.next[before] = after;
    this.previous[after] = before;
  }

  private restore(node: number): void {
    this.next[this.previous[node] as number] = node;
    this.previous[this.next[node] as number] = node;
  }

  private undo(trailStart: number): void {
    while (this.trail.length > trailStart) {
      const move = this.trail.pop() as number;
      if (move < 0) this.crashed.release(-1 - move);
      else {
        // Restores nodes in the reverse order of their removal, so that each finds its neighbours as they were.
        this.restore(2 * move + 1);
        this.restore(2 * move);
      }
    }
  }
}

interface Frame {
  readonly state: number;
  readonly trailStart: number;
  readonly firstReturn: number;
  /** Possible moves: operations with the earliest return first, then crashed classes as −1 − class. */
  readonly moves: number[];
  cursor: number;
  crashedTried: boolean;
}

/** Operations that never returned, by class. Each class is in the order of calls. */
class CrashedClasses {
  private readonly members = new Map<number, number[]>();
  /**
   * The classes whose uses are counted, because a linearization once overused them. `uses` says how often the current
   * path has used each.
   */
  private readonly countedClasses: number[] = [];
  private readonly uses = new Map<number, number>();

  constructor(
    private readonly history: PartitionHistory,
    private readonly model: Pick<CompiledModel<unknown, unknown, unknown>, 'classOf' | 'step' | 'finite'>,
  ) {
    for (let op = 0; op < history.size; op++) {
      if (history.returnRank[op] !== NEVER) continue;
      const operationClass = model.classOf[op] as number;
      appendTo(this.members, operationClass, op);
    }
    if (!model.finite) for (const operationClass of this.members.keys()) this.count(operationClass);
    for (const members of this.members.values()) members.sort((a, b) => this.called(a) - this.called(b));
  }

  /** Whether the uses of all classes are counted. */
  get exact(): boolean {
    return this.countedClasses.length === this.members.size;
  }

  reset(): void {
    for (const operationClass of this.countedClasses) this.uses.set(operationClass, 0);
  }

  use(operationClass: number): void {
    const uses = this.uses.get(operationClass);
    if (uses !== undefined) this.uses.set(operationClass, uses + 1);
  }

  release(operationClass: number): void {
    const uses = this.uses.get(operationClass);
    if (uses !== undefined) this.uses.set(operationClass, uses - 1);
  }

  /** Number of uses of each counted class, in a fixed order. */
  counted(): number[] {
    return this.countedClasses.map((operationClass) => this.uses.get(operationClass) as number);
  }

  /**
   * Adds to `moves` each crashed class that has an unused operation called before `firstReturn`, and that changes the
   * state.
   */
  moves(state: number, firstReturn: number, moves: number[]): void {
    for (const [operationClass, members] of this.members) {
      const used = this.uses.get(operationClass) ?? 0;
      const member = members[used];
      if (member === undefined || this.called(member) > firstReturn) continue;
      const next = this.model.step(state, operationClass);
      if (next !== ILLEGAL_STEP && next !== state) moves.push(-1 - operationClass);
    }
  }

  /**
   * Turns the trail into a linearization by assigning a crashed operation to every use of a class. Returns `undefined`
   * if a class was used more often than it had been called by then. That class is counted from now on.
   */
  resolve(trail: readonly number[], history: PartitionHistory): number[] | undefined {
    const order: number[] = [];
    const used = new Map<number, number>();
    // For each position in the trail, compute the earliest return from there on. A crashed operation used at that
    // position must have been called before this return.
    const limits = new Int32Array(trail.length);
    let limit = NEVER;
    for (let index = trail.length - 1; index >= 0; index--) {
      const move = trail[index] as number;
      if (move >= 0) limit = Math.min(limit, history.returnRank[move] as number);
      limits[index] = limit;
    }
    let allowed = true;
    trail.forEach((move, index) => {
      if (move >= 0) {
        order.push(move);
        return;
      }
      const operationClass = -1 - move;
      const uses = used.get(operationClass) ?? 0;
      used.set(operationClass, uses + 1);
      const member = this.members.get(operationClass)?.[uses];
      if (member !== undefined && this.called(member) < (limits[index] as number)) order.push(member);
      else {
        allowed = false;
        if (!this.uses.has(operationClass)) this.count(operationClass);
      }
    });
    return allowed ? order : undefined;
  }

  private count(operationClass: number): void {
    this.uses.set(operationClass, 0);
    this.countedClasses.push(operationClass);
  }

  private called(op: number): number {
    return this.history.callRank[op] as number;
  }
}

function returnedOf(history: PartitionHistory, pulse: DeadlineCheck): Int32Array {
  const events = eventsInOrder(history, pulse);
  let kept = 0;
  for (let index = 0; index < events.length; index++) {
    if ((index & DEADLINE_CHECK_MASK) === 0) pulse();
    const event = events[index] as number;
    if (history.returnRank[event >> 1] !== NEVER) events[kept++] = event;
  }
  return events.subarray(0, kept);
}
