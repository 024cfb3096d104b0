import type { NodeId } from '../../../core/kernel/ids.js';
import type { TwinReachability } from './sides.js';

/** A second machine under a node's name. */
export interface TwinMachine {
  readonly alive: boolean;
  readonly isReady: boolean;
  /** Starts its process, on a fresh copy of the node's disk. */
  start(): void;
  kill(): void;
}

/** The twins of a cluster of guests. */
export interface Twins {
  readonly sides: TwinReachability;
  of(node: NodeId): TwinMachine;
  /** Call it before each fault that makes the node a traitor. */
  onTreason(node: NodeId): void;
}
