import type { NodeId } from '../../../kernel/ids.js';
import type { Micros } from '../../../kernel/units.js';
import type { Divergences } from '../../divergences.js';
import type { Coverage } from '../reach/coverage.js';
import type { Configurations } from '../voters.js';
import type { StepNode } from './node.js';

/** What the rules need in addition to the node and its step. */
export interface StepContext {
  readonly nodes: ReadonlyMap<NodeId, StepNode>;
  readonly configurations: Configurations;
  /** Whether nodes ask for pre-votes before they campaign (thesis §9.6). */
  readonly preVote: boolean;
  /**
   * Whether nodes that hear from a leader may ignore candidates (thesis §4.2.3). The trace does not show when a node does
   * so.
   */
  readonly stickToLeader: boolean;
  /** How long a lease lasts by the leader's clock (thesis §6.4.1). Undefined: its length is not checked. */
  readonly leaseUs?: Micros | undefined;
  readonly divergences: Divergences;
  readonly coverage: Coverage;
}
