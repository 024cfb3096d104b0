import { ANY_FILE, AT_START_SUFFIX, kill, power, type Steps } from 'assay/plugin';
import { ISOLATED_LAGGARD, KILLED_LAGGARD } from './laggards.js';

const AT_ONCE = { lastsMs: [1, 30], pausesMs: [1, 20] } as const;

/** Crashes at the file operations that have been tried least. */
export const CRASH_POINTS: readonly Steps[] = [kill, power].flatMap((crash) => {
  const atReturn = crash({ target: 'one', after: 'heal', at: ANY_FILE }, AT_ONCE);
  const inRecovery = crash({ target: 'one', after: 'heal', at: ANY_FILE + AT_START_SUFFIX }, AT_ONCE);
  return [
    // Under load.
    [crash({ target: 'one', at: ANY_FILE, rounds: '3' }, AT_ONCE)],
    // While a node catches up by a snapshot, and then while it deals with what that crash has left.
    [ISOLATED_LAGGARD, atReturn, atReturn],
    [KILLED_LAGGARD, atReturn, atReturn],
    // While a node recovers from a crash in the middle of its work.
    [crash({ target: 'one', after: 'calm', at: ANY_FILE }, AT_ONCE), inRecovery, inRecovery],
    // The same for a server that only appends under load.
    [crash({ target: 'one', after: 'calm' }, AT_ONCE), inRecovery, inRecovery],
  ];
});
