import type { BugDescription } from '../bug.js';
import { isWrongData } from './symptoms.js';
import { hasRestartedWithoutHistory, recentDiffsIn, START, untilLeadsWithout } from './zookeeper-diffs.js';

/**
 * Fixed with ZOOKEEPER-4394: a follower logs the transactions that it lacked, but loses its leader before it applies
 * them. It is elected for the new epoch with its old tree, and acknowledged writes are lost. It need not crash.
 */
export default {
  system: 'zookeeper',
  bad: '3.9.1',
  fixed: '3.9.6',
  firstFixed: '3.9.3',
  source: 'https://github.com/apache/zookeeper/commit/5a2b99b5b',
  isShownBy: (violation) =>
    hasRestartedWithoutHistory(violation) === false ||
    (isWrongData(violation) &&
      recentDiffsIn(violation).some((diff) => untilLeadsWithout(diff)?.includes(START) === false)),
} satisfies BugDescription;
