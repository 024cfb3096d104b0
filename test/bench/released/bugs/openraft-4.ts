import type { BugDescription } from '../bug.js';
import { isStall, wasStillLogged } from './symptoms.js';

/**
 * A follower gets a snapshot that it does not need, for example because its answer was lost. It waits for the
 * installation that it has skipped, and answers no peer until it restarts.
 */
export default {
  system: 'openraft',
  bad: '0.9.7',
  fixed: '0.9.26',
  firstFixed: '0.9.9',
  source: 'https://github.com/databendlabs/openraft/commit/8b62c797',
  isShownBy(violation) {
    const { faults, lines } = violation;
    const isHealed = faults.every(
      ({ id, fault }) =>
        fault.kind === 'remove-member' || faults.some((each) => each.id === id && each.phase === 'heal'),
    );
    const unanswered = lines.filter(({ text }) => text.includes('timeout while sending InstallSnapshot'));
    // A later leader sends entries in place of the snapshot.
    const isSilent = wasStillLogged(
      violation,
      /timeout while sending InstallSnapshot|timeout after \w+ when AppendEntries/,
    );
    return isStall(violation) && isHealed && isSilent && unanswered.length > 0;
  },
} satisfies BugDescription;
