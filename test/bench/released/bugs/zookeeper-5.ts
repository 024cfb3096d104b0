import type { BugDescription } from '../bug.js';
import { wasLogged } from '../violations.js';
import { isWrongData, suspectsOf } from './symptoms.js';

/** It must be the node's latest start. A long run can have a harmless one, and lose data to another bug later. */
const REPLAYED_OUT_OF_ORDER = /Current zxid (\d+) is <= .*\(highestZxid\) > \1\(next log\)(?!.*Reading snapshot)/s;

/**
 * ZOOKEEPER-4712: a follower leaves its leader without waiting for the thread that writes its log. That thread appends an
 * old transaction after newer ones. The next start applies them in that order, so an old value returns.
 */
export default {
  system: 'zookeeper',
  bad: '3.9.1',
  fixed: '3.9.6',
  firstFixed: '3.9.3',
  source: 'https://github.com/apache/zookeeper/commit/4d3723581',
  isShownBy: (violation) =>
    isWrongData(violation) && wasLogged(violation, REPLAYED_OUT_OF_ORDER, { by: suspectsOf(violation) }),
} satisfies BugDescription;
