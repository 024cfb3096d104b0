import type { NodeId } from '../../kernel/ids.js';

/** A cluster's voters and learners (thesis §4). */
export interface Configuration {
  readonly voters: readonly NodeId[];
  /** In joint consensus, the voters of the next configuration. Decisions then need a majority of both. */
  readonly next?: readonly NodeId[] | undefined;
  /** Whether the cluster stays in this joint configuration until another membership change is requested. */
  readonly held?: boolean | undefined;
  /** Servers that get all entries but do not vote. */
  readonly learners?: readonly NodeId[] | undefined;
}

/** An entry in a trace. Equal digests mean equal commands. */
export interface EntryRef {
  readonly term: number;
  readonly digest: number;
  /** Present if the entry changes the configuration. */
  readonly configuration?: Configuration | undefined;
}

/**
 * How a read was answered without an entry in the log: after a majority confirmed the leader (thesis §6.4), by the
 * leader's lease (§6.4.1), or by any node from its own state, which may be old.
 */
export type ReadHow = 'read-index' | 'lease' | 'follower';

/**
 * Raft's steps, named as in the paper and in ongardie/raft.tla. `stateHash` is a hash of the whole state machine,
 * including the clients' sessions: a whole number below 2⁵³, in Assay's own nodes below 2³¹. Older traces lack it, and
 * also lack the steps `TakeSnapshot`, `ReadRequest`, `ServeRead`, `UseConfiguration` and those of leadership transfers.
 *
 * `configuration` is the snapshot's configuration, ignoring later entries. If it is absent, the initial one applies:
 * all nodes vote.
 */
export type RaftStep =
  /**
   * A process starts with the state that it recovered. `log` begins at `snapshotIndex + 1`.
   *
   * `joinedIndex` is present if the node lost its disk while it was not a member, and was added back at or before that
   * index. Until its log reaches that index, the node neither votes nor campaigns.
   */
  | {
      readonly name: 'InitState';
      readonly term: number;
      readonly votedFor: NodeId | null;
      readonly snapshotIndex: number;
      readonly snapshotTerm: number;
      readonly log: readonly EntryRef[];
      readonly stateHash?: number | undefined;
      readonly configuration?: Configuration | undefined;
      readonly joinedIndex?: number | undefined;
    }
  | { readonly name: 'UpdateTerm'; readonly term: number }
  | { readonly name: 'BecomeFollower'; readonly term: number; readonly leader: NodeId | null }
  | { readonly name: 'BecomePreCandidate'; readonly term: number }
  | { readonly name: 'BecomeCandidate'; readonly term: number }
  /** `voters`: the nodes that granted their votes, including the node itself. */
  | { readonly name: 'BecomeLeader'; readonly term: number; readonly voters: readonly NodeId[] }
  /** The node votes in `term`, perhaps for itself. */
  | { readonly name: 'Vote'; readonly term: number; readonly candidate: NodeId }
  /** `entries` replace the log from index `from` on. Leaders and followers both record this. */
  | { readonly name: 'Append'; readonly term: number; readonly from: number; readonly entries: readonly EntryRef[] }
  /** A sync completed: a power failure can no longer lose this state. */
  | { readonly name: 'Durable'; readonly term: number; readonly votedFor: NodeId | null; readonly lastIndex: number }
  | { readonly name: 'AdvanceCommit'; readonly term: number; readonly commitIndex: number; readonly leader: boolean }
  /** Entries from index `from` on were applied in order. `stateHash` is the hash after the last. */
  | {
      readonly name: 'Apply';
      readonly from: number;
      readonly entries: readonly EntryRef[];
      readonly stateHash?: number | undefined;
    }
  /** The node took a snapshot of its state after `index`. */
  | {
      readonly name: 'TakeSnapshot';
      readonly index: number;
      readonly term: number;
      readonly stateHash?: number | undefined;
    }
  /** The log up to `index` was dropped. A snapshot covers it. */
  | { readonly name: 'Compact'; readonly index: number; readonly term: number }
  /** A leader's snapshot replaced the state up to `index`. `log` has the entries that remain after it. */
  | {
      readonly name: 'InstallSnapshot';
      readonly index: number;
      readonly term: number;
      readonly log: readonly EntryRef[];
      readonly stateHash?: number | undefined;
      readonly configuration?: Configuration | undefined;
    }
  /**
   * A read arrived at a leader. It waits until a majority has answered the messages of `round` and `readIndex` is
   * applied. `read` identifies the read within this process. A read that is never served was redirected.
   */
  | {
      readonly name: 'ReadRequest';
      readonly term: number;
      readonly read: number;
      readonly readIndex: number;
      readonly round: number;
    }
  /** Reads were answered from the state after `index`. Reads by lease and by followers are served on arrival. */
  | {
      readonly name: 'ServeRead';
      readonly term: number;
      readonly how: ReadHow;
      readonly reads: readonly number[];
      readonly index: number;
    }
  /** The leader takes no more requests. It tells `target` to campaign once that node has its whole log (thesis §3.10). */
  | { readonly name: 'TransferLeadership'; readonly term: number; readonly target: NodeId }
  /** The transfer has not succeeded in time. The leader takes requests again. */
  | { readonly name: 'ResumeLeadership'; readonly term: number }
  /**
   * From now on, the node uses this configuration to count votes and replicas. A process begins with the initial one.
   */
  | { readonly name: 'UseConfiguration'; readonly configuration: Configuration }
  | { readonly name: 'Send'; readonly to: NodeId; readonly message: unknown }
  | { readonly name: 'Receive'; readonly from: NodeId; readonly message: unknown };
