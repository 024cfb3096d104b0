import { thisArchitecture } from '../../backends/architecture.js';
import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { System } from '../../core/contracts/system.js';
import { traitsByName } from '../../core/contracts/traits.js';
import type { Session } from '../session.js';

/** After a result in real containers, tells the user that the same adapter also runs in the simulator. */
export function suggestSimulator(system: System | undefined, backends: readonly string[], session: Session): void {
  const canSupervise = process.platform === 'linux' && thisArchitecture() !== undefined;
  if (!system || !nodeTraitsOf(system).image || !canSupervise) return;
  if (backends.some((backend) => traitsByName(backend).replayable)) return;
  session.note(
    `With --backend sim, ${system.name} runs from the same image in virtual time, where you can replay a failure exactly and shrink it to a few steps.`,
  );
}
