import { AssayError } from '../../core/kernel/errors.js';
import type { Fault, Faults } from '../../core/ports/faults.js';

/** Whether the fault needs the file system of the simulator. */
export function damagesFiles(fault: Fault): boolean {
  return fault.kind === 'power' && (fault.damage?.length ?? 0) > 0;
}

/** @param who "nemesis power" */
export function noFileDamageError(who: string): AssayError {
  return new AssayError(
    'unsupported',
    `${who} asks for \`damage\` to files, which only the simulator can do`,
    'Leave `damage` out. A power failure still loses unsynced writes.',
  );
}

/**
 * Rejects file damage, for backends without the simulator's file system. A user's nemesis may ask for damage without
 * having declared it.
 */
export function refusingDamage(faults: Faults): Faults {
  return {
    inject: (fault) => (damagesFiles(fault) ? Promise.reject(noFileDamageError('a nemesis')) : faults.inject(fault)),
  };
}
