import type { NodeId } from '../kernel/ids.js';
import type { Micros } from '../kernel/units.js';

/**
 * What Assay may have done to the members of a cluster in one run. A change counts from the moment it was asked for,
 * because it can be committed without a confirmation. A check must allow for all of it, or not judge.
 */
export interface MemberChanges {
  /** When the first change was asked for. */
  readonly firstUs: Micros;
  /** The cluster never had fewer voters. */
  readonly fewestVoters: number;
  /** Each removal after which a node was to return with an empty disk, with the time at which it began. */
  readonly wipes: readonly { readonly node: NodeId; readonly timeUs: Micros }[];
}

/** Which nodes Assay's changes of members have taken out of the voters, from one moment on. All other nodes vote. */
export interface VoterChange {
  /** Their removal or demotion is confirmed, and nobody has asked to undo it. */
  readonly out: readonly NodeId[];
  /** They are being removed or added, so they may vote or not. */
  readonly changing: readonly NodeId[];
  /** Whether the check of the idle cluster may have removed one more node. */
  readonly isProbed?: boolean;
}

/** What Assay knows of the configurations that a node may use at some moment. */
export interface KnownVoters {
  /** Each state of the members so far. The last is the current one. */
  readonly changes: readonly VoterChange[];
  /** Since when no fault has kept the node from applying a change. Infinite while one does. */
  readonly calmFromUs: Micros;
}

/** Undefined as long as Assay has asked for no change of members. */
export type VotersAt = (timeUs: Micros, node: NodeId) => KnownVoters | undefined;
