import { messageOf } from '../../kernel/errors.js';
import { isObject } from '../../kernel/is-object.js';
import { isPromise } from '../../kernel/thrown.js';
import type { System } from '../system.js';
import { declaredTolerance, whyInvalidTolerance } from '../tolerance.js';
import { defaultOptionsOf } from './by-options.js';
import { isAbsent } from './check-fields.js';

/** The size at which a function is first asked for its promise, and the largest default size. */
const SIZES = { usual: 4, most: 31 } as const;

/** Whether a value is meant as the promise. An adapter may have a field `byzantine` of its own. */
export function looksLikeTolerance(given: unknown): boolean {
  return isObject(given) && typeof given.traitors === 'number';
}

/** Whether `byzantine` is the adapter's own field. Outside `promises`, only what is well-formed by default is the promise. */
export function isCustomByzantineField(system: System): boolean {
  const { byzantine, promisedByzantine } = system;
  if (isAbsent(byzantine) || byzantine === promisedByzantine) return false;
  return whyInvalidTolerance(byDefault(system).given) !== undefined;
}

/** A sentence if `byzantine` is ignored, although it may be meant for Assay. */
export function warnIfByzantineIgnored(system: System): string[] {
  if (!system.hasOwnByzantine) return [];
  const { given, failure } = byDefault(system);
  if (failure !== undefined) return [`Assay ignores \`byzantine\`, which fails with the default options: ${failure}`];
  const promisesNothing = typeof system.byzantine === 'function' && !given;
  const isSimilar = looksLikeTolerance(given) || (isObject(given) && 'quorum' in given);
  return promisesNothing || isSimilar || given === true || typeof given === 'number'
    ? [
        'Assay ignores `byzantine`. To declare Byzantine fault tolerance, write `byzantine: { traitors: 1, quorum: 3 }` in `promises`.',
      ]
    : [];
}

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
export function promiseDependsOnOptions({ byzantine, hasOwnByzantine }: System): boolean {
  return typeof byzantine === 'function' && !hasOwnByzantine;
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

function byDefault(system: System): { readonly given?: unknown; readonly failure?: string } {
  const { byzantine } = system;
  if (typeof byzantine !== 'function') return { given: byzantine };
  try {
    // A function of the adapter's own may expect other arguments.
    const given: unknown = byzantine.call(system, defaultOptionsOf(system.options).values, SIZES.usual);
    if (isPromise(given)) given.then(undefined, () => {});
    return { given };
  } catch (error) {
    return { failure: messageOf(error) };
  }
}
