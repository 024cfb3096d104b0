import type { SimContext } from '../../backends/sim/sim-context.js';
import type { CheckResult } from '../../core/contracts/checker.js';
import type { DataFile } from '../../core/contracts/server-logs.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Requests } from '../../core/ports/requests.js';
import type { GuestCommunication, GuestNode } from './guest-node.js';
import type { GuestWorld } from './guest-world.js';

export interface RoleContext extends SimContext, GuestWorld {
  /** The nodes, and the twins that have started so far. */
  readonly nodes: ReadonlyMap<NodeId, GuestNode>;
}

export interface GuestRole extends GuestCommunication {
  readonly requests: Requests;
  /** Whether the first processes of all nodes are ready. Polled until they are. */
  haveStarted(): Promise<boolean>;
  /** Called before each fault that makes the node a traitor. */
  betrays?(node: NodeId): void;
  checks?(): CheckResult[];
  /** The data files that the adapter reads. */
  dataFiles?(node: NodeId): DataFile[];
  /** Called when the cluster stops. */
  stop?(): void;
}
