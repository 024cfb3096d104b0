import type { System } from '../../core/contracts/system.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { Fault } from '../../core/ports/faults.js';
import type { ChangeStage } from '../../core/ports/membership.js';

/**
 * The stage, such as joint consensus, at which the fault halts a membership change. The nodes being removed are still
 * members then.
 */
export function stageOf(fault: Fault): ChangeStage | undefined {
  return fault.kind === 'remove-member' ? fault.staysAt : undefined;
}

/**
 * @param who "nemesis membership"
 * @throws AssayError `unsupported` unless the system can stay at the stage
 */
export function requireStage(system: System, stage: ChangeStage | undefined, who: string): void {
  if (stage === undefined || system.changeStages?.includes(stage)) return;
  throw new AssayError(
    'unsupported',
    `${who} pauses a membership change at the stage "${stage}", which the adapter of ${system.name} does not list in \`changeStages\``,
    'Choose another change.',
  );
}
