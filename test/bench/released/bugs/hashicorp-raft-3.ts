import { onlyReads } from '../../../../src/core/history/only-reads.js';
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
    const { rule, text, events, fromUs, provenUs } = violation;
    // Two transfers with service in between are no long refusal.
    const servedUs = events.findLast((event) => event.kind === 'ok' && !onlyReads(event))?.timeUs ?? 0;
    const refusals = events.filter(
      (event) =>
        event.kind === 'fail' &&
        event.timeUs >= Math.max(fromUs, servedUs) &&
        event.error?.includes('transfer in progress'),
    );
    const [firstUs = 0, lastUs = 0] = [refusals[0]?.timeUs, refusals.at(-1)?.timeUs];
    const isStillRefused =
      text.includes('leadership transfer in progress') && (rule === 'stuck' || lastUs > provenUs - 5e6);
    // A transfer may rightly block requests for an election timeout.
    return isStall(violation) && (isStillRefused || lastUs - firstUs > 10e6);
  },
} satisfies BugDescription;
