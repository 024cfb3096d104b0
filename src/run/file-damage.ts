import { AssayError } from '../kernel/errors.js';
import type { Fault, Faults } from '../ports/faults.js';

/** Whether the fault needs the file system that the simulator gives its guests. */
export function damagesFiles(fault: Fault): boolean {
  return fault.kind === 'power' && (fault.damage?.length ?? 0) > 0;
}

/** @param who "nemesis power" */
export function cannotDamageFiles(who: string): AssayError {
  return new AssayError(
    'unsupported',
    `${who} asks for \`damage\` to files, which only guests in the simulator can get`,
    'Leave `damage` out. A power failure still loses unsynced writes.',
  );
}

/** For nodes that are no guests. A user's nemesis may ask for damage without having declared it. */
export function refusingDamage(faults: Faults): Faults {
  return {
    inject: (fault) => (damagesFiles(fault) ? Promise.reject(cannotDamageFiles('a nemesis')) : faults.inject(fault)),
  };
}
