import { disk, kill, packet, pause, type Steps } from 'assay/plugin';

// Faults for what clients keep open: watches, leases and locks. Under the usual load, most nodes have no open watch, and
// a short lease lapses by itself. So the first step of each scenario adds operations.

const AT_ONCE = { lastsMs: [20, 50], pausesMs: [1, 20] } as const;
const AT_LEADER = { target: 'leader', after: 'calm' } as const;

/**
 * The leader is paused, and so keeps its clients. The others go on and restart, after which they have no log from before
 * their snapshot. Then all restart.
 */
export const THROUGH_SNAPSHOT: Steps = [
  pause(
    { ...AT_LEADER, until: 'end', load: 'watches' },
    { lastsMs: [800, 1200], pausesMs: [300, 400], outrunsLog: true },
  ),
  kill({ target: 'all', after: 'election' }, { ...AT_ONCE, pausesMs: [700, 1100], fillsMs: 0 }),
  kill({ target: 'all', after: 'calm' }, { ...AT_ONCE, pausesMs: [700, 1100], fillsMs: 0 }),
];

/** A follower's messages are late, and then the leader is paused. */
export const BUSY_WITH_LAGGARD: Steps = [
  packet(
    { kind: 'delay', links: 'one-node', victim: '2', after: 'calm', load: 'watches' },
    { lastsMs: [600, 900], pausesMs: [100, 200] },
  ),
  pause(AT_LEADER, { lastsMs: [1000, 1500], pausesMs: [300, 400] }),
];

/**
 * Clients take leases, and renew them elsewhere while the leader hangs in a sync. That lasts for about five elections, so
 * that the old leader believes the shorter leases have expired. Then the next leader hangs in a pause.
 */
export const HANGING_LEADER: Steps = [
  disk(
    { ...AT_LEADER, kind: 'slow', delay: [2300, 3200], load: 'leases' },
    { lastsMs: [1, 2], pausesMs: [700, 1100], fillsMs: 0 },
  ),
  pause(AT_LEADER, { lastsMs: [1400, 2100], pausesMs: [300, 400], fillsMs: 0 }),
];
