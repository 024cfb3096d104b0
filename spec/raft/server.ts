import { entryAt, firstDifference, firstKnown, type Log } from '../log.js';
import type { ChunkVariables } from './chunks.js';
import type { ChangesBookkeeping, Configuration, ConfigurationVariables } from './configurations.js';
import type { Disk } from './durability.js';
import type { ClocksBookkeeping, LeaseVariables } from './leases.js';
import type { PreVoteVariables } from './pre-vote.js';
import type { ReadsBookkeeping, ReadVariables } from './reads.js';
import type { RejoinVariables } from './rejoin.js';
import type { SessionsBookkeeping, StateMachineVariables } from './sessions.js';
import type { SnapshotVariables } from './snapshots.js';
import type { TransferVariables } from './transfer.js';

/** Variables of one server: those of ongardie/raft.tla (thesis, appendix B), and those of the modelled features. */
export interface Server
  extends Partial<PreVoteVariables>,
    Partial<SnapshotVariables>,
    Partial<ChunkVariables>,
    Partial<RejoinVariables>,
    Partial<StateMachineVariables>,
    Partial<ReadVariables>,
    Partial<LeaseVariables>,
    Partial<ConfigurationVariables>,
    Partial<TransferVariables>,
    Partial<Disk> {
  // Figure 2: persistent state on all servers.
  readonly currentTerm: number;
  readonly votedFor: number | null;
  readonly log: Log<Entry>;
  // Volatile state on all servers.
  readonly state: 'Follower' | 'PreCandidate' | 'Candidate' | 'Leader';
  readonly commitIndex: number;
  /** Only for a candidate: the servers that granted it their vote in the current term, in ascending order. */
  readonly votesGranted: readonly number[];
  /**
   * Only for a leader: for each server, the index of the next entry to send, and of the latest entry that the server
   * acknowledged.
   */
  readonly nextIndex: readonly number[];
  readonly matchIndex: readonly number[];
  /**
   * Only for a leader: for each server, whether a response is outstanding. As in Vanlightly/raft-tlaplus, a leader
   * waits for each response, except with the feature `pipelining`.
   */
  readonly pendingResponse: readonly boolean[];
}

/** A log entry. With a feature that changes the configuration, it may carry a new configuration. */
export interface Entry extends Partial<Configuration> {
  readonly term: number;
  /**
   * The entry's command. In a model it is a client's value, or null if the entry contains a configuration. In a trace
   * it is the command's digest.
   */
  readonly value: number | null;
  /**
   * Marks a placeholder for the last entry that a snapshot covers. The placeholder has that entry's term, and the
   * configuration as of that entry.
   */
  readonly covered?: true;
}

/** Variables of a bounded model that belong to no server: counters for its bounds, and the clients' knowledge. */
export interface Bookkeeping
  extends Partial<SessionsBookkeeping>,
    Partial<ReadsBookkeeping>,
    Partial<ClocksBookkeeping>,
    Partial<ChangesBookkeeping> {
  readonly elections: number;
  readonly restarts: number;
  /** For each value: `null` until a client requests it, then whether it was acknowledged. */
  readonly acked: readonly (boolean | null)[];
}

/** Index up to which the state machine has applied the log. Without `sessions`, entries are applied when committed. */
export function appliedIndex({ lastApplied, commitIndex }: Server): number {
  return lastApplied ?? commitIndex;
}

/** What survives a crash (Figure 2). */
export interface Persistent extends Pick<Server, 'currentTerm' | 'votedFor' | 'log'> {
  readonly snapshotIndex?: number | undefined;
}

/** The state on disk. Without `durability`, it is always the state in memory. */
export function diskOf(node: Server): Persistent {
  return node.disk ?? node;
}

/** Index up to which the current log survives a crash. */
export function durableIndexOf({ durableIndex, log }: Server): number {
  return durableIndex ?? log.length;
}

export function snapshotIndexOf({ snapshotIndex = 0 }: Pick<Persistent, 'snapshotIndex'>): number {
  return snapshotIndex;
}

export function sameEntry(left: Entry | undefined, right: Entry | undefined): boolean {
  if (left === undefined || right === undefined) return left === right;
  if (left.term !== right.term) return false;
  return left.covered || right.covered || (left.value === right.value && sameConfiguration(left, right));
}

export function sameConfiguration(left: Partial<Configuration>, right: Partial<Configuration>): boolean {
  return (
    sameServers(left.configuration, right.configuration) &&
    sameServers(left.next, right.next) &&
    sameServers(left.learners, right.learners)
  );
}

export function sameServers(left: readonly number[] | undefined, right: readonly number[] | undefined): boolean {
  return left === right || `${left}` === `${right}`;
}

/** The first index up to `end` at which two logs differ. */
export function difference(left: Log<Entry>, right: Log<Entry>, end: number): number | undefined {
  return firstDifference(left, right, end, sameEntry);
}

/**
 * The first index at which the log does not match `entries`, which start at index `from`. Forgotten entries cannot be
 * compared, and are skipped.
 */
export function firstLacking(log: Log<Entry>, from: number, entries: readonly Entry[]): number | undefined {
  for (let index = Math.max(from, firstKnown(log)); index < from + entries.length; index++) {
    if (!sameEntry(entryAt(log, index), entries[index - from])) return index;
  }
  return undefined;
}

/** The term of the entry at an index; 0 if the log has none there. */
export function termAt(log: Log<Entry>, index: number): number {
  return entryAt(log, index)?.term ?? 0;
}

/** The end of a log, as a candidate describes it. */
export function endOf(log: Log<Entry>): { readonly lastLogTerm: number; readonly lastLogIndex: number } {
  return { lastLogTerm: termAt(log, log.length), lastLogIndex: log.length };
}

/**
 * Whether a leader has committed an entry of its term. Before that, its commitIndex may be too low (§8, thesis §6.4).
 */
export function committedInTerm({ log, commitIndex, currentTerm }: Server): boolean {
  return termAt(log, commitIndex) === currentTerm;
}

/** The numbers from `first` to `last`. */
export function range(first: number, last: number): number[] {
  return Array.from({ length: Math.max(0, last - first + 1) }, (_, position) => first + position);
}

/** All servers except `self`, including those outside the configuration. */
export function peersOf({ matchIndex }: Server, self: number): number[] {
  return [...matchIndex.keys()].filter((server) => server !== self);
}

export function ascending(servers: readonly number[]): number[] {
  return [...servers].sort((left, right) => left - right);
}
