import type { Abilities } from '../../core/contracts/system.js';
import { ABLE, unable } from '../ability.js';

/** @param whyNoClockJumps undefined if clock jumps work */
export function abilitiesFor(whyNoClockJumps: string | undefined): Abilities {
  const noDisk = unable("a node's folder is on this machine's own disk, which Assay does not damage");
  return {
    cut: ABLE,
    kill: ABLE,
    pause: ABLE,
    power: unable("Assay cannot make this machine's kernel drop the unsynced writes of a process"),
    'disk-full': noDisk,
    'disk-slow': noDisk,
    'disk-unreadable': noDisk,
    'bit-flip': unable('Assay does not know which files of the program have checksums'),
    'clock-jump': whyNoClockJumps === undefined ? ABLE : unable(whyNoClockJumps),
    'clock-rate': unable("a process's timers run on the kernel's clock, whose rate is the same for all processes"),
    'transfer-leadership': unable('Assay cannot ask nodes that talk over stdin and stdout to transfer leadership'),
    'remove-member': unable('Assay cannot ask nodes that talk over stdin and stdout to change the membership'),
    maintenance: unable('Assay cannot ask nodes that talk over stdin and stdout to run a maintenance action'),
    upgrade: unable('this backend cannot change the program of a node during a run'),
    byzantine: unable(
      'to turn a node into a traitor, Assay must clone the node or its disk, which only the simulator can do. Try --backend sim',
    ),
    delay: ABLE,
    loss: ABLE,
    duplicate: ABLE,
    reorder: ABLE,
    'late-requests': ABLE,
    'disk-error': noDisk,
    'slow-apply': unable('Assay cannot ask nodes that talk over stdin and stdout to slow their state machine'),
    reset: unable('the nodes talk through Assay, so they have no connections to reset'),
  };
}
