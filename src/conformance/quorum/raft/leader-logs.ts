import { firstIndexWhere } from '../../../core/kernel/binary-search.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { type KnownEntry, KnownLog } from '../../raft/partial/known-log.js';
import type { Range } from '../../raft/partial/range.js';
import type { HeldEntry, WatchedNode } from './watched-node.js';

/** A leader is compared with this many earlier leaders, and as many later ones. */
const COMPARED = 50;

/**
 * What is known about one leader's log. A leader's log only grows, so all its messages of one term describe the same
 * log, in whatever order they were written.
 */
export class LeaderLog {
  log = KnownLog.unknown;
  /**
   * Whether `log` is unusable, because another node or process has led the same term or the leader has contradicted
   * itself.
   */
  isVoid = false;
  /**
   * The last entry of the leader's log at its election, according to its vote request. Reset to undefined if the
   * entries that it sends contradict that request.
   */
  elected: { readonly last: KnownEntry; readonly line: number } | undefined;
  /** The highest `leaderCommit` in its messages. */
  commitIndex = 0;
  /** The last entry up to `commitIndex` whose term is known. */
  committed: { readonly entry: KnownEntry; readonly line: number } | undefined;
  /** The highest index that each follower may have acknowledged before the leader moved to a later term. */
  readonly acknowledged = new Map<NodeId, number>();
  /** The same, as far as its answers say so for certain. */
  readonly confirmed = new Map<NodeId, number>();
  /** Whether another node has also acted as leader of this term. */
  hasRival = false;
  /** Whether this leader was already reported for a log that conflicts with another leader's. */
  differs = false;
  /** Whether this leader was already reported for lacking a committed entry. */
  isIncomplete = false;
  /** Whether this leader was already reported for committing another entry than another leader. */
  diverges = false;

  constructor(
    readonly term: number,
    readonly leader: NodeId,
    readonly process: number,
    /** The line of the leader's first message. */
    readonly line: number,
  ) {}

  /**
   * The last entry up to `index` whose term is known. Undefined if that entry has term 0, which marks a placeholder.
   */
  knownUpTo(index: number): KnownEntry | undefined {
    const last = Math.min(index, this.log.lastIndex.from);
    const { from, to } = this.log.termAt(last, this.term);
    const entry = from === to ? { index: last, term: from } : this.log.points.findLast((point) => point.index <= last);
    return entry?.term === 0 ? undefined : entry;
  }

  /**
   * The same as {@link elected}, but undefined until the entries that the leader sends have confirmed its vote request.
   */
  get start(): LeaderLog['elected'] {
    const last = this.elected?.last;
    if (last === undefined) return undefined;
    const isConfirmed = this.log.has(last) || this.log.has({ index: last.index + 1, term: this.term });
    return isConfirmed ? this.elected : undefined;
  }
}

/** The logs of all leaders. */
export class LeaderLogs {
  private readonly inOrder: LeaderLog[] = [];
  private readonly byTerm = new Map<number, LeaderLog>();

  add(log: LeaderLog): void {
    this.inOrder.splice(this.positionOf(log.term), 0, log);
    this.byTerm.set(log.term, log);
  }

  of(term: number): LeaderLog | undefined {
    return this.byTerm.get(term);
  }

  /** The log of the term's leader, unless it is void. */
  sound(term: number): LeaderLog | undefined {
    const log = this.byTerm.get(term);
    return log?.isVoid ? undefined : log;
  }

  allBefore(term: number): LeaderLog[] {
    return this.inOrder.slice(0, this.positionOf(term));
  }

  /** The nearest leaders of earlier terms, latest first. */
  before(term: number): LeaderLog[] {
    const position = this.positionOf(term);
    return this.inOrder.slice(Math.max(0, position - COMPARED), position).reverse();
  }

  /** The nearest leaders of later terms. */
  after(term: number): LeaderLog[] {
    const position = this.positionOf(term + 1);
    return this.inOrder.slice(position, position + COMPARED);
  }

  private positionOf(term: number): number {
    return firstIndexWhere(this.inOrder, (log) => log.term >= term);
  }

  /**
   * The possible terms of the entry at `index` in a leader's log. Also uses what is known of earlier leaders: up to an
   * entry of an earlier term, the log equals the log of that term's leader (§5.3).
   */
  termAt(leader: LeaderLog, index: number): Range {
    const own = leader.log.termAt(index, leader.term);
    if (own.from === own.to) return own;
    const later = leader.log.points.find((point) => point.index > index && point.term < leader.term);
    const earlier = later && this.sound(later.term);
    if (earlier === undefined) return own;
    const { from, to } = this.termAt(earlier, index);
    return from > own.to || to < own.from ? own : { from: Math.max(from, own.from), to: Math.min(to, own.to) };
  }

  /**
   * The holdings from before `term` that the node must still have in `term`, because no leader in between can have
   * overwritten them. Latest first.
   */
  kept(node: WatchedNode, term: number, holdings = node.holdings): HeldEntry[] {
    const isKeptBy = (leader: LeaderLog, { entry }: HeldEntry) => {
      if (!node.offered.has(leader.term)) return true;
      const { from, to } = this.termAt(leader, entry.index);
      return !leader.isVoid && from === entry.term && to === entry.term;
    };
    const isKept = (holding: HeldEntry) => {
      const since = this.inOrder.slice(this.positionOf(holding.term), this.positionOf(term + 1));
      return since.length <= COMPARED && since.every((leader) => isKeptBy(leader, holding));
    };
    return holdings.filter((holding) => holding.term < term && isKept(holding)).reverse();
  }
}
