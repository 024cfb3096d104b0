import type { AdapterFile } from '../../backends/cluster.js';
import { isAnsweredByProgram } from '../../core/contracts/adapter/program-answers.js';
import { ADAPTER_FUNCTIONS, wrapAdapterFunctions } from '../../core/contracts/adapter/share-prepared.js';
import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { System } from '../../core/contracts/system.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { AddressOf } from '../../core/ports/requests.js';
import { buildSupervisor } from '../linux/build.js';
import { workingSupervisor } from '../linux/supervisor.js';
import { ClientsProcess, type ClientsProcessSpec } from './clients-process.js';
import { opensConnections } from './opens-connections.js';

/**
 * Returns the system itself if its code can run on the simulator's thread, otherwise a proxy. An image with `setUp`
 * gets a proxy unless it has `usesOnlyRequests`, because `setUp` may use a client library.
 *
 * @throws AssayError `unsupported` if the system opens connections but was not loaded from a file
 */
export async function proxySystemFor(system: System, options: unknown, file: AdapterFile | undefined): Promise<System> {
  const opens = await opensConnections(system, options);
  const { image } = nodeTraitsOf(system);
  if (file && (opens || (image && system.setUp && !system.usesOnlyRequests)))
    return remote(system, { file, supervisor: await (image ? buildSupervisor() : workingSupervisor()) });
  if (!opens) return system;
  throw new AssayError(
    'unsupported',
    `the system ${system.name} has no adapter file. The simulator needs that file, because clients that open connections run in a separate process, which loads the adapter`,
    'Put the adapter into a file in systems/, or try --backend docker.',
  );
}

/** A proxy for the system. Its functions forward each call to the process that runs the cluster's clients. */
function remote(system: System, adapter: ClientsProcessSpec): System {
  const processOf = (address: AddressOf) => ClientsProcess.of(address, adapter);
  const proxy = wrapAdapterFunctions(system, {
    client: system.programOfClient ? system.client : (context) => processOf(context.address).client(context),
    status(requests, node, nodes, address) {
      const clients = processOf(address);
      return clients.call('status', clients.via(requests), node, nodes);
    },
    setUp: (context) => processOf(context.address).setUp(context),
    afterStart: (context) => processOf(context.address).afterStart(context),
    transferLeadership(requests, leader, target, address) {
      const clients = processOf(address);
      return clients.call('transferLeadership', clients.via(requests), leader, target);
    },
    changeMembership(requests, leader, change, address) {
      const clients = processOf(address);
      return clients.call('changeMembership', clients.via(requests), leader, change);
    },
    runMaintenance(requests, node, action, address) {
      const clients = processOf(address);
      return clients.call('runMaintenance', clients.via(requests), node, action);
    },
    slowApply(requests, node, delayMs, address) {
      const clients = processOf(address);
      return clients.call('slowApply', clients.via(requests), node, delayMs);
    },
    stateDigest(requests, node, index, address) {
      const clients = processOf(address);
      return clients.call('stateDigest', clients.via(requests), node, index);
    },
  });
  const kept = ADAPTER_FUNCTIONS.filter((name) => isAnsweredByProgram(system, name)).map((name) => [
    name,
    system[name],
  ]);
  return { ...proxy, ...Object.fromEntries(kept) };
}
