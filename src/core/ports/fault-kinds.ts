import type { FaultKind } from './faults.js';

/** What a kind of fault does to its nodes, or what it needs. Code asks for a trait, and keeps no list of kinds. */
export type FaultTrait =
  | 'stops' // The process does not run until the heal.
  | 'kills' // The injection ends the process, and the heal starts a new one.
  | 'restarts' // The node always gets a new process.
  | 'may-crash' // The process is killed, or may end because of its disk.
  | 'may-end' // The process may be gone until the heal, by a crash or with the node's removal.
  | 'takes-away' // The node may be out of the cluster. Nemeses never inject two such faults into a node at once.
  | 'breaks-disk' // Calls of the disk fail, or return wrong bytes.
  | 'spoils-bytes' // The node reads other bytes than it wrote, so a checksum may fail.
  | 'fails-io' // Calls of the disk fail.
  | 'loses-data' // A correct node may afterwards lack what it had synced.
  | 'alters-state' // A correct node's state need not be that of the others.
  | 'stalls' // The node may halt in the middle of an update.
  | 'delays-writes' // What the node writes reaches its disk late.
  | 'skews-timers' // The node's timeouts no longer match the run's time.
  | 'counts-as-faulty' // It uses up one of the traitors that a Byzantine system tolerates, even a durable one.
  | 'may-stay' // The cluster must recover even if the fault is never healed.
  | 'strikes-once' // It hits one call or connection, and does nothing after that.
  | 'optional' // A correct node may always decline it, so no verdict needs it beside other faults.
  | 'timed-probe' // Its probe measures a duration, so a failed one does not show that the node is down.
  | 'needs-peers' // It cannot happen to a cluster of one node.
  | 'needs-leader' // The leader carries it out.
  | 'needs-own-disk'; // A real server needs a file system of its own for it.

const CRASH: readonly FaultTrait[] = ['may-crash', 'may-end', 'takes-away'];
const BAD_DISK: readonly FaultTrait[] = [...CRASH, 'breaks-disk', 'loses-data'];

/** A new kind does not compile until it has its row. Add it last: seeds draw from the kinds in this order. */
const TRAITS: Readonly<Record<FaultKind, readonly FaultTrait[]>> = {
  cut: ['needs-peers'],
  kill: [...CRASH, 'stops', 'kills', 'restarts'],
  pause: ['takes-away', 'stops', 'stalls', 'delays-writes', 'skews-timers'],
  power: [...CRASH, 'stops', 'kills', 'restarts', 'needs-own-disk'],
  'disk-full': [...BAD_DISK, 'fails-io', 'needs-own-disk'],
  'disk-slow': ['stalls', 'delays-writes', 'timed-probe'],
  'disk-unreadable': [...BAD_DISK, 'fails-io', 'restarts', 'needs-own-disk'],
  'bit-flip': [...BAD_DISK, 'spoils-bytes', 'alters-state', 'restarts', 'needs-own-disk'],
  'clock-jump': ['timed-probe'],
  'clock-rate': ['skews-timers', 'timed-probe'],
  'transfer-leadership': ['needs-peers', 'needs-leader'],
  'remove-member': [
    'may-end',
    'takes-away',
    'loses-data',
    'alters-state',
    'counts-as-faulty',
    'needs-peers',
    'needs-leader',
  ],
  upgrade: ['restarts', 'skews-timers', 'may-stay', 'needs-peers'],
  byzantine: ['loses-data', 'alters-state', 'counts-as-faulty', 'may-stay'],
  delay: ['needs-peers'],
  loss: ['needs-peers'],
  duplicate: ['needs-peers'],
  reorder: ['needs-peers'],
  'late-requests': [],
  'disk-error': [...BAD_DISK, 'fails-io', 'strikes-once'],
  'slow-apply': ['stalls'],
  reset: ['strikes-once', 'needs-peers'],
  maintenance: ['stalls', 'delays-writes', 'optional'],
};

export const FAULT_KINDS = Object.keys(TRAITS) as readonly FaultKind[];

export function hasTrait(kind: FaultKind, trait: FaultTrait): boolean {
  // A history of a later version may have a kind without a row.
  return TRAITS[kind]?.includes(trait) === true;
}

export function kindsWith(trait: FaultTrait): FaultKind[] {
  return FAULT_KINDS.filter((kind) => hasTrait(kind, trait));
}
