import type { System } from '../../core/contracts/system.js';
import type { BackendTraits } from '../../core/contracts/traits.js';

/**
 * Rounds the number of clients to a multiple of the number of nodes, if clients stick to one node in the simulator.
 * With an uneven number, a client moves to another node after a timeout. A leader whose followers do not forward
 * requests would then end up without clients.
 */
export function roundClientsToNodes(system: System, traits: BackendTraits, clients: number, nodes: number): number {
  return system.stickyClients && traits.replayable ? nodes * Math.ceil(clients / nodes) : clients;
}
