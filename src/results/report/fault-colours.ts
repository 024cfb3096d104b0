import type { FaultKind } from '../../core/ports/faults.js';

/** The colours of faults in the report. Faults that act alike share a colour. */
export type FaultColour =
  | 'cut'
  | 'process'
  | 'clock'
  | 'packet'
  | 'transfer'
  | 'membership'
  | 'upgrade'
  | 'traitor'
  | 'disk';

const COLOUR_OF_KIND = {
  cut: 'cut',
  kill: 'process',
  pause: 'process',
  power: 'process',
  'disk-full': 'disk',
  'disk-slow': 'disk',
  'disk-unreadable': 'disk',
  'bit-flip': 'disk',
  'clock-jump': 'clock',
  'clock-rate': 'clock',
  'transfer-leadership': 'transfer',
  'remove-member': 'membership',
  upgrade: 'upgrade',
  byzantine: 'traitor',
  delay: 'packet',
  loss: 'packet',
  duplicate: 'packet',
  reorder: 'packet',
  'late-requests': 'packet',
  'disk-error': 'disk',
  'slow-apply': 'disk',
  reset: 'packet',
  maintenance: 'transfer',
} as const satisfies Record<FaultKind, FaultColour>;

/** What the legend says of each colour. */
export const FAULT_COLOUR_MEANINGS: Readonly<Record<FaultColour, string>> = {
  cut: 'partition',
  process: 'crash, pause or power failure',
  clock: 'clock fault',
  packet: 'delay, loss, duplication or reordering of messages',
  transfer: 'leadership transfer or maintenance',
  membership: 'member removal',
  upgrade: 'version or option change',
  traitor: 'Byzantine fault',
  disk: 'disk fault',
};

export function faultColour(kind: FaultKind): FaultColour {
  return COLOUR_OF_KIND[kind];
}
