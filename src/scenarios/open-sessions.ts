import { disk, kill, packet, pause, type ScenarioContext, type Steps } from 'assay/plugin';

// Faults for what clients keep open: watches, leases and locks.

const AT_ONCE = { lastsMs: [20, 50], pausesMs: [1, 20] } as const;
const AT_LEADER = { target: 'leader', after: 'calm' } as const;

/** Long enough for what the leader has promised its clients to expire. */
const THREE_ELECTIONS = [1400, 2100] as const;

/** A follower's messages are late while the clients are busy. */
const BUSY_LAG = packet(
  { kind: 'delay', links: 'one-node', victim: '2', after: 'calm', load: 'busy' },
  { lastsMs: [600, 900], pausesMs: [100, 200] },
);

/**
 * The leader is paused, and so keeps its clients. The others go on and restart, after which they have no log from before
 * their snapshot. Then all restart.
 */
const THROUGH_SNAPSHOT: Steps = [
  pause({ ...AT_LEADER, until: 'end' }, { lastsMs: [800, 1200], pausesMs: [300, 400], outrunsLog: true }),
  kill({ target: 'all', after: 'election' }, { ...AT_ONCE, pausesMs: [700, 1100], fillsMs: 0 }),
  kill({ target: 'all', after: 'calm' }, { ...AT_ONCE, pausesMs: [700, 1100], fillsMs: 0 }),
];

/** Under the usual load, most nodes have no open watch. So busy clients first open watches and leases at each. */
export function throughSnapshot({ has, faults }: ScenarioContext): Steps[] {
  // The busy step needs the nemesis `packet`, which is the only one with both delays and losses.
  const beginsBusy = has('sessions') && faults.includes('delay') && faults.includes('loss');
  return [beginsBusy ? [{ ...BUSY_LAG, lastsMs: [150, 200] }, ...THROUGH_SNAPSHOT] : THROUGH_SNAPSHOT];
}

/** The leader hangs in a sync, and then in a pause. */
export const HANGING_LEADER: Steps = [
  disk({ ...AT_LEADER, kind: 'slow', delay: THREE_ELECTIONS }, { lastsMs: [1, 2], pausesMs: [300, 400] }),
  pause(AT_LEADER, { lastsMs: THREE_ELECTIONS, pausesMs: [300, 400], fillsMs: 0 }),
];

export const BUSY_WITH_LAGGARD: Steps = [BUSY_LAG, pause(AT_LEADER, { lastsMs: [1000, 1500], pausesMs: [300, 400] })];
