import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { Voters } from '../voters.js';
import { LatestState } from './latest-state.js';
import { ancestorAt, type LinkedEntry } from './log-tree.js';

/** The reaction that the last received message demands. The node's next step shows whether it complies. */
export interface RequiredReaction {
  /** `vote`: enter the message's term and vote for the sender. `ignore`: do not even enter that term. */
  readonly kind: 'enter-term' | 'vote' | 'ignore';
  readonly term: number;
  readonly from: NodeId;
  readonly timeUs: Micros;
}

/** The state of one node, after the events of its trace that have been read so far. */
export class RaftNode {
  started = false;
  /** Whether the node's current process recovered state that an earlier process had left on disk. */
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
  durable: LinkedEntry;
  /** After losing a disk, the node must not vote until it has the entry at this index. 0 if it has lost no disk. */
  joinedIndex = 0;
  /** The highest {@link joinedIndex} of any of the node's starts. Each loss of a disk raises it. */
  latestJoinedIndex = 0;
  /** Index up to which the current log is durable. `durable` is the entry there, unless a snapshot hides it. */
  durableIndex = 0;
  /** Term of the last received message if it was an AppendEntries; otherwise 0. */
  appendTerm = 0;
  /** The highest index that the node acknowledged to a leader, and the term in which it did. */
  ackedIndex = 0;
  ackedTerm = 0;
  /** Time at which the node's current process started. */
  startedUs: Micros = Number.NaN;
  /** When the node last heard from a leader of its term, or may have done so before a restart. */
  heardFromLeaderUs: Micros = Number.NEGATIVE_INFINITY;
  duty: RequiredReaction | null = null;
  /**
   * The state machine's hash after the last applied entry, and its hash in the latest snapshot, which may be much
   * older.
   */
  readonly appliedState: LatestState;
  readonly snapshotState: LatestState;
  /** For each peer, by index in the cluster: whether this node has yet to answer its pre-vote request. */
  readonly unanswered: boolean[];
  /** For each peer, by index in the cluster: whether it has granted its vote in this candidacy. */
  readonly granted: boolean[];
  /** Number of vote-granting messages received in this candidacy, including duplicates. */
  grants = 0;
  /** For each follower, by index in the cluster: the highest log index that it acknowledged in this leadership. */
  readonly acknowledged: number[];
  /** The node's log: `base` is the last entry that its snapshot covers, and `cells` are the entries after it. */
  private base: LinkedEntry;
  private cells: LinkedEntry[] = [];
  /**
   * The index of `base` before the latest compaction. That compaction may not be durable yet, so after a crash the log
   * may begin here again.
   */
  durableBaseIndex = 0;

  constructor(
    readonly id: NodeId,
    readonly nodeIndex: number,
    clusterSize: number,
    root: LinkedEntry,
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

  /** The voters, according to this node's own log. */
  get voters(): Voters {
    return this.last.voters;
  }

  get last(): LinkedEntry {
    return this.cells[this.cells.length - 1] ?? this.base;
  }

  /**
   * Forgets what the node had synced and acknowledged, because it starts with an empty disk. It was not a member when
   * it lost the old disk, so no other node relied on that disk.
   */
  loseDisk(root: LinkedEntry): void {
    this.durable = root;
    this.durableTerm = 0;
    this.durableVote = null;
    this.ackedIndex = 0;
    this.ackedTerm = 0;
  }

  /** Undefined if a snapshot covers the entry, or if the log ends before `index`. */
  cellAt(index: number): LinkedEntry | undefined {
    return index === this.base.index ? this.base : this.cells[index - this.base.index - 1];
  }

  /** Replaces the log by one that has no entries after `base`. */
  reset(base: LinkedEntry): void {
    this.durableBaseIndex = Math.min(this.base.index, base.index);
    this.base = base;
    this.cells = [];
  }

  push(cell: LinkedEntry): void {
    this.cells.push(cell);
  }

  /** Drops the entries from `from` on, which must be after the base. */
  truncate(from: number): void {
    this.cells.length = from - this.base.index - 1;
    this.becomeDurable(this.durableIndex);
  }

  /** Marks the log as durable up to `index`, or up to its end if it is shorter. */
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
