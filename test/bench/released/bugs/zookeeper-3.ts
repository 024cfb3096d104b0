import type { BugDescription } from '../bug.js';
import { isWrongData } from './symptoms.js';
import { hasRestartedWithoutHistory, recentDiffsIn, START, untilLeadsWithout } from './zookeeper-diffs.js';

/**
 * ZOOKEEPER-4785: a follower stores the new epoch before the transactions that it lacked. After a crash in between, it
 * is elected for that epoch, and acknowledged writes are lost. `src/systems/finds.md` describes this for 3.8.0.
 */
export default {
  system: 'zookeeper',
  bad: '3.9.1',
  fixed: '3.9.6',
  firstFixed: '3.9.2',
  source: 'https://github.com/apache/zookeeper/commit/4a49d4587',
  wasKnown: true,
  isShownBy: (violation) =>
    hasRestartedWithoutHistory(violation) === true ||
    (isWrongData(violation) &&
      recentDiffsIn(violation).some((diff) => untilLeadsWithout(diff)?.includes(START) === true)),
} satisfies BugDescription;
