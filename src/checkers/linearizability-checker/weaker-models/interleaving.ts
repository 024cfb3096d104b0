import type { Deadline } from '../budget/deadline.js';
import { unlessOutOfBudget } from '../budget/out-of-budget.js';
import type { SeenVersions } from './precedence.js';
import { Precedence } from './precedence.js';
import type { SessionHistory } from './sessions.js';
import type { Decision } from './version-order.js';
import { FAILED_CAS, UNSEEN_EFFECT, type Versions } from './versions.js';

/** Limit on the number of components of all vector clocks together. */
const MEMORY = 1 << 26;
/** Number of steps between two checks of the time limit. */
const SLICE = 256;

/**
 * Decides sequential consistency over several keys whose versions are known. This is NP-complete (Gibbons & Korach,
 * "Testing shared memories", 1997), so it has two steps:
 *
 * 1. Saturation derives which operations must come before which others, from the sessions and from which operation read
 * which version (see {@link Precedence}). A cycle is a violation.
 * 2. Otherwise it builds an order of all operations that respects this precedence. Reads and failed compare-and-sets are
 * added as soon as possible. If several writes of a key can be next, it chooses one and continues the saturation with
 * that choice. A cycle undoes the choice. If no choice is left, there is no order.
 *
 * Returns `undefined` if time runs out, or if a failed compare-and-set leaves open what happened.
 */
export function interleave(
  history: SessionHistory,
  positions: readonly (readonly number[])[],
  versions: readonly Versions[],
  deadline: Deadline,
): Decision | undefined {
  const seen = joinVersions(history, positions, versions);
  return unlessOutOfBudget(() => {
    const precedence = Precedence.of(history, seen, MEMORY, deadline.pulse);
    if (precedence === undefined) return undefined;
    if (!precedence.saturate()) return { verdict: 'violated', operations: precedence.explain() };
    return new Schedule(history, seen, precedence).run(deadline);
  });
}

function joinVersions(
  history: SessionHistory,
  positions: readonly (readonly number[])[],
  versions: readonly Versions[],
): SeenVersions {
  const of = new Int32Array(history.size).fill(UNSEEN_EFFECT);
  const not = new Int32Array(history.size).fill(-1);
  const maker: number[] = [];
  const previous: number[] = [];
  const initial: number[] = [];
  versions.forEach((own, key) => {
    const mine = positions[key] as readonly number[];
    const offset = maker.length;
    initial.push(offset);
    for (let version = 0; version < own.count; version++) {
      const op = own.maker[version] as number;
      const before = own.previous[version] as number;
      maker.push(op < 0 ? -1 : (mine[op] as number));
      previous.push(before < 0 ? -1 : before + offset);
    }
    mine.forEach((op, index) => {
      const version = own.of[index] as number;
      const unwanted = own.not[index] as number;
      of[op] = version < 0 ? version : version + offset;
      not[op] = unwanted < 0 ? -1 : unwanted + offset;
    });
  });
  const seers: number[][] = Array.from({ length: maker.length }, () => []);
  for (let op = 0; op < history.size; op++) {
    const version = of[op] as number;
    if (version < 0) continue;
    if (maker[version] !== op) (seers[version] as number[]).push(op);
    else if ((previous[version] as number) >= 0) (seers[previous[version] as number] as number[]).push(op);
  }
  return { of, not, maker, previous, readers: seers, initial };
}

/** A choice of the next write of a key, with the alternatives. */
interface Choice {
  readonly candidates: readonly number[];
  cursor: number;
  readonly mark: number;
  readonly put: number;
}

/**
 * Builds the order. A chain is a list of operations that come in this order: those of a session, or a single one with an
 * unknown outcome (see {@link Precedence}).
 */
class Schedule {
  private readonly order: number[] = [];
  private readonly choices: Choice[] = [];
  /** For each chain: number of its operations that the order contains so far. */
  private readonly progress: Int32Array;
  /**
   * For each chain whose next operation is blocked: the chain that blocks it, and the progress which that chain must
   * reach first.
   */
  private readonly blockingChain: Int32Array;
  private readonly blockedUntil: Int32Array;
  /** For each key: its versions so far. */
  private readonly states: number[][];
  private total = 0;
  /**
   * True if the history has a failed compare-and-set, which makes the search incomplete. A correct order may have to
   * delay a write until after the compare-and-set, or to include an unread write before it. The search tries neither,
   * so if it finds no order, the result is unknown.
   */
  private uncertain = false;

  constructor(
    private readonly history: SessionHistory,
    private readonly seen: SeenVersions,
    private readonly precedence: Precedence,
  ) {
    this.progress = new Int32Array(precedence.width);
    this.blockingChain = new Int32Array(precedence.width).fill(-1);
    this.blockedUntil = new Int32Array(precedence.width);
    this.states = seen.initial.map((version) => [version]);
    for (const version of seen.of) {
      if (version !== UNSEEN_EFFECT) this.total++;
      if (version === FAILED_CAS) this.uncertain = true;
    }
  }

  run(deadline: Deadline): Decision | undefined {
    for (let step = 1; ; step++) {
      if (step % SLICE === 0 && deadline.passed()) return undefined;
      if (this.order.length === this.total) return { verdict: 'holds', order: [...this.order] };
      if (this.appendReady() || this.choose()) continue;
      if (!this.backtrack()) return this.uncertain ? undefined : { verdict: 'violated', operations: [] };
    }
  }

  /**
   * Adds all reads and failed compare-and-sets that are possible now. If there are none, adds the first write that is the
   * only possible next write of its key.
   */
  private appendReady(): boolean {
    let found = false;
    let write = -1;
    for (let chain = 0; chain < this.precedence.width; chain++) {
      let op = this.ready(chain);
      for (; op >= 0 && !this.isWrite(op) && this.canRead(op); op = this.ready(chain)) {
        this.append(op);
        found = true;
      }
      if (!found && op >= 0 && this.isWrite(op) && (write < 0 || op < write) && this.excludesNone(op)) write = op;
    }
    if (found || write < 0) return found;
    this.append(write);
    return true;
  }

  private isWrite(op: number): boolean {
    const version = this.seen.of[op] as number;
    return version >= 0 && this.seen.maker[version] === op;
  }

  private canRead(op: number): boolean {
    const state = this.stateOf(op);
    const version = this.seen.of[op] as number;
    return version === FAILED_CAS ? this.seen.not[op] !== state : version === state;
  }

  private excludesNone(op: number): boolean {
    const before = this.seen.previous[this.seen.of[op] as number] as number;
    if (before >= 0 && before !== this.stateOf(op)) return false;
    return this.precedence.nextWrites(this.history.key[op] as number, this.progress).length === 1;
  }

  private stateOf(op: number): number {
    return (this.states[this.history.key[op] as number] as number[]).at(-1) as number;
  }

  /** The next operation of a chain if everything before it is in the order; otherwise −1. */
  private ready(chain: number): number {
    const { precedence, progress } = this;
    const op = precedence.at(chain, progress[chain] as number);
    if (op < 0) return -1;
    const blocking = this.blockingChain[chain] as number;
    if (blocking >= 0 && (progress[blocking] as number) < (this.blockedUntil[chain] as number)) return -1;
    const blocker = precedence.firstUnmet(op, progress);
    this.blockingChain[chain] = blocker;
    if (blocker < 0) return op;
    this.blockedUntil[chain] = precedence.needed(op, blocker);
    return -1;
  }

  private append(op: number): void {
    const chain = this.precedence.chainOf(op);
    this.progress[chain] = (this.progress[chain] as number) + 1;
    this.blockingChain[chain] = -1;
    if (this.isWrite(op)) (this.states[this.history.key[op] as number] as number[]).push(this.seen.of[op] as number);
    this.order.push(op);
  }

  /**
   * Branches when a key has several possible next writes. Of all such writes, the one that was called first is tried
   * first. The other next writes of its key are the alternatives.
   */
  private choose(): boolean {
    let first = -1;
    for (let chain = 0; chain < this.precedence.width; chain++) {
      const op = this.ready(chain);
      if (op < 0 || (first >= 0 && op > first)) continue;
      if (!this.isWrite(op)) continue;
      if (this.precedence.nextWrites(this.history.key[op] as number, this.progress).length > 1) first = op;
    }
    if (first < 0) return false;
    const others = this.precedence.nextWrites(this.history.key[first] as number, this.progress);
    const candidates = [first, ...others.filter((op) => op !== first).sort((left, right) => left - right)];
    this.choices.push({ candidates, cursor: 0, mark: this.precedence.mark(), put: this.order.length });
    return this.tryNext();
  }

  private tryNext(): boolean {
    const choice = this.choices.at(-1);
    if (choice === undefined) return false;
    while (choice.cursor < choice.candidates.length) {
      const next = choice.candidates[choice.cursor++] as number;
      if (this.precedence.assume(next, choice.candidates)) return true;
      this.precedence.undo(choice.mark);
    }
    this.choices.pop();
    return false;
  }

  private backtrack(): boolean {
    while (this.choices.length > 0) {
      const choice = this.choices.at(-1) as Choice;
      while (this.order.length > choice.put) this.removeLast();
      this.blockingChain.fill(-1);
      this.precedence.undo(choice.mark);
      if (this.tryNext()) return true;
    }
    return false;
  }

  private removeLast(): void {
    const op = this.order.pop() as number;
    const chain = this.precedence.chainOf(op);
    this.progress[chain] = (this.progress[chain] as number) - 1;
    if (this.isWrite(op)) (this.states[this.history.key[op] as number] as number[]).pop();
  }
}
