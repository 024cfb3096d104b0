import type { Operation } from '../../../core/history/events.js';
import type { QuiescenceEvent } from '../../../core/history/liveness-events.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';

/** What the harness must do next to check a goal that is not yet met. */
export type PendingRequest =
  /** Invoke these operations, one after the other. */
  | { readonly kind: 'operations'; readonly operations: readonly Operation[] }
  /** Invoke new operations until an update succeeds. */
  | { readonly kind: 'update' }
  /** Ask the leader to add the node. */
  | { readonly kind: 'member'; readonly node: NodeId }
  /**
   * Poll the nodes' statuses, and wait `pauseUs`. With `nudges`, also send an update, because some nodes learn of a
   * commit only with the next update.
   */
  | { readonly kind: 'statuses'; readonly pauseUs: Micros; readonly nudges?: boolean };

/** A goal that the cluster did not meet in time. */
export interface UnmetGoal {
  /** The violated rule, such as `stuck`, `never-succeeded` or `needless-election`. */
  readonly rule: string;
  /** A phrase that describes the failure: "n2 did not catch up in another 5 min". */
  readonly said: string;
  /**
   * The verdict. It is `unknown` if a correct system with a terse `status` would look the same, and `warning` if a
   * correct system may behave this way.
   */
  readonly weight: 'invalid' | 'unknown' | 'warning';
  /** The nodes to blame, if it is not the whole cluster. */
  readonly nodes?: readonly NodeId[];
}

/** A condition that a healed cluster must meet. Its state follows from the recorded events alone. */
export interface ConvergenceGoal {
  observe(event: QuiescenceEvent): void;
  /** Undefined once the goal is met or its time is up. */
  pending(): PendingRequest | undefined;
  /** The failure, if the goal's time is up. Otherwise undefined. */
  lack(): UnmetGoal | undefined;
}
