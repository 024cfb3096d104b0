import { DEADLINE_CHECK_MASK, type DeadlineCheck, noDeadline } from '../budget/deadline.js';
import { NEVER } from '../model.js';

/** Operations that contradict each other. */
export interface ZoneConflict {
  readonly operations: readonly number[];
}

export interface ZoneOptions {
  /** Expected number of values. */
  readonly capacity: number;
  /**
   * If given, the tracker stores in it, for each read, the previous read of the same value, and it never frees
   * clusters. Needed to build a linearization.
   */
  readonly earlierRead?: Int32Array;
  /** Called for every value that can no longer be read. Its number may then be reused. */
  readonly over?: (value: number) => void;
  /** Called while arrays for a linearization are created. It may throw to end the work. */
  readonly pulse?: DeadlineCheck;
}

const NONE = -1;

/** An array with one number for each cluster. */
type Column = Int32Array;

/**
 * Decides, event by event, a register on which no value is written again while it can still be read. The method is that
 * of Gibbons & Korach, "Testing shared memories" (1997), online as in Golab, Li & Shah, "Analyzing consistency
 * properties for fun and profit" (2011). It is extended to handle chains of compare-and-sets and to drop old values.
 *
 * In a linearization, all operations of a value (its members) are adjacent. So value A comes before B as soon as some
 * member of A returned before some member of B was called. With l the earliest return and h the latest call of a
 * value's members, this is l(A) < h(B); the span between l and h is the value's zone. A history is linearizable exactly
 * if no two values come before each other, and no operation returns before the value that it found was written. A
 * successful compare-and-set puts its value right after the expected one. Such values form one chain with one zone, in
 * which no member may return before an earlier one is called.
 *
 * Only the return of a member increases h, and l is fixed by the first return. So a violation is found at the very
 * return that makes the history illegal.
 *
 * Let m be the earliest call of an operation that has not returned. Every operation still to be checked was called at m
 * or later. So a value A can be dropped once some B has l(A) < h(B) and l(B) < m: any operation that found A from then
 * on would contradict B. Memory thus grows with concurrency, not with the length of the history.
 */
export class ZoneTracker {
  /** For each value that can still be read (its write was called): its cluster. */
  private clusterOf: Int32Array;

  // A cluster is a value with the operation that wrote it and those that read it.
  private clusters = 0;
  private readonly freeClusters: number[] = [];
  private value: Column;
  /** The operation that wrote the value. NONE for the initial value. */
  private writer: Column;
  private writerCall: Column;
  /** For a value written by a compare-and-set: the value that it replaced. Otherwise NONE. */
  private replaces: Column;
  /** Earliest return of a member, and that member. NEVER until there is one. */
  private earliestReturn: Column;
  private earliestReturner: Column;
  /** Latest call of a member that is known to have happened, and that member. NONE until there is one. */
  private latestCall: Column;
  private latestCaller: Column;
  /** The last read that was added. {@link ZoneOptions.earlierRead} links to the earlier ones. */
  private lastRead: Column;
  /**
   * The cluster's chain. NONE until the register has certainly held the value: until its write returned or an operation
   * found it.
   */
  private chainOf: Column;
  private previous: Column;
  private next: Column;

  // A chain is a series of clusters that must be adjacent: each one after the first was written by a compare-and-set
  // that expected the previous one. Most chains have one cluster.
  private chains = 0;
  private readonly freeChains: number[] = [];
  private first: Column;
  private last: Column;
  /**
   * For each chain: `from` is the earliest return and `to` the latest call, the two ends of its zone. `earliest` and
   * `latest` are the clusters that these events belong to.
   */
  private from: Column;
  private to: Column;
  private earliest: Column;
  private latest: Column;

  /** Chains that a later operation may still contradict. */
  private active: number[] = [];
  /**
   * `seen`: the number of values that can still be read. `collectAt`: the value of `seen` at which {@link collect} next
   * looks for values to drop.
   */
  private seen = 0;
  private collectAt = 0;
  /**
   * The recursion stack of {@link appear}: clusters that are about to join the chain of the value that they replaced.
   */
  private readonly appearing: number[] = [];
  private readonly forgets: boolean;

  constructor(private readonly options: ZoneOptions) {
    const capacity = options.capacity + 1;
    const { pulse = noDeadline } = options;
    const column = () => {
      pulse();
      return new Int32Array(capacity);
    };
    this.forgets = options.earlierRead === undefined;
    this.clusterOf = column().fill(NONE);
    this.value = column();
    this.writer = column();
    this.writerCall = column();
    this.replaces = column();
    this.earliestReturn = column();
    this.earliestReturner = column();
    this.latestCall = column();
    this.latestCaller = column();
    this.lastRead = column();
    this.chainOf = column();
    this.previous = column();
    this.next = column();
    this.first = column();
    this.last = column();
    this.from = column();
    this.to = column();
    this.earliest = column();
    this.latest = column();
    const initial = this.newCluster(0, NONE, NONE, NONE);
    this.earliestReturn[initial] = -1;
    this.active.push(this.begin(initial));
  }

  /**
   * Records the call of a write. Returns false if an earlier write of the same value can still be read, because reads
   * of the two writes could not be told apart.
   */
  callWrite(op: number, value: number, replaces: number, rank: number): boolean {
    if (this.has(value)) return false;
    this.newCluster(value, op, rank, replaces);
    return true;
  }

  returnWrite(op: number, value: number, call: number, rank: number): ZoneConflict | undefined {
    return this.include(this.clusterOf[value] as number, op, call, rank);
  }

  returnRead(op: number, value: number, call: number, rank: number): ZoneConflict | undefined {
    // The value was never written, or it was gone before this read was called.
    if (!this.has(value)) return conflictOf([op]);
    const cluster = this.clusterOf[value] as number;
    if (this.options.earlierRead) this.options.earlierRead[op] = this.lastRead[cluster] as number;
    this.lastRead[cluster] = op;
    return this.include(cluster, op, call, rank);
  }

  /** Whether the register may hold the value now: its write was called, and it was not dropped. */
  has(value: number): boolean {
    return value < this.clusterOf.length && this.clusterOf[value] !== NONE;
  }

  /**
   * Whether the register surely held another value than `value` at some moment between `call` and `rank`. False if this
   * is unknown.
   */
  heldOther(value: number, call: number, rank: number): boolean {
    if (!this.has(value)) return true;
    const cluster = this.clusterOf[value] as number;
    if (call < (this.writerCall[cluster] as number)) return true;
    const chain = this.chainOf[cluster] as number;
    if (chain === NONE) return false;
    const from = this.from[chain] as number;
    for (const other of this.active) {
      if (other !== chain && from < (this.to[other] as number) && (this.from[other] as number) < rank) return true;
    }
    for (let next = this.next[cluster] as number; next !== NONE; next = this.next[next] as number) {
      if ((this.earliestReturn[next] as number) < rank) return true;
    }
    return false;
  }

  /** The only value that the register can hold, if no operation is running; `undefined` if there are several. */
  get onlyValue(): number | undefined {
    this.collectAt = 0;
    this.collect(NEVER);
    return this.active.length === 1 ? this.value[this.last[this.active[0] as number] as number] : undefined;
  }

  /**
   * Drops values that can no longer be read, if there may be enough of them.
   *
   * @param m the earliest call of an operation that has not returned
   */
  collect(m: number): void {
    const { active, from, to } = this;
    if (this.seen < this.collectAt) return;
    // Find `latest`, the latest call among the chains with a return before m. A chain whose first return precedes that
    // call can no longer be read.
    //
    // `latestChain` cannot be compared with its own call, so it is compared with `second`, the latest call among the
    // chains after it. Chains with an earlier first return are ignored for `second`: they come before `latestChain`, so
    // they cannot also come after it.
    let latest = -1;
    let latestChain = NONE;
    let second = -1;
    for (const chain of active) {
      if ((from[chain] as number) >= m) continue;
      const call = to[chain] as number;
      if (call > latest) {
        latest = call;
        latestChain = chain;
      } else if (call > second) second = call;
    }
    let kept = 0;
    for (const chain of active) {
      const over = (from[chain] as number) < (chain === latestChain ? second : latest);
      if (over) this.dropUpTo(this.last[chain] as number);
      else this.dropEarlyMembers(chain, m);
      if (over && (from[chain] as number) < m) this.endChain(chain);
      else active[kept++] = chain;
    }
    active.length = kept;
    this.collectAt = this.seen + (this.seen >> 1) + 8;
  }

  /**
   * Builds a linearization from the operations of all values that the register surely held. Forward zones (from < to)
   * are disjoint, and are emitted in time order. Each backward zone (from > to) is emitted at a single moment between
   * forward zones.
   */
  linearization(size: number, pulse: DeadlineCheck = noDeadline): number[] {
    const { from, to } = this;
    const forward: number[] = [];
    const backward: number[] = [];
    // Split the chains into forward and backward zones. Both lists keep the chains' order, which is that of their first
    // returns.
    //
    // Keeping this order may push a backward zone behind a forward zone, when the previous backward zone is there. That
    // is allowed, because both backward zones have their first return after the end of the forward zone.
    for (let chain = 0; chain < this.chains; chain++) {
      if ((chain & DEADLINE_CHECK_MASK) === 0) pulse();
      ((from[chain] as number) < (to[chain] as number) ? forward : backward).push(chain);
    }
    const order: number[] = [];
    order.length = size;
    let filled = 0;
    let next = 0;
    for (let index = 0; index < forward.length; index++) {
      if ((index & DEADLINE_CHECK_MASK) === 0) pulse();
      const zone = forward[index] as number;
      while (next < backward.length && (to[backward[next] as number] as number) < (from[zone] as number))
        filled = this.writeChain(backward[next++] as number, order, filled);
      filled = this.writeChain(zone, order, filled);
    }
    while (next < backward.length) filled = this.writeChain(backward[next++] as number, order, filled);
    order.length = filled;
    return order;
  }

  private writeChain(chain: number, order: number[], start: number): number {
    let filled = start;
    const earlierRead = this.options.earlierRead as Int32Array;
    for (let cluster = this.first[chain] as number; cluster !== NONE; cluster = this.next[cluster] as number) {
      if (this.writer[cluster] !== NONE) order[filled++] = this.writer[cluster] as number;
      const firstRead = filled;
      for (let read = this.lastRead[cluster] as number; read >= 0; read = earlierRead[read] as number) {
        order[filled++] = read;
      }
      // The reads are linked newest first. Reverse them: the order of their returns respects real time.
      for (let low = firstRead, high = filled - 1; low < high; low++, high--) {
        const read = order[low] as number;
        order[low] = order[high] as number;
        order[high] = read;
      }
    }
    return filled;
  }

  /** Finds the chain's last cluster that was certainly held before m, and drops the clusters before it. */
  private dropEarlyMembers(chain: number, m: number): void {
    let surely = this.last[chain] as number;
    while (surely !== NONE && (this.earliestReturn[surely] as number) >= m) surely = this.previous[surely] as number;
    if (surely === NONE || this.previous[surely] === NONE) return;
    const dropped = this.previous[surely] as number;
    this.dropUpTo(dropped);
    if (!this.forgets) return;
    // Free the dropped clusters. The chain no longer needs them, because the ends of its zone are stored separately.
    this.previous[surely] = NONE;
    for (let cluster = dropped; cluster !== NONE; ) {
      const before = this.previous[cluster] as number;
      this.freeClusters.push(cluster);
      cluster = before;
    }
    this.first[chain] = surely;
  }

  /** Drops this cluster and those before it, because their values can no longer be read. */
  private dropUpTo(last: number): void {
    for (let cluster = last; cluster !== NONE; cluster = this.previous[cluster] as number) {
      const value = this.value[cluster] as number;
      if (this.clusterOf[value] !== cluster) return;
      this.clusterOf[value] = NONE;
      this.seen--;
      this.options.over?.(value);
    }
  }

  private endChain(chain: number): void {
    if (!this.forgets) return;
    this.freeChains.push(chain);
    for (let cluster = this.first[chain] as number; cluster !== NONE; cluster = this.next[cluster] as number) {
      this.freeClusters.push(cluster);
    }
  }

  private newCluster(value: number, writer: number, writerCall: number, replaces: number): number {
    const cluster = this.freeClusters.pop() ?? this.clusters++;
    if (cluster >= this.value.length || value >= this.clusterOf.length) this.grow(value);
    this.seen++;
    this.clusterOf[value] = cluster;
    this.value[cluster] = value;
    this.writer[cluster] = writer;
    this.writerCall[cluster] = writerCall;
    this.replaces[cluster] = replaces;
    this.earliestReturn[cluster] = NEVER;
    this.earliestReturner[cluster] = writer;
    this.latestCall[cluster] = -1;
    this.latestCaller[cluster] = writer;
    this.lastRead[cluster] = NONE;
    this.chainOf[cluster] = NONE;
    this.previous[cluster] = NONE;
    this.next[cluster] = NONE;
    return cluster;
  }

  private grow(value: number): void {
    const length = Math.max(2 * this.value.length, 2 * value);
    const larger = (column: Column) => {
      const copy = new Int32Array(length);
      copy.set(column);
      return copy;
    };
    const known = this.clusterOf.length;
    this.clusterOf = larger(this.clusterOf).fill(NONE, known);
    this.value = larger(this.value);
    this.writer = larger(this.writer);
    this.writerCall = larger(this.writerCall);
    this.replaces = larger(this.replaces);
    this.earliestReturn = larger(this.earliestReturn);
    this.earliestReturner = larger(this.earliestReturner);
    this.latestCall = larger(this.latestCall);
    this.latestCaller = larger(this.latestCaller);
    this.lastRead = larger(this.lastRead);
    this.chainOf = larger(this.chainOf);
    this.previous = larger(this.previous);
    this.next = larger(this.next);
    this.first = larger(this.first);
    this.last = larger(this.last);
    this.from = larger(this.from);
    this.to = larger(this.to);
    this.earliest = larger(this.earliest);
    this.latest = larger(this.latest);
  }

  /** Starts a chain with one cluster. There are never more chains than clusters. */
  private begin(cluster: number): number {
    const chain = this.freeChains.pop() ?? this.chains++;
    this.chainOf[cluster] = chain;
    this.first[chain] = cluster;
    this.last[chain] = cluster;
    this.from[chain] = this.earliestReturn[cluster] as number;
    this.to[chain] = this.latestCall[cluster] as number;
    this.earliest[chain] = cluster;
    this.latest[chain] = cluster;
    return chain;
  }

  /** Records the return of `op`, a member of the cluster. */
  private include(cluster: number, op: number, call: number, rank: number): ZoneConflict | undefined {
    let grown = this.chainOf[cluster] === NONE;
    if (grown) {
      const conflict = this.appear(cluster);
      if (conflict) return conflict;
    }
    const chain = this.chainOf[cluster] as number;
    if (rank < (this.earliestReturn[cluster] as number)) {
      this.earliestReturn[cluster] = rank;
      this.earliestReturner[cluster] = op;
      if (rank < (this.from[chain] as number)) {
        this.from[chain] = rank;
        this.earliest[chain] = cluster;
      }
    }
    if (call > (this.latestCall[cluster] as number)) {
      this.latestCall[cluster] = call;
      this.latestCaller[cluster] = op;
      for (let later = this.last[chain] as number; later !== cluster; later = this.previous[later] as number) {
        if ((this.earliestReturn[later] as number) < call) {
          return conflictOf([this.earliestReturner[later] as number, op, ...this.evidence(cluster, later)]);
        }
      }
      if (call > (this.to[chain] as number)) {
        this.to[chain] = call;
        this.latest[chain] = cluster;
        grown = true;
      }
    }
    return grown ? this.contradiction(chain) : undefined;
  }

  /** Records that the value was surely held. If a compare-and-set wrote it, the previous value was surely held too. */
  private appear(cluster: number): ZoneConflict | undefined {
    this.latestCall[cluster] = this.writerCall[cluster] as number;
    const replaced = this.replaces[cluster] as number;
    if (replaced === NONE) {
      this.active.push(this.begin(cluster));
      return undefined;
    }
    if (!this.has(replaced)) return conflictOf(this.allEvidence([...this.appearing, cluster]));
    const before = this.clusterOf[replaced] as number;
    if (this.chainOf[before] === NONE) {
      // These compare-and-sets form a cycle: each needs the value that another one writes.
      if (this.appearing.includes(before)) return conflictOf(this.allEvidence([...this.appearing, cluster]));
      this.appearing.push(cluster);
      const conflict = this.appear(before);
      this.appearing.pop();
      if (conflict) return conflict;
    }
    const rival = this.next[before] as number;
    if (rival !== NONE) return conflictOf(this.allEvidence([...this.appearing, cluster, rival]));
    const chain = this.chainOf[before] as number;
    this.chainOf[cluster] = chain;
    this.next[before] = cluster;
    this.previous[cluster] = before;
    this.last[chain] = cluster;
    if ((this.latestCall[cluster] as number) > (this.to[chain] as number)) {
      this.to[chain] = this.latestCall[cluster] as number;
      this.latest[chain] = cluster;
    }
    return undefined;
  }

  /** Looks for a chain that must come both before and after this one. */
  private contradiction(chain: number): ZoneConflict | undefined {
    const { active, from, to } = this;
    const start = from[chain] as number;
    const end = to[chain] as number;
    // The loop can stop early, because active chains are sorted by their first returns.
    for (let index = 0; index < active.length; index++) {
      const other = active[index] as number;
      if ((from[other] as number) >= end) break;
      if (start < (to[other] as number) && other !== chain) {
        return conflictOf([...this.zoneEvidence(chain), ...this.zoneEvidence(other)]);
      }
    }
    return undefined;
  }

  /** Operations that prove the ends of the zone, and that its clusters form a chain. */
  private zoneEvidence(chain: number): number[] {
    const earliest = this.earliest[chain] as number;
    const latest = this.latest[chain] as number;
    const [first, last] = this.follows(earliest, latest) ? [earliest, latest] : [latest, earliest];
    return [
      this.earliestReturner[earliest] as number,
      this.latestCaller[latest] as number,
      ...(this.forgets ? [] : this.evidence(first, last)),
    ];
  }

  /** Operations that prove that these clusters form a chain: the writes, and a read of each. */
  private evidence(first: number, last: number): number[] {
    const operations: number[] = [];
    for (let cluster = first; cluster !== NONE; cluster = this.next[cluster] as number) {
      operations.push(this.writer[cluster] as number, this.lastRead[cluster] as number);
      if (cluster === last) break;
    }
    return operations;
  }

  private allEvidence(clusters: readonly number[]): number[] {
    return clusters.flatMap((cluster) => this.evidence(cluster, cluster));
  }

  private follows(first: number, last: number): boolean {
    for (let cluster = first; cluster !== NONE; cluster = this.next[cluster] as number)
      if (cluster === last) return true;
    return false;
  }
}

function conflictOf(operations: readonly number[]): ZoneConflict {
  return { operations: [...new Set(operations)].filter((op) => op >= 0) };
}
