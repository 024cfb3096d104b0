import type { RunEvent } from '../core/history/events.js';
import type { NodeId } from '../core/kernel/ids.js';
import type { Micros } from '../core/kernel/units.js';

/** After this many rises a node has arrived in its term, and a drop no longer comes with that term. */
const SETTLED_RISES = 8;

/** So many rises in a new term may still be the last entries of the old one. */
const OLD_RISES = 2;

/** How much faster than on average a counter may grow right after an election. */
const BURST = 2;

/** One report in which a node's counter is lower than in the report before. */
export interface Drop {
  /** Whether it may be the counter's restart in a new term. A later report can set this: a term may be reported late. */
  withTerm: boolean;
  /** Whether it may be a restart in an old term, because a new process replays its log. That is no sign of such restarts. */
  readonly inReplay: boolean;
  /** Whether the new value is small enough to have been counted from zero. */
  readonly isLow: boolean;
}

/** A moment of the run, and how many operations had ended by then. */
interface Moment {
  readonly us: Micros;
  readonly ended: number;
}

/** The counter of one process. */
interface Counter {
  value: number;
  term: number;
  seen: Moment;
  /** Its latest change, and its latest one before the last report. */
  changed: Moment;
  changedBefore: Moment;
  /** The earliest possible start of the node's term. A node may report a term's first entries before it reports the term. */
  began: Moment;
  /** Rises since the last new term or drop. */
  rises: number;
  /** Terms in which the counter may still restart. A node that lags goes through each term that it has missed. */
  owed: number;
  /** Whether the process has restarted, and entered no new term since. */
  replays: boolean;
  /** The latest drop, until the counter has risen twice. */
  fresh: Drop | undefined;
  /** The highest value of any node when this one entered its term. Undefined once it has dropped, or passed that value. */
  ceiling: number | undefined;
  /** Whether it has entered a new term and cannot have restarted since. */
  kept: boolean;
  /** Whether it has also passed the ceiling, which speaks against restarts unless it still drops in this term. */
  wentOn: boolean;
}

/**
 * Tells a commit index from a counter that restarts with each term, such as the lower half of a ZooKeeper zxid, which an
 * adapter may report in its place.
 *
 * Not every restart shows as a drop: a node may be down during the election, or pass its old value between two reports. So
 * only a counter that provably went on in a new term speaks against restarts.
 */
export class RestartingCounter {
  private readonly counters = new Map<NodeId, Counter>();
  private readonly dropped = new Set<NodeId>();
  /** Whether a counter went on through a whole term. */
  private wentOn = false;
  private newestTerm = 0;
  /** Sums over all pairs of reports between which a counter rose. */
  private readonly risen = { by: 0, us: 0, ended: 0 };
  private readonly operations = { begun: 0, ended: 0 };

  observeOperation({ kind }: RunEvent): void {
    if (kind === 'invoke') this.operations.begun++;
    else if (kind === 'ok' || kind === 'fail' || kind === 'info') this.operations.ended++;
  }

  /**
   * @param term any number that grows with each new leader
   * @param isNewProcess a new process may replay its log, and so go through all terms again
   */
  observe(node: NodeId, value: number, term: number, timeUs: Micros, isNewProcess: boolean): Drop | undefined {
    const now = { us: timeUs, ended: this.operations.ended };
    if (term > this.newestTerm) {
      this.newestTerm = term;
      for (const { fresh } of this.counters.values()) if (fresh) fresh.withTerm = true;
    }
    const counter = this.counters.get(node);
    if (counter === undefined || isNewProcess) {
      const blank = { rises: 0, fresh: undefined, ceiling: undefined, kept: false, wentOn: false };
      this.wentOn ||= counter?.wentOn === true;
      const earliest = counter?.changedBefore ?? now;
      const times = { seen: now, changed: earliest, changedBefore: earliest, began: earliest };
      this.counters.set(node, {
        value,
        term,
        ...times,
        owed: counter ? term : 0,
        replays: counter !== undefined,
        ...blank,
      });
      return undefined;
    }
    if (term > counter.term) this.enter(counter, term, now);
    const drop = value < counter.value ? this.drop(counter, value, now) : undefined;
    if (drop) this.dropped.add(node);
    if (value > counter.value) this.rise(counter, value, now);
    counter.changedBefore = counter.changed;
    if (value !== counter.value) counter.changed = now;
    counter.value = value;
    counter.seen = now;
    return drop;
  }

  /** Whether these drops, with all else that the nodes reported, look like restarts in each term on all nodes. */
  explains(drops: readonly Drop[]): boolean {
    const steadfast = [...this.counters].filter(
      ([node, { kept, value }]) => kept && value > 0 && !this.dropped.has(node),
    );
    const wentOn = this.wentOn || [...this.counters.values()].some((counter) => counter.wentOn);
    const withTerm = drops.filter((drop) => drop.withTerm && !drop.inReplay);
    const low = withTerm.filter(({ isLow }) => isLow);
    return low.length > withTerm.length / 2 && !wentOn && steadfast.length < this.dropped.size;
  }

  private enter(counter: Counter, term: number, now: Moment): void {
    this.wentOn ||= counter.wentOn;
    counter.wentOn = false;
    counter.owed += term - counter.term;
    counter.term = term;
    counter.replays = false;
    counter.began = counter.changedBefore;
    counter.rises = 0;
    counter.ceiling = Math.max(...[...this.counters.values()].map(({ value }) => value));
    // A drop just before may have been the restart of this term.
    counter.kept = counter.fresh === undefined && counter.value > this.countable(counter.began, now);
  }

  private drop(counter: Counter, value: number, now: Moment): Drop {
    const began = counter.ceiling === undefined ? counter.changedBefore : counter.began;
    const isLow = value <= Math.max(counter.value / 2, this.countable(began, now));
    counter.fresh = { withTerm: counter.owed > 0 || counter.term < this.newestTerm, inReplay: counter.replays, isLow };
    counter.owed = Math.max(0, counter.owed - 1);
    counter.ceiling = undefined;
    counter.kept = false;
    if (counter.fresh.withTerm) counter.wentOn = false;
    counter.rises = 0;
    return counter.fresh;
  }

  private rise(counter: Counter, value: number, now: Moment): void {
    if (counter.ceiling !== undefined && value <= this.countable(counter.began, now)) counter.kept = false;
    counter.rises++;
    if (counter.rises > 1) counter.fresh = undefined;
    if (counter.rises > OLD_RISES && counter.ceiling !== undefined && value > counter.ceiling) {
      counter.wentOn = counter.kept;
      counter.ceiling = undefined;
    }
    if (counter.rises >= SETTLED_RISES) counter.owed = 0;
    this.risen.by += value - counter.value;
    this.risen.us += now.us - counter.seen.us;
    this.risen.ended += now.ended - counter.seen.ended;
  }

  /** The most that a counter can count in this time, by the clients' operations or, without any, by its pace so far. */
  private countable(from: Moment, to: Moment): number {
    const { by, us, ended } = this.risen;
    if (ended > 0) return BURST * Math.max(1, by / ended) * (this.operations.begun - from.ended + 1);
    return us > 0 ? BURST * (by / us) * (to.us - from.us) : Number.POSITIVE_INFINITY;
  }
}
