import { countBelow } from '../count-below.js';
import type { SessionHistory } from './sessions.js';
import { UNSEEN_EFFECT } from './versions.js';

/** Number of operations between two checks of the time limit. */
const PULSE = 256;
/** Maximum number of links in an explanation. A longer one is not readable, so it is left out. */
const MOST_STEPS = 300;

/**
 * The precedence that every order of the operations must have, as vector clocks: for each operation and each session,
 * how many of the session's operations surely come before it.
 *
 * It begins with the order of the sessions, and with the rule that a read comes after the write of its version. Two
 * rules extend it. Let A and B be writes of one key, and R a read of the version that A wrote:
 *
 * - If B comes before R, then B comes before A, because R read nothing newer than A.
 * - If A comes before B, then R comes before B, because afterwards the version is gone.
 *
 * (As in Hangal et al., "TSOtool", 2004, and, for weaker models, Bouajjani et al., 2017.) A compare-and-set has read
 * the version that it replaced. An operation that comes before itself is a contradiction.
 */
export class Precedence {
  private readonly clocks: Int32Array;
  private readonly dirty: number[] = [];
  private readonly isDirty: Uint8Array;
  /** For each operation: a linked list of the operations that were found to come after it. */
  private readonly firstLink: Int32Array;
  private readonly linkTo: number[] = [];
  private readonly linkNext: number[] = [];
  private readonly linkFrom: number[] = [];
  /**
   * The cause of each link: the link was derived from the fact that `causeFrom` precedes `causeTo`. −1 if the link is
   * given directly.
   */
  private readonly causeFrom: number[] = [];
  private readonly causeTo: number[] = [];
  /**
   * The first contradiction: a pair [A, B] for which the rules derived that A precedes B, although that is impossible.
   */
  private conflict: readonly [number, number] | undefined;
  /** The undo log of the clocks: the changed indices, and their previous values. */
  private readonly changedSlots: number[] = [];
  private readonly changedFrom: number[] = [];
  private readonly marks: { readonly slots: number; readonly links: number }[] = [];
  private contradiction = false;

  private constructor(
    private readonly history: SessionHistory,
    private readonly seen: SeenVersions,
    private readonly chains: readonly (readonly number[])[],
    private readonly chain: Int32Array,
    private readonly index: Int32Array,
    /**
     * For an operation with an unknown outcome in the middle of a session: the preceding operation of that session.
     * Otherwise −1.
     */
    private readonly parent: Int32Array,
    /** For each key and chain: the positions of writes in the chain. */
    private readonly writes: readonly (readonly number[])[],
    private readonly pulse: () => void,
  ) {
    this.clocks = new Int32Array(history.size * chains.length);
    this.isDirty = new Uint8Array(history.size);
    this.firstLink = new Int32Array(history.size).fill(-1);
  }

  /**
   * Returns `undefined` if the vector clocks would need more than `memory` numbers.
   *
   * @param pulse called regularly; may throw to end the work
   */
  static of(history: SessionHistory, seen: SeenVersions, memory: number, pulse: () => void): Precedence | undefined {
    const { size } = history;
    const last = new Int32Array(history.processes).fill(-1);
    for (let op = 0; op < size; op++) if (seen.of[op] !== UNSEEN_EFFECT) last[history.process[op] as number] = op;
    const chains: number[][] = [];
    const chainOfProcess = new Int32Array(history.processes).fill(-1);
    const chain = new Int32Array(size).fill(-1);
    const index = new Int32Array(size);
    const parent = new Int32Array(size).fill(-1);
    for (let op = 0; op < size; op++) {
      if (seen.of[op] === UNSEEN_EFFECT) continue;
      const process = history.process[op] as number;
      let mine = chainOfProcess[process] as number;
      // Give an operation with an unknown outcome a chain of its own if it is in the middle of a session. The later
      // operations of the session need not wait for it.
      if (history.returned[op] === 0 && last[process] !== op) {
        if (mine >= 0) parent[op] = (chains[mine] as number[]).at(-1) as number;
        mine = chains.push([]) - 1;
      } else if (mine < 0) {
        mine = chains.push([]) - 1;
        chainOfProcess[process] = mine;
      }
      chain[op] = mine;
      index[op] = (chains[mine] as number[]).push(op) - 1;
    }
    if (size * chains.length > memory || history.keys * chains.length > memory) return undefined;
    const writes: number[][] = Array.from({ length: history.keys * chains.length }, () => []);
    for (let op = 0; op < size; op++) {
      const version = seen.of[op] as number;
      if (version < 0 || seen.maker[version] !== op) continue;
      (writes[(history.key[op] as number) * chains.length + (chain[op] as number)] as number[]).push(
        index[op] as number,
      );
    }
    return new Precedence(history, seen, chains, chain, index, parent, writes, pulse);
  }

  get width(): number {
    return this.chains.length;
  }

  at(chain: number, index: number): number {
    return (this.chains[chain] as readonly number[])[index] ?? -1;
  }

  chainOf(op: number): number {
    return this.chain[op] as number;
  }

  /** Number of operations of this chain that come before the operation. */
  needed(op: number, chain: number): number {
    return this.clocks[op * this.width + chain] as number;
  }

  /** A chain that has not progressed far enough for this operation; −1 if there is none. */
  firstUnmet(op: number, progress: Int32Array): number {
    const base = op * this.width;
    for (let chain = 0; chain < this.width; chain++) {
      if ((this.clocks[base + chain] as number) > (progress[chain] as number)) return chain;
    }
    return -1;
  }

  /**
   * The writes of a key that can come next: those beyond `progress` that no other remaining write of the key must
   * precede.
   */
  nextWrites(key: number, progress: Int32Array): number[] {
    const firsts: number[] = [];
    for (let chain = 0; chain < this.width; chain++) {
      const positions = this.writes[key * this.width + chain] as readonly number[];
      const position = positions[countBelow(positions, progress[chain] as number)];
      if (position !== undefined) firsts.push(this.at(chain, position));
    }
    return firsts.filter((op) => !firsts.some((other) => other !== op && this.comesBefore(other, op)));
  }

  private comesBefore(left: number, right: number): boolean {
    return this.needed(right, this.chain[left] as number) > (this.index[left] as number);
  }

  /** Applies the rules until nothing new follows. Returns false if there is a contradiction. */
  saturate(): boolean {
    const { seen, history } = this;
    for (let op = 0; op < history.size && !this.contradiction; op++) {
      if (op % PULSE === 0) this.pulse();
      if ((this.chain[op] as number) < 0) continue;
      const before = this.at(this.chain[op] as number, (this.index[op] as number) - 1);
      if (before >= 0) this.join(op, before);
      const { [op]: parent = -1 } = this.parent;
      if (parent >= 0) this.link(parent, op);
    }
    seen.readers.forEach((seers, version) => {
      const maker = seen.maker[version] as number;
      if (maker >= 0) {
        for (const seer of seers) this.link(maker, seer);
        return;
      }
      const key = seen.initial.indexOf(version);
      for (let chain = 0; chain < this.width; chain++) {
        const first = (this.writes[key * this.width + chain] as readonly number[])[0];
        if (first !== undefined) this.linkReaders(version, this.at(chain, first));
      }
    });
    return this.propagate();
  }

  /** Assumes that this write comes before the others. Returns false if this leads to a contradiction. */
  assume(write: number, others: readonly number[]): boolean {
    for (const other of others) if (other !== write) this.link(write, other);
    return this.propagate();
  }

  /** Creates a checkpoint to which {@link undo} can roll back. */
  mark(): number {
    return this.marks.push({ slots: this.changedSlots.length, links: this.linkTo.length }) - 1;
  }

  undo(mark: number): void {
    const { slots, links } = this.marks[mark] as { slots: number; links: number };
    this.marks.length = mark + 1;
    while (this.changedSlots.length > slots) {
      this.clocks[this.changedSlots.pop() as number] = this.changedFrom.pop() as number;
    }
    while (this.linkTo.length > links) {
      this.firstLink[this.linkFrom.pop() as number] = this.linkNext.pop() as number;
      this.linkTo.pop();
      this.causeFrom.pop();
      this.causeTo.pop();
    }
    for (const op of this.dirty) this.isDirty[op] = 0;
    this.dirty.length = 0;
    this.contradiction = false;
  }

  private propagate(): boolean {
    for (let head = 0; head < this.dirty.length && !this.contradiction; head++) {
      if (head % PULSE === 0) this.pulse();
      const op = this.dirty[head] as number;
      this.isDirty[op] = 0;
      const next = this.at(this.chain[op] as number, (this.index[op] as number) + 1);
      if (next >= 0) this.join(next, op);
      for (let link = this.firstLink[op] as number; link >= 0; link = this.linkNext[link] as number) {
        this.join(this.linkTo[link] as number, op);
      }
    }
    for (const op of this.dirty) this.isDirty[op] = 0;
    this.dirty.length = 0;
    return !this.contradiction;
  }

  /** Records that `left` comes before `right`. */
  private link(left: number, right: number, causeFrom = -1, causeTo = -1): void {
    if (this.comesBefore(left, right)) return;
    this.causeFrom.push(causeFrom);
    this.causeTo.push(causeTo);
    this.linkNext.push(this.firstLink[left] as number);
    this.linkFrom.push(left);
    this.firstLink[left] = this.linkTo.push(right) - 1;
    this.join(right, left);
  }

  /** Adds `left` and everything before it to the operations before `right`. */
  private join(right: number, left: number): void {
    const { clocks, width } = this;
    const [from, to] = [left * width, right * width];
    const own = this.chain[left] as number;
    const grown: number[] = [];
    for (let chain = 0; chain < width; chain++) {
      const count = chain === own ? (this.index[left] as number) + 1 : (clocks[from + chain] as number);
      const known = clocks[to + chain] as number;
      if (count <= known) continue;
      this.changedSlots.push(to + chain);
      this.changedFrom.push(known);
      clocks[to + chain] = count;
      grown.push(chain);
    }
    if (grown.length === 0) return;
    if ((clocks[to + (this.chain[right] as number)] as number) > (this.index[right] as number)) {
      this.contradicts(right, right);
      return;
    }
    if (this.isDirty[right] === 0) {
      this.isDirty[right] = 1;
      this.dirty.push(right);
    }
    this.derive(right, grown);
  }

  /** Applies the two rules to the new predecessors of `op`, which are in the chains `grown`. */
  private derive(op: number, grown: readonly number[]): void {
    const { seen, history, width } = this;
    const version = seen.of[op] as number;
    if (version < 0) return;
    const key = history.key[op] as number;
    const makes = seen.maker[version] === op;
    const observed = makes ? (seen.previous[version] as number) : version;
    for (const chain of grown) {
      if (this.contradiction) return;
      const positions = this.writes[key * width + chain] as readonly number[];
      const position = positions[countBelow(positions, this.needed(op, chain)) - 1];
      if (position === undefined) continue;
      const write = this.at(chain, position);
      const written = seen.of[write] as number;
      if (observed >= 0 && written !== observed) {
        const maker = seen.maker[observed] as number;
        if (maker < 0) this.contradicts(write, op);
        else this.link(write, maker, write, op);
      }
      if (makes && !this.contradiction) this.linkReaders(written, op, write);
    }
  }

  /**
   * Adds that the readers of a version come before a later write. @param maker the operation that wrote the version and
   * comes before the write; −1 for the initial version
   */
  private linkReaders(version: number, write: number, maker = -1): void {
    for (const seer of this.seen.readers[version] as readonly number[]) {
      if (seer !== write) this.link(seer, write, maker, maker < 0 ? -1 : write);
    }
  }

  private contradicts(left: number, right: number): void {
    this.contradiction = true;
    this.conflict ??= [left, right];
  }

  /**
   * The operations that prove the contradiction found by {@link saturate}; empty if there are too many. They are the
   * operations on a shortest path from an operation to itself, or from a write to a read of the initial value, plus
   * those from which the path's links were derived.
   */
  explain(): number[] {
    if (this.conflict === undefined) return [];
    const operations = new Set<number>();
    const explained = new Set<number>();
    const open: [from: number, to: number, before: number][] = [[...this.conflict, this.linkTo.length]];
    for (let next = open.pop(); next !== undefined; next = open.pop()) {
      for (const link of this.way(...next)) {
        if (explained.has(link)) continue;
        if (explained.add(link).size > MOST_STEPS) return [];
        operations.add(this.linkFrom[link] as number).add(this.linkTo[link] as number);
        const cause = this.causeFrom[link] as number;
        if (cause >= 0) {
          operations.add(cause).add(this.causeTo[link] as number);
          open.push([cause, this.causeTo[link] as number, link]);
        }
      }
      operations.add(next[0]).add(next[1]);
    }
    return [...operations];
  }

  /** The links of a shortest path from `from` to `to`, using only links that were added before the link `before`. */
  private way(from: number, to: number, before: number): number[] {
    const arrivedBy = new Map<number, number>();
    const previous = new Map<number, number>();
    const passed = new Uint8Array(this.history.size);
    let level = [from];
    while (level.length > 0) {
      const later: number[] = [];
      for (let op = level.pop(); op !== undefined; op = level.pop()) {
        if (passed[op] === 1) continue;
        passed[op] = 1;
        const visit = (next: number, link: number): boolean => {
          if (next !== to && previous.has(next) && (link >= 0 || passed[next] === 1)) return false;
          previous.set(next, op as number);
          arrivedBy.set(next, link);
          return next === to;
        };
        const next = this.at(this.chain[op] as number, (this.index[op] as number) + 1);
        if (next >= 0) {
          if (visit(next, -1)) return this.trace(from, to, previous, arrivedBy);
          level.push(next);
        }
        for (let link = this.firstLink[op] as number; link >= 0; link = this.linkNext[link] as number) {
          if (link >= before) continue;
          const target = this.linkTo[link] as number;
          if (passed[target] === 1 && target !== to) continue;
          if (visit(target, link)) return this.trace(from, to, previous, arrivedBy);
          later.push(target);
        }
      }
      level = later;
    }
    return [];
  }

  private trace(
    from: number,
    to: number,
    previous: ReadonlyMap<number, number>,
    arrivedBy: ReadonlyMap<number, number>,
  ): number[] {
    const links: number[] = [];
    let op = to;
    do {
      const link = arrivedBy.get(op) as number;
      if (link >= 0) links.push(link);
      op = previous.get(op) as number;
    } while (op !== from);
    return links;
  }
}

/** The versions of all keys, with consecutive numbers. */
export interface SeenVersions {
  /** For each operation: the version that it made or read; or {@link FAILED_CAS}, or {@link UNSEEN_EFFECT}. */
  readonly of: Int32Array;
  readonly not: Int32Array;
  readonly maker: readonly number[];
  readonly previous: readonly number[];
  /** For each version: the operations that read it without replacing it, and the compare-and-set that replaced it. */
  readonly readers: readonly (readonly number[])[];
  /** For each key: its initial version. */
  readonly initial: readonly number[];
}
