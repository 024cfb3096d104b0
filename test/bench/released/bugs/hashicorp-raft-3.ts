import type { BugDescription } from '../bug.js';
import { isStall } from './symptoms.js';

/** After a leadership transfer has failed, the leader refuses all requests for the rest of its term. */
export default {
  system: 'hashicorp-raft',
  bad: '1.3.6',
  fixed: '1.7.3',
  firstFixed: '1.3.7',
  source: 'https://github.com/hashicorp/raft/pull/493',
  isShownBy(violation) {
    const refusals = violation.events.filter(
      (event) =>
        event.kind === 'fail' && event.timeUs >= violation.fromUs && event.error?.includes('transfer in progress'),
    );
    // A transfer may rightly block requests for an election timeout.
    const lastedUs = (refusals.at(-1)?.timeUs ?? 0) - (refusals[0]?.timeUs ?? 0);
    return isStall(violation) && (violation.text.includes('leadership transfer in progress') || lastedUs > 10e6);
  },
} satisfies BugDescription;
