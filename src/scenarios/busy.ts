import { kill, packet, partition, type Steps } from 'assay/plugin';

// Episodes in which many updates are in flight. A leader's followers then hold logs of different lengths.

const BRIEF = { lastsMs: [700, 1000], pausesMs: [1, 20] } as const;

/** Each follower lags by another amount, which changes with every message. */
export const UNEVEN_FOLLOWERS = packet(
  { kind: 'reorder', links: 'all', delay: [40, 80], probability: [0.25, 0.4], after: 'calm', load: 'busy' },
  BRIEF,
);

const MIDWAY = { lastsMs: [1, 30], pausesMs: [100, 400] } as const;

/** The leader is lost while its last entries have reached only some followers. */
export const CUT_IN_FLIGHT: Steps = [
  UNEVEN_FOLLOWERS,
  partition({ shape: 'leader-minority', after: 'fault', until: 'served' }, MIDWAY),
];

export const BUSY_EPISODES: readonly Steps[] = [
  CUT_IN_FLIGHT,
  [UNEVEN_FOLLOWERS, kill({ target: 'leader', after: 'fault' }, MIDWAY)],
  [UNEVEN_FOLLOWERS],
];
