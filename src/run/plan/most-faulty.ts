import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { System } from '../../core/contracts/system.js';
import { toleranceOf } from '../../core/contracts/tolerance.js';
import { count } from '../../core/kernel/count.js';
import { hasTrait } from '../../core/ports/fault-kinds.js';
import type { FaultKind } from '../../core/ports/faults.js';

/**
 * Whether a fault of this kind makes its nodes count as faulty. A removal always does: fewer members tolerate fewer traitors.
 *
 * @param durable whether a node that restarts with its disk is correct again
 */
export function makesFaulty(kind: FaultKind, durable = false): boolean {
  if (hasTrait(kind, 'counts-as-faulty')) return true;
  return !durable && (hasTrait(kind, 'restarts') || hasTrait(kind, 'may-end'));
}

/** The option `mostFaulty` of a run whose faults Assay has chosen. Undefined if the system needs no limit. */
export function mostFaultyFor(system: System, options: unknown, nodes: number): number | undefined {
  const promised = toleranceOf(system, options, nodes);
  // A run of hosted nodes has only one nemesis that picks traitors, and that keeps to the promise.
  return promised?.durable && nodeTraitsOf(system).hosted ? undefined : promised?.traitors;
}

/** Says what the option `mostFaulty` rules out. */
export function describeFaultyLimit(most: number, durable = false): string {
  return `${durable ? 'traitors and removals' : 'traitors and crashes'} on more than ${count(most, 'node')} in a run`;
}
