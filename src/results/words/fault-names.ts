import type { FaultKind } from '../../core/ports/faults.js';
import { NO_FAULT } from '../store/fault-grid.js';

/** The kinds of fault in plain words. Those that act alike stand together. */
const NAMES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    cut: 'Partitions',
    delay: 'Delayed messages',
    loss: 'Lost messages',
    duplicate: 'Duplicated messages',
    reorder: 'Reordered messages',
    reset: 'Connection resets',
    'late-requests': 'Late requests',
    kill: 'Crashes',
    power: 'Power failures',
    pause: 'Pauses',
    'slow-apply': 'Slow state machines',
    'clock-jump': 'Clock skew',
    'clock-rate': 'Clock drift',
    'disk-full': 'Full disks',
    'disk-slow': 'Slow disks',
    'disk-error': 'Disk errors',
    'disk-unreadable': 'Unreadable disks',
    'bit-flip': 'Flipped bits',
    'transfer-leadership': 'Leadership transfers',
    'remove-member': 'Membership changes',
    upgrade: 'Upgrades',
    maintenance: 'Maintenance',
    byzantine: 'Byzantine nodes',
    [NO_FAULT]: 'No fault',
  } satisfies Record<FaultKind | typeof NO_FAULT, string>),
);

/** "Partitions" for `cut`. A kind of a later version keeps its name. */
export function faultNameOf(kind: string): string {
  return NAMES.get(kind) ?? kind;
}

/** The kinds in the order of their names above, and then the others. */
export function inShownOrder(kinds: ReadonlySet<string>): string[] {
  return [...new Set([...NAMES.keys(), ...kinds])].filter((kind) => kinds.has(kind));
}
