import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { Voters } from '../voters.js';
import { LatestState } from './latest-state.js';
import { ancestorAt, type Cell } from './log-tree.js';

/** The reaction that the last received message demands. The node's next step shows whether it complies. */
export interface Duty {
  /** `vote`: vote for the sender once in its term. `ignore`: do not even enter the message's term. */
  readonly kind: 'enter-term' | 'vote' | 'ignore';
  readonly term: number;
  readonly from: NodeId;
  readonly timeUs: Micros;
}

/** The state of one node, as far as its trace was read. */
export class RaftNode {
  started = false;
  /** Whether its current process found a state on disk that an earlier one had left. */
  recovered = false;
  term = 0;
  leading = false;
  commitIndex = 0;
  applied = 0;
  /** The vote of the current term, durable or not. */
  votedFor: NodeId | null = null;
  /** Term, vote and end of the log at the latest sync. */
  durableTerm = 0;
  durableVote: NodeId | null = null;
  durable: Cell;
  /** Index of the entry without which its current disk must not vote, because an earlier disk is lost; 0 if none is. */
  joinedIndex = 0;
  /** Latest {@link joinedIndex} of any start: each lost disk has a higher one. */
  latestJoinedIndex = 0;
  /** Index up to which the current log is durable. `durable` is the entry there, unless a snapshot hides it. */
  durableIndex = 0;
  /** Term of the last received message if it was an AppendEntries; otherwise 0. */
  appendTerm = 0;
  /** Highest index that it acknowledged to a leader, and the term in which it did. */
  ackedIndex = 0;
  ackedTerm = 0;
  /** Time at which its current process started. */
  startedUs: Micros = Number.NaN;
  /** Time at which it last heard from a leader of its term, or may have before a restart. */
  heardFromLeaderUs: Micros = Number.NEGATIVE_INFINITY;
  duty: Duty | null = null;
  /** State after the last entry that it applied, and state of its latest snapshot, which may be much older. */
  readonly appliedState: LatestState;
  readonly snapshotState: LatestState;
  /** Whether it has yet to answer a pre-vote request of each node, by place in the cluster. */
  readonly unanswered: boolean[];
  /** Nodes that granted it their votes in this candidacy, by place in the cluster. */
  readonly granted: boolean[];
  /** Number of messages by which voters granted their votes in this candidacy, including duplicates. */
  grants = 0;
  /** Highest index that each follower acknowledged in this leadership, by place in the cluster. */
  readonly acknowledged: number[];
  /** The last entry that a snapshot covers, and the entries after it. */
  private base: Cell;
  private cells: Cell[] = [];
  /** Index of the base before the latest compaction. A crash may undo that compaction, because it may not be durable. */
  durableBaseIndex = 0;

  constructor(
    readonly id: NodeId,
    readonly place: number,
    clusterSize: number,
    root: Cell,
  ) {
    this.appliedState = new LatestState(id);
    this.snapshotState = new LatestState(id);
    this.base = root;
    this.durable = root;
    this.unanswered = new Array<boolean>(clusterSize).fill(false);
    this.granted = new Array<boolean>(clusterSize).fill(false);
    this.acknowledged = new Array<number>(clusterSize).fill(0);
  }

  get baseIndex(): number {
    return this.base.index;
  }

  /** The nodes that decide, in its opinion. */
  get voters(): Voters {
    return this.last.voters;
  }

  get last(): Cell {
    return this.cells[this.cells.length - 1] ?? this.base;
  }

  /** The node starts with an empty disk. It was no member when it lost the earlier one, so nobody relied on that. */
  loseDisk(root: Cell): void {
    this.durable = root;
    this.durableTerm = 0;
    this.durableVote = null;
    this.ackedIndex = 0;
    this.ackedTerm = 0;
  }

  /** Undefined if a snapshot covers the entry, or if the log ends before `index`. */
  cellAt(index: number): Cell | undefined {
    return index === this.base.index ? this.base : this.cells[index - this.base.index - 1];
  }

  /** Replaces the log by one that has no entries after `base`. */
  reset(base: Cell): void {
    this.durableBaseIndex = Math.min(this.base.index, base.index);
    this.base = base;
    this.cells = [];
  }

  push(cell: Cell): void {
    this.cells.push(cell);
  }

  /** Drops the entries from `from` on, which must be after the base. */
  truncate(from: number): void {
    this.cells.length = from - this.base.index - 1;
    this.becomeDurable(this.durableIndex);
  }

  /** The log is durable up to `index`, or up to its end if it is shorter. */
  becomeDurable(index: number): void {
    this.durableIndex = Math.min(index, this.last.index);
    this.durable = this.cellAt(this.durableIndex) ?? ancestorAt(this.base, this.durableIndex) ?? this.durable;
  }

  /** Drops the entries that a snapshot up to `index` covers. */
  compact(index: number): void {
    const base = this.cellAt(index);
    if (base === undefined) return;
    this.cells.splice(0, index - this.base.index);
    this.durableBaseIndex = this.base.index;
    this.base = base;
  }

  /** Called when a candidacy or a process begins: earlier votes and acknowledgements do not count. */
  forgetPeers(): void {
    this.granted.fill(false);
    this.grants = 0;
    this.acknowledged.fill(0);
  }
}
