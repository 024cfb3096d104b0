import type { System } from '../system.js';
import { declaredTolerance } from '../tolerance.js';
import { defaultOptionsOf } from './by-options.js';
import { isAbsent } from './check-fields.js';

/** The size at which a function is first asked for its promise, and the largest default size. */
const SIZES = { usual: 4, most: 31 } as const;

/**
 * The smallest cluster that has room for the traitors which the default options promise. Undefined if they promise none.
 *
 * @throws AssayError `plugin` if the promise is malformed
 */
export function sizeForTraitors(system: System): number | undefined {
  if (isAbsent(system.byzantine)) return undefined;
  const { values, isComplete } = defaultOptionsOf(system.options);
  return isComplete || !promiseDependsOnOptions(system) ? sizeWith(system, values) : SIZES.usual;
}

/** Whether the options may change the promise. */
export function promiseDependsOnOptions({ byzantine }: System): boolean {
  return typeof byzantine === 'function';
}

/** Whether the default options switch the promise off. */
export function isOffByDefault(system: System): boolean {
  if (!promiseDependsOnOptions(system)) return false;
  const { values, isComplete } = defaultOptionsOf(system.options);
  return isComplete && isOff(system, values);
}

/** The system with room for the traitors that these parsed options promise, unless its adapter gives `defaultNodes`. */
export function withRoomForTraitors(system: System, options: unknown): System {
  if (!promiseDependsOnOptions(system)) return system;
  const { defaultNodes, assumedNodes, isByzantineOff: wasOff = false } = system;
  const nodes = (defaultNodes === assumedNodes && sizeWith(system, options)) || 0;
  const isByzantineOff = isOff(system, options);
  if (nodes > defaultNodes) return { ...system, isByzantineOff, defaultNodes: nodes, assumedNodes: nodes };
  return isByzantineOff === wasOff ? system : { ...system, isByzantineOff };
}

function isOff(system: System, options: unknown): boolean {
  return !declaredTolerance(system, options, system.defaultNodes) && sizeWith(system, options) === undefined;
}

function sizeWith(system: System, options: unknown): number | undefined {
  const { leastNodes = 1, mostNodes = Infinity } = system;
  for (let nodes = Math.max(3, leastNodes); nodes <= Math.min(SIZES.most, mostNodes); nodes++) {
    const { traitors = 0, quorum = 2 * traitors + 1 } = declaredTolerance(system, options, nodes) ?? {};
    if (traitors > 0 && nodes >= traitors + Math.max(2, quorum)) return nodes;
  }
  return undefined;
}
