import type { System } from '../system.js';

/** The system for one cluster. What its `setUp` returns is passed on to its other functions, as `prepared`. */
export function withSharedPreparation(system: System): System {
  if (!system.setUp) return system;
  let prepared: unknown;
  const given = system as Required<System>;
  const sharing: Required<Pick<System, AdapterFunction>> = {
    async setUp(context) {
      prepared = await given.setUp(context);
      return prepared;
    },
    afterStart: (context) => given.afterStart({ ...context, prepared }),
    client: (context) => given.client({ ...context, prepared }),
    status: (requests, node, nodes, address) => given.status(requests, node, nodes, address, prepared),
    transferLeadership: (requests, leader, target, address) =>
      given.transferLeadership(requests, leader, target, address, prepared),
    changeMembership: (requests, leader, change, address) =>
      given.changeMembership(requests, leader, change, address, prepared),
    runMaintenance: (requests, node, action, address) =>
      given.runMaintenance(requests, node, action, address, prepared),
    slowApply: (requests, node, delayMs, address) => given.slowApply(requests, node, delayMs, address, prepared),
    stateDigest: (requests, node, index, address) => given.stateDigest(requests, node, index, address, prepared),
  };
  return wrapAdapterFunctions(system, sharing);
}

/** The functions with which an adapter talks to its cluster. */
export const ADAPTER_FUNCTIONS = [
  'client',
  'status',
  'setUp',
  'afterStart',
  'transferLeadership',
  'changeMembership',
  'runMaintenance',
  'slowApply',
  'stateDigest',
] as const;

export type AdapterFunction = (typeof ADAPTER_FUNCTIONS)[number];

/** Replaces those of these functions that the system has. */
export function wrapAdapterFunctions(system: System, functions: Required<Pick<System, AdapterFunction>>): System {
  const own = ADAPTER_FUNCTIONS.filter((name) => system[name] !== undefined).map((name) => [name, functions[name]]);
  return { ...system, ...Object.fromEntries(own) };
}
