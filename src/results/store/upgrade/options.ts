import { isObject } from '../../../core/kernel/is-object.js';

/** Older releases stored these switches, for behaviours that the simulator now always has. */
const OLDER_SWITCHES = [
  'assertions',
  'awaitsCatchUp',
  'freeLogs',
  'judgesChanges',
  'linuxTcp',
  'pacesFinalReads',
  'tellsMembers',
  'thrifty',
  'watchesElections',
];

/** Reads the stored options of a run. Beside the older switches, the two that remain were off unless they were named. */
export function withoutOlderSwitches(stored: unknown): unknown {
  if (!isObject(stored) || !OLDER_SWITCHES.some((name) => name in stored)) return stored;
  const kept = Object.entries(stored).filter(([name]) => !OLDER_SWITCHES.includes(name));
  const isOfGuests = 'pacesFinalReads' in stored || 'thrifty' in stored;
  return { ...(isOfGuests && { pinsHost: false, sparesRequests: false }), ...Object.fromEntries(kept) };
}
