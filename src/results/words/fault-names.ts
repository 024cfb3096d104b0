import type { FaultKind } from '../../core/ports/faults.js';
import { NO_FAULT } from '../store/fault-grid.js';

/** The kinds of fault in plain words. Those that act alike stand together. */
const NAMES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    cut: 'Partition',
    delay: 'Delayed messages',
    loss: 'Lost messages',
    duplicate: 'Duplicated messages',
    reorder: 'Reordered messages',
    reset: 'Connection reset',
    'late-requests': 'Late requests',
    kill: 'Crash',
    power: 'Power failure',
    pause: 'Pause',
    'slow-apply': 'Slow state machine',
    'clock-jump': 'Clock jump',
    'clock-rate': 'Clock drift',
    'disk-full': 'Full disk',
    'disk-slow': 'Slow disk',
    'disk-error': 'Disk error',
    'disk-unreadable': 'Unreadable disk',
    'bit-flip': 'Flipped bit',
    'transfer-leadership': 'Leadership transfer',
    'remove-member': 'Membership change',
    upgrade: 'Upgrade',
    maintenance: 'Maintenance',
    byzantine: 'Byzantine node',
    [NO_FAULT]: 'No fault',
  } satisfies Record<FaultKind | typeof NO_FAULT, string>),
);

/** "Partition" for `cut`. A kind of a later version keeps its name. */
export function faultNameOf(kind: string): string {
  return NAMES.get(kind) ?? kind;
}

/** The kinds in the order of their names above, and then the others. */
export function inShownOrder(kinds: ReadonlySet<string>): string[] {
  return [...new Set([...NAMES.keys(), ...kinds])].filter((kind) => kinds.has(kind));
}
