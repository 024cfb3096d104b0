import type { NodeId } from '../../kernel/ids.js';
import type { Micros } from '../../kernel/units.js';

/** A request in a trace. Equal digests mean equal requests. */
export interface RequestRef {
  readonly client: string;
  readonly timestamp: number;
  readonly digest: string;
}

/** What a replica has recorded for one sequence number. */
export interface SlotRef {
  readonly sequence: number;
  /** The latest view in which the replica accepted a pre-prepare for this sequence number. */
  readonly view: number;
  readonly digest: string;
  /**
   * The latest view and digest with which the sequence number prepared, even if another pre-prepare was accepted later.
   * Null if it never prepared.
   */
  readonly prepared: { readonly view: number; readonly digest: string } | null;
}

/**
 * PBFT's steps, named as in the papers of Castro and Liskov. Digests are strings, and `stateHash` is as in Raft's
 * trace.
 *
 * Only the steps of honest replicas are judged. Once a replica has recorded a `Turn` with a behaviour, it may record
 * anything, even after it has turned honest again.
 */
export type PbftStep =
  /** A process starts with the state that it recovered. If `active` is false, it waits for `view` to begin. */
  | {
      readonly name: 'InitReplica';
      readonly view: number;
      readonly active: boolean;
      readonly stable: number;
      /** Digest of the state at the stable checkpoint. */
      readonly digest: string;
      readonly slots: readonly SlotRef[];
      readonly stateHash: number;
    }
  /**
   * The replica accepted a pre-prepare of the primary (§4.2), or one from the set O of a new view (§4.4). A primary
   * accepts its own pre-prepares. `requests` is null if the batch has not arrived yet.
   */
  | {
      readonly name: 'AcceptPrePrepare';
      readonly view: number;
      readonly sequence: number;
      readonly digest: string;
      readonly requests: readonly RequestRef[] | null;
    }
  /**
   * The requests of a missing batch arrived. The replica knew only its digest, from a pre-prepare or from replicas that
   * had executed it.
   */
  | { readonly name: 'AcceptBatch'; readonly digest: string; readonly requests: readonly RequestRef[] }
  /** The predicate prepared became true. `by`: the primary and the replicas whose prepares count, itself included. */
  | {
      readonly name: 'Prepared';
      readonly view: number;
      readonly sequence: number;
      readonly digest: string;
      readonly by: readonly NodeId[];
    }
  /** The predicate committed-local became true. `by`: the replicas whose commits count, itself included. */
  | {
      readonly name: 'CommittedLocal';
      readonly view: number;
      readonly sequence: number;
      readonly digest: string;
      readonly by: readonly NodeId[];
    }
  /** f+1 other replicas (`by`) say that they executed this batch, so a quorum committed it in a view that this replica is not in. */
  | {
      readonly name: 'LearnDecision';
      readonly sequence: number;
      readonly digest: string;
      readonly by: readonly NodeId[];
    }
  /** The replica executed a batch. `skipped` has the requests whose timestamp was executed before. */
  | {
      readonly name: 'Execute';
      readonly view: number;
      readonly sequence: number;
      readonly digest: string;
      readonly requests: readonly RequestRef[];
      readonly skipped: readonly RequestRef[];
      readonly stateHash: number;
    }
  | { readonly name: 'TakeCheckpoint'; readonly sequence: number; readonly digest: string }
  /** A quorum has the same checkpoint, so everything up to it may be dropped. */
  | {
      readonly name: 'StabilizeCheckpoint';
      readonly sequence: number;
      readonly digest: string;
      readonly by: readonly NodeId[];
    }
  /** The replica installed the state of a stable checkpoint from another replica. */
  | { readonly name: 'InstallState'; readonly sequence: number; readonly digest: string; readonly stateHash: number }
  /**
   * The replica leaves its view, and takes part in no view until `view` begins. `timeoutUs` is the time that it will give
   * that view to make progress, without any random part (§4.5.2).
   */
  | { readonly name: 'StartViewChange'; readonly view: number; readonly timeoutUs?: Micros | undefined }
  /** The replica enters a new view. `stable` is the paper's min-s, `proposals` its set O. */
  | {
      readonly name: 'EnterView';
      readonly view: number;
      readonly stable: number;
      readonly proposals: readonly { readonly sequence: number; readonly digest: string }[];
    }
  /** The harness turned the replica into a traitor, or back (null). Written before its first misdeed. */
  | { readonly name: 'Turn'; readonly behaviour: string | null }
  | { readonly name: 'Send'; readonly to: NodeId; readonly message: unknown }
  /** Recorded only for well-formed and authentic messages. The metrics count the others. */
  | { readonly name: 'Receive'; readonly from: NodeId; readonly message: unknown };
