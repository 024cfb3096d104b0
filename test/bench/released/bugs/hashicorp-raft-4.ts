import { onlyReads } from '../../../../src/core/history/only-reads.js';
import type { FaultKind } from '../../../../src/core/ports/faults.js';
import type { BugDescription } from '../bug.js';
import { timelineOf, type Violation } from '../violations.js';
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
    const timeline = timelineOf(violation);
    const isAtCutOffLeader = ({ invokeUs, timeUs }: Violation['operations'][number]): boolean => {
      const has = (kind: FaultKind, withinUs: number): boolean =>
        timeline.had({ kind, fromUs: invokeUs - withinUs, toUs: timeUs });
      // With a pause or a slow clock, later releases serve such reads too.
      const isLeaseSound = !has('pause', 2e6) && !has('clock-rate', 5e6);
      return has('remove-member', 2e6) && has('cut', 2e6) && isLeaseSound;
    };
    return (
      isWrongData(violation) &&
      violation.options.systemOptions.reads === 'verify-leader' &&
      violation.operations.filter(onlyReads).some(isAtCutOffLeader)
    );
  },
} satisfies BugDescription;
