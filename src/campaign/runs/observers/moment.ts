import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';

/** A point of a run at which a fault may matter: a node takes a step, uses its disk, or sends a message. */
export interface InjectionPoint {
  /** Time since the start of the load. */
  readonly atUs: Micros;
  readonly node: NodeId;
  /** The name of the step, or the type of the message. */
  readonly name: string;
  /** Receiver of the message. Undefined for a step. */
  readonly to?: NodeId | undefined;
  readonly isLeader: boolean;
}
