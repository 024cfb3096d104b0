import type { BugDescription } from '../bug.js';
import { isWrongData } from './symptoms.js';
import { diffsIn, START } from './zookeeper-diffs.js';

/**
 * ZOOKEEPER-4925: a follower leaves the transactions with which it caught up out of its cache. As the leader, it passes
 * that hole on to a follower that lags.
 */
export default {
  system: 'zookeeper',
  bad: '3.9.3',
  fixed: '3.9.6',
  firstFixed: '3.9.4',
  source: 'https://github.com/apache/zookeeper/commit/685048a7b',
  wasKnown: true,
  isShownBy: (violation) =>
    (isWrongData(violation) || violation.rule === 'ChosenKept') &&
    diffsIn(violation).some(({ to, later }) => {
      const [sameCache = ''] = later.split(new RegExp(`${START}|Getting a snapshot|Truncating log`), 1);
      const served = sameCache.matchAll(/minCommittedLog=(\w+) .*peerLastZxid=(\w+)/g);
      return [...served].some(([, first, peer]) => Number(first) < to && Number(peer) < to);
    }),
} satisfies BugDescription;
