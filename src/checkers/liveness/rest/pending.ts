import type { Operation } from '../../../core/history/events.js';
import type { RestEvent } from '../../../core/history/liveness-events.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';

/** What the harness must do next, because the cluster has not yet shown something. */
export type Pending =
  /** Invoke these operations, one after the other. */
  | { readonly kind: 'operations'; readonly operations: readonly Operation[] }
  /** Invoke new operations until an update succeeds. */
  | { readonly kind: 'update' }
  /** Ask the leader to add the node. */
  | { readonly kind: 'member'; readonly node: NodeId }
  /** Poll the nodes, and wait. With `nudges`, send an update too: some nodes learn of a commit only with the next one. */
  | { readonly kind: 'statuses'; readonly pauseUs: Micros; readonly nudges?: boolean };

/** What the cluster did not show in time. */
export interface Lack {
  /** `stuck`, `never-succeeded`, `needless-election`, … */
  readonly rule: string;
  /** Who lacks what: "n2 did not catch up in another 5 min". */
  readonly said: string;
  /** `unknown` if a correct system with a terse adapter would look the same, `warning` if a correct system may do this. */
  readonly weight: 'invalid' | 'unknown' | 'warning';
}

/** Something that a healed cluster must show. Its state follows from the recorded events alone. */
export interface Goal {
  observe(event: RestEvent): void;
  /** Undefined once the goal is met or its time is up. */
  pending(): Pending | undefined;
  /** Undefined unless its time is up. */
  lack(): Lack | undefined;
}
