import { disk, kill, pause, type Steps, withWeight } from 'assay/plugin';
import { SLOW_NETWORK } from './mixing.js';
import { twiceInARun } from './rounds.js';

/** The others then have a bare majority, which needs every answer. */
const DEAD_LEADER = kill({ target: 'leader', after: 'calm', until: 'end' }, { lastsMs: [1, 2], pausesMs: [20, 100] });

const AT_ONCE = [1, 2] as const;

/** One write or sync fails when the node has more to do than to append an entry. */
export const FAILED_WRITES: readonly Steps[] = ['write-error', 'sync-error'].flatMap((kind) => [
  // Further entries are already on their way.
  ...withWeight(2, [disk({ kind, nth: [1, 5] }, { lastsMs: [200, 600], pausesMs: [1, 300] }), SLOW_NETWORK]),
  // All timeouts have expired, so that rivals store their terms and votes at once.
  twiceInARun([
    DEAD_LEADER,
    pause({ target: 'all', after: 'fault' }, { lastsMs: [600, 850], pausesMs: AT_ONCE }),
    disk(
      { kind, target: 'all', nth: [1.5, 4], after: 'fault', until: 'previous' },
      { lastsMs: [200, 400], pausesMs: AT_ONCE },
    ),
  ]),
  // A leader has sent its entries before its slow disk refuses them.
  twiceInARun([
    DEAD_LEADER,
    disk(
      { kind: 'slow', target: 'one', delay: [80, 200], after: 'election' },
      { lastsMs: [300, 500], pausesMs: AT_ONCE },
    ),
    disk({ kind, target: 'one', after: 'fault' }, { lastsMs: [800, 900], pausesMs: AT_ONCE }),
  ]),
]);
