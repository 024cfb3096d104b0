import { AssayError } from '../../core/kernel/errors.js';
import { hasTrait } from '../../core/ports/fault-kinds.js';
import { type Fault, type Faults, nodesOf, stallsThread } from '../../core/ports/faults.js';
import type { MachineId } from '../../core/ports/programs.js';

/**
 * @param who "fault 2 of the schedule (upgrade)"
 * @throws AssayError `unsupported` if the fault names a companion, but makes sense only for a node
 */
export function requireFitForCompanions(fault: Fault, companions: readonly MachineId[], who: string): void {
  const companion = nodesOf(fault).find((machine) => companions.includes(machine));
  const stops = hasTrait(fault.kind, 'stops') && !stallsThread(fault);
  if (companion === undefined || stops || 'links' in fault) return;
  throw new AssayError(
    'unsupported',
    `${who} cannot target ${companion}, which is an auxiliary machine`,
    'An auxiliary machine can be killed, lose power, be paused as a whole, or have its links disturbed.',
  );
}

/** Rejects such faults of a user's nemesis. */
export function rejectCompanionFaults(faults: Faults, companions: readonly MachineId[] = []): Faults {
  if (companions.length === 0) return faults;
  return {
    async inject(fault, losses) {
      requireFitForCompanions(fault, companions, `the fault ${fault.kind} of a nemesis`);
      return faults.inject(fault, losses);
    },
  };
}
