import type { System } from '../core/contracts/system.js';
import type { BackendTraits } from '../core/contracts/traits.js';

/**
 * The number of clients for a run that Assay plans. In the simulator, a client that stays with one node moves to another after a timeout,
 * unless each node has as many. In the end, a leader whose followers do not forward would have none.
 */
export function evenClients(system: System, traits: BackendTraits, clients: number, nodes: number): number {
  return system.stickyClients && traits.replayable ? nodes * Math.ceil(clients / nodes) : clients;
}
