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
