import type { RunEvent } from '../../../core/history/events.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';

/**
 * After this many increases of its counter, a node counts as settled in its term. A later drop is then no longer
 * attributed to the term change.
 */
const SETTLED_RISES = 8;

/** Up to this many increases at the start of a new term may still come from the last entries of the old term. */
const OLD_RISES = 2;

/** The factor by which a counter may grow faster than its average right after an election. */
const BURST = 2;

/** A counter that restarts in a new term is seldom next seen above its old value by at most this share of it. */
const SMALL_STEP = 1 / 8;

/** Within this many reports after its counter restarted, a node reports the new term, or the old leader steps down. */
const TERM_LAG = 4;

/** A report in which a node's counter is lower than in its previous report. */
export interface CounterDrop {
  /**
   * Whether the drop may be the counter's restart in a new term. This can be set later, because the new term may be
   * reported after the drop.
   */
  withTerm: boolean;
  /**
   * Whether the drop may come from a restarted process that replays old terms from its log. Such a drop is not evidence
   * for a restarting counter.
   */
  readonly inReplay: boolean;
  /** Whether the new value is small enough to have been counted from zero. */
  readonly isLow: boolean;
  /**
   * Whether no change of term can explain the drop: the node had no restart left from its terms so far, and both it and its
   * leader stayed in that term for {@link TERM_LAG} reports.
   */
  isWithinTerm?: boolean;
}

/** A moment of the run, and how many operations had ended by then. */
interface Moment {
  readonly us: Micros;
  readonly ended: number;
}

/** A drop that only a term that no node has reported yet could explain, and how often its node and a leader reported since. */
interface UnexplainedDrop {
  readonly drop: CounterDrop;
  ownReports: number;
  leaderReports: number;
}

/** The counter of one process. */
interface Counter {
  value: number;
  term: number;
  seen: Moment;
  /** `changed` is when the counter last changed. `changedBefore` is what `changed` was before the latest report. */
  changed: Moment;
  changedBefore: Moment;
  /** The earliest possible start of the node's term. A node may report a term's first entries before it reports the term. */
  began: Moment;
  /** Number of increases since the last new term or drop. */
  rises: number;
  /**
   * Number of term changes for which a drop may still come. It can exceed 1, because a lagging node goes through each
   * term that it has missed.
   */
  owed: number;
  /** An upper bound for {@link owed}: it includes the terms before the first report, and grows only with the term. */
  restartsLeft: number;
  /** Whether the process has restarted and has entered no new term since, so that it may be replaying its log. */
  replays: boolean;
  /** The latest drop. Cleared once the counter has increased twice. */
  fresh: CounterDrop | undefined;
  /**
   * The highest value of any node when this node entered its term. Undefined once the counter has dropped or passed
   * that value.
   */
  ceiling: number | undefined;
  /**
   * Whether the counter seems to have kept its value in a new term: it is too high to have been counted from zero since
   * the term began.
   */
  kept: boolean;
  /**
   * Whether the counter was {@link kept} and has also passed the {@link ceiling}. That is evidence against a restarting
   * counter, unless it still drops in this term.
   */
  wentOn: boolean;
  /** Whether the counter's first change in this term, if any, was a {@link SMALL_STEP} up from its old value. */
  resumed: boolean;
  /** Whether each report of this term was too high for a restart from zero since the report before. */
  unbroken: boolean;
  /** The term from which it entered this one. */
  formerTerm?: number;
  /** Whether it entered this term with a count, and without a recent drop. */
  hadCount?: boolean;
  /** Its latest drop in this term: from which value, when, and since when it could have counted anew. */
  fell?: { readonly from: number; readonly us: Micros; readonly began: Moment } | undefined;
}

/**
 * Distinguishes a real commit index from a counter that restarts with each term. An adapter may report such a counter
 * by mistake, for example the lower half of a ZooKeeper zxid.
 *
 * A missing drop proves nothing: a node may be down during the election, or its counter may pass its old value between
 * two reports. The evidence for a real commit index is therefore a counter that kept counting in a new term. One term
 * is enough if the value is too high to have been counted from zero. Otherwise, the terms in which it resumed just
 * above its old value are weighed against those in which it dropped. Nor is it a counter if it leaps back to its old value
 * after a drop, if it drops on a follower and not on its leader, or if it drops in the middle of a term.
 */
export class CounterResetDetector {
  private readonly counters = new Map<NodeId, Counter>();
  private readonly dropped = new Set<NodeId>();
  private readonly termsWithDrop = new Set<number>();
  /** For each term, the nodes whose counter resumed in it, and went on past all earlier values. */
  private readonly resumers = new Map<number, Set<NodeId>>();
  /** Whether any counter kept counting through a whole term, without a restart. */
  private wentOn = false;
  /** By term: what the counter of its leader did. Undefined if that shows nothing, as when it was 0 before. */
  private readonly leaders = new Map<number, 'dropped' | 'went-on' | undefined>();
  private droppedTwiceInTerm = false;
  private newestTerm = 0;
  private readonly unexplained = new Map<NodeId, UnexplainedDrop>();
  /**
   * Totals over all intervals between two reports in which a counter increased: the increase, the time, and the
   * operations that ended.
   */
  private readonly risen = { by: 0, us: 0, ended: 0 };
  private readonly operations = { begun: 0, ended: 0 };

  observeOperation({ kind }: RunEvent): void {
    if (kind === 'invoke') this.operations.begun++;
    else if (kind === 'ok' || kind === 'fail' || kind === 'info') this.operations.ended++;
  }

  /**
   * @param term any number that grows with each new leader
   * @param isNewProcess whether the node has restarted. A new process may replay its log, and so pass through all terms
   *   again.
   */
  observe(node: NodeId, value: number, term: number, timeUs: Micros, isNewProcess: boolean): CounterDrop | undefined {
    const now = { us: timeUs, ended: this.operations.ended };
    if (term > this.newestTerm) {
      this.newestTerm = term;
      this.unexplained.clear();
      for (const { fresh } of this.counters.values()) if (fresh) fresh.withTerm = true;
    }
    const counter = this.counters.get(node);
    if (counter === undefined || isNewProcess) {
      const blank = { rises: 0, fresh: undefined, ceiling: undefined, kept: false, wentOn: false, resumed: false };
      this.wentOn ||= counter?.wentOn === true;
      this.unexplained.delete(node);
      const earliest = counter?.changedBefore ?? now;
      const times = { seen: now, changed: earliest, changedBefore: earliest, began: earliest };
      this.counters.set(node, {
        value,
        term,
        ...times,
        owed: counter ? term : 0,
        restartsLeft: term,
        replays: counter !== undefined,
        unbroken: false,
        ...blank,
      });
      return undefined;
    }
    if (term > counter.term) this.enter(counter, term, now);
    const drop = value < counter.value ? this.drop(counter, value, now) : undefined;
    const earlier = this.unexplained.get(node);
    if (earlier) earlier.ownReports++;
    if (drop) {
      this.dropped.add(node);
      if (counter.restartsLeft > 0) counter.restartsLeft--;
      else if (!earlier && !drop.inReplay && term === this.newestTerm)
        this.unexplained.set(node, { drop, ownReports: 0, leaderReports: 0 });
    }
    if (value > counter.value) this.rise(node, counter, value, now);
    counter.changedBefore = counter.changed;
    if (value !== counter.value) counter.changed = now;
    counter.value = value;
    counter.seen = now;
    return drop;
  }

  /** Call it after {@link observe} for a node that leads. A counter restarts there first. */
  observeLeader(node: NodeId): void {
    const leader = this.counters.get(node);
    if (!leader) return;
    this.leaders.set(
      leader.term,
      leader.fell ? 'dropped' : leader.hadCount && leader.rises > 0 ? 'went-on' : undefined,
    );
    if (leader.term === this.newestTerm) {
      for (const each of this.unexplained.values())
        if (Math.min(++each.leaderReports, each.ownReports) >= TERM_LAG) each.drop.isWithinTerm = true;
    }
    if (!leader.unbroken || !(leader.kept || leader.resumed) || leader.term < this.newestTerm) return;
    // Wait for the follower's next report, which may bring the term that the drop belongs to.
    leader.wentOn ||= [...this.counters.values()].some(
      ({ term, formerTerm, fell, seen }) =>
        term === leader.term &&
        formerTerm === leader.formerTerm &&
        fell &&
        fell.from <= leader.value &&
        fell.us < seen.us,
    );
  }

  /**
   * Whether these drops, together with all other reports, look like a counter that restarts in each term on all nodes.
   *
   * @param wasTruncated whether a log has become shorter with such a drop
   */
  explains(drops: readonly CounterDrop[], wasTruncated: boolean): boolean {
    if (drops.some(({ isWithinTerm }) => isWithinTerm)) return false;
    // A leader's restart may go unseen, so drops on followers alone need a second sign.
    const leaders = [...this.leaders.values()];
    const hasSign = wasTruncated || this.droppedTwiceInTerm || leaders.filter((each) => each === 'went-on').length > 1;
    if (hasSign && leaders.length > 0 && !leaders.includes('dropped')) return false;
    const steadfast = [...this.counters].filter(
      ([node, { kept, value }]) => kept && value > 0 && !this.dropped.has(node),
    );
    const wentOn = this.wentOn || [...this.counters.values()].some((counter) => counter.wentOn);
    const withTerm = drops.filter((drop) => drop.withTerm && !drop.inReplay);
    const low = withTerm.filter(({ isLow }) => isLow);
    return (
      low.length > withTerm.length / 2 &&
      !wentOn &&
      steadfast.length < this.dropped.size &&
      this.resumedTerms() < this.termsWithDrop.size
    );
  }

  /** Counts the terms in which counters resumed and none dropped. One node is not enough: it may have been away. */
  private resumedTerms(): number {
    return [...this.resumers].filter(([term, nodes]) => nodes.size > 1 && !this.termsWithDrop.has(term)).length;
  }

  private enter(counter: Counter, term: number, now: Moment): void {
    this.wentOn ||= counter.wentOn;
    counter.wentOn = false;
    counter.owed += term - counter.term;
    counter.restartsLeft += term - counter.term;
    counter.formerTerm = counter.term;
    counter.term = term;
    counter.unbroken = counter.fresh === undefined;
    counter.hadCount = counter.unbroken && counter.value > 0;
    counter.fell = undefined;
    counter.replays = false;
    counter.began = counter.changedBefore;
    counter.rises = 0;
    counter.ceiling = Math.max(...[...this.counters.values()].map(({ value }) => value));
    // Set neither after a recent drop: a drop just before the term change may already have been this term's restart.
    counter.resumed = counter.fresh === undefined;
    counter.kept = counter.fresh === undefined && counter.value > this.countable(counter.began, now);
  }

  private drop(counter: Counter, value: number, now: Moment): CounterDrop {
    const began = counter.ceiling === undefined ? counter.changedBefore : counter.began;
    const isLow = value <= Math.max(counter.value / 2, this.countable(began, now));
    counter.fresh = { withTerm: counter.owed > 0 || counter.term < this.newestTerm, inReplay: counter.replays, isLow };
    counter.unbroken = false;
    this.droppedTwiceInTerm ||= counter.fell !== undefined;
    if (!counter.replays) counter.fell = { from: counter.value, us: now.us, began };
    this.termsWithDrop.add(counter.term);
    counter.owed = Math.max(0, counter.owed - 1);
    counter.ceiling = undefined;
    counter.kept = false;
    if (counter.fresh.withTerm) counter.wentOn = false;
    counter.rises = 0;
    return counter.fresh;
  }

  private rise(node: NodeId, counter: Counter, value: number, now: Moment): void {
    if (counter.ceiling !== undefined && value <= this.countable(counter.began, now)) counter.kept = false;
    if (value <= this.countable(counter.seen, now)) counter.unbroken = false;
    const { fell, fresh } = counter;
    if (fell && fresh && value >= fell.from && value > this.countable(fell.began, now)) {
      // The drop was no restart, so this term's restart may still come.
      counter.wentOn = true;
      counter.owed++;
    }
    if (counter.rises === 0 && value > counter.value * (1 + SMALL_STEP)) counter.resumed = false;
    counter.rises++;
    if (counter.rises > 1) counter.fresh = undefined;
    if (counter.rises > OLD_RISES && counter.ceiling !== undefined && value > counter.ceiling) {
      counter.wentOn = counter.kept;
      if (counter.resumed) this.resumers.set(counter.term, new Set(this.resumers.get(counter.term)).add(node));
      counter.ceiling = undefined;
    }
    if (counter.rises >= SETTLED_RISES) counter.owed = counter.restartsLeft = 0;
    this.risen.by += value - counter.value;
    this.risen.us += now.us - counter.seen.us;
    this.risen.ended += now.ended - counter.seen.ended;
  }

  /**
   * An upper bound on how far a counter can advance in this time. It is estimated from the clients' operations or,
   * without any, from the counter's rate so far.
   */
  private countable(from: Moment, to: Moment): number {
    const { by, us, ended } = this.risen;
    if (ended > 0) return BURST * Math.max(1, by / ended) * (this.operations.begun - from.ended + 1);
    return us > 0 ? BURST * (by / us) * (to.us - from.us) : Number.POSITIVE_INFINITY;
  }
}
