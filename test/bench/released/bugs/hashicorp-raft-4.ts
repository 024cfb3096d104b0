import type { BugDescription } from '../bug.js';
import { isWrongData } from './symptoms.js';

/**
 * Non-voters count towards the leader's lease. A leader that is cut off with one never steps down, and serves stale
 * reads.
 */
export default {
  system: 'hashicorp-raft',
  bad: '1.1.0',
  fixed: '1.7.3',
  firstFixed: '1.1.1',
  source: 'https://github.com/hashicorp/raft/pull/308',
  isShownBy(violation) {
    const { options, faults, fromUs } = violation;
    const met = faults.filter(
      ({ id }) => !faults.some((heal) => heal.id === id && heal.phase === 'heal' && heal.timeUs < fromUs),
    );
    const has = (kind: string): boolean => met.some(({ fault }) => fault.kind === kind);
    // With a pause or a slow clock, later releases serve such reads too.
    const isLeaseSound = !has('pause') && !has('clock-rate');
    return (
      isWrongData(violation) &&
      options.systemOptions.reads === 'verify-leader' &&
      has('remove-member') &&
      has('cut') &&
      isLeaseSound
    );
  },
} satisfies BugDescription;
