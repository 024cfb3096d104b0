import type { Abilities } from '../../core/contracts/system.js';
import { CAN_INJECT, cannotInject } from '../ability.js';

/** @param whyNoClockJumps undefined if clock jumps work */
export function abilitiesFor(whyNoClockJumps: string | undefined): Abilities {
  const noDisk = cannotInject("a node's folder is on this machine's own disk, which Assay does not damage");
  return {
    cut: CAN_INJECT,
    kill: CAN_INJECT,
    pause: CAN_INJECT,
    power: cannotInject("Assay cannot make this machine's kernel drop the unsynced writes of a process"),
    'disk-full': noDisk,
    'disk-slow': noDisk,
    'disk-unreadable': noDisk,
    'bit-flip': cannotInject('Assay does not know which files of the program have checksums'),
    'clock-jump': whyNoClockJumps === undefined ? CAN_INJECT : cannotInject(whyNoClockJumps),
    'clock-rate': cannotInject(
      "a process's timers run on the kernel's clock, whose rate is the same for all processes",
    ),
    'transfer-leadership': cannotInject(
      'Assay cannot ask nodes that talk over stdin and stdout to transfer leadership',
    ),
    'remove-member': cannotInject('Assay cannot ask nodes that talk over stdin and stdout to change the membership'),
    maintenance: cannotInject('Assay cannot ask nodes that talk over stdin and stdout to run a maintenance action'),
    upgrade: cannotInject('this backend cannot change the program of a node during a run'),
    byzantine: cannotInject(
      'to turn a node into a traitor, Assay must clone the node or its disk, which only the simulator can do. Try --backend sim',
    ),
    delay: CAN_INJECT,
    loss: CAN_INJECT,
    duplicate: CAN_INJECT,
    reorder: CAN_INJECT,
    'late-requests': CAN_INJECT,
    'disk-error': noDisk,
    'slow-apply': cannotInject('Assay cannot ask nodes that talk over stdin and stdout to slow their state machine'),
    reset: cannotInject('the nodes talk through Assay, so they have no connections to reset'),
  };
}
