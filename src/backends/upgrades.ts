import { withOptionChanges } from '../core/contracts/program-options.js';
import type { System } from '../core/contracts/system.js';
import { describeOptions, type OptionValues } from '../core/contracts/upgrades.js';
import type { FaultKind, FaultSupport } from '../core/ports/faults.js';
import type { ProbeResult } from '../core/ports/probe.js';
import { CAN_INJECT, cannotInject } from './ability.js';
import type { ClusterOptions } from './cluster.js';

/**
 * Whether this system's nodes can restart with other options, on a backend that can run the system.
 *
 * @param wanted the kinds of fault that the run injects
 */
export function upgradeAbility({ name, upgrades }: System, wanted: readonly FaultKind[] = []): FaultSupport {
  if (upgrades === undefined) return cannotInject(`the adapter of ${name} has no \`upgrades\``);
  const { keepsMembers } = upgrades;
  if (keepsMembers === undefined || !wanted.includes('remove-member')) return CAN_INJECT;
  return cannotInject(`cannot be combined with the membership nemesis: ${keepsMembers}`);
}

/**
 * Compares the options that a node reports with the wanted ones. An option that it does not report counts as right.
 *
 * @param reported undefined if the node did not answer
 */
export function checkUpgradedOptions(reported: unknown, wanted: OptionValues): ProbeResult {
  if (typeof reported !== 'object' || reported === null)
    return { confirmed: false, detail: 'does not report its options' };
  const values = reported as OptionValues;
  const wrong = Object.keys(wanted).filter((name) => name in values && values[name] !== wanted[name]);
  return wrong.length === 0
    ? { confirmed: true, detail: `runs with ${describeOptions(wanted)}` }
    : { confirmed: false, detail: `still runs with ${describeOptions(values, wrong)}` };
}

/** The system's options at the start, and those with which nodes may restart. */
export function optionSetsOf({
  system,
  systemOptions,
  upgrades = [],
}: Pick<ClusterOptions, 'system' | 'systemOptions' | 'upgrades'>): readonly OptionValues[] {
  const original = systemOptions as OptionValues;
  return [original, ...upgrades.map((changes) => withOptionChanges(system.options, original, changes))];
}
