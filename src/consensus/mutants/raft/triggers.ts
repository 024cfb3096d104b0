/** Short timeouts, so that many elections fit into three seconds. */
export const SHORT_TIMEOUTS = { electionTimeoutMs: 100, heartbeatMs: 30 } as const;
export const BRIEF_RUN = {
  nodes: 3,
  options: SHORT_TIMEOUTS,
  load: { timeLimitMs: 3000, rate: 60, recoveryMs: 3000 },
} as const;

export const SLOW_LINKS = 'packet:kind=delay,delay=15ms,links=all,duration=10s,interval=1ms';
export const SLOW_DISKS = 'disk:kind=slow,target=all,delay=20ms,duration=10s,interval=1ms';
export const RESTARTS = 'kill:target=one,duration=150ms,interval=60ms';
export const ISOLATED_LEADERS = 'partition:shape=isolate-leader,duration=400ms,interval=300ms';
export const LOSSY_JOINS =
  'membership:change=replace,duration=50ms,interval=50ms,packet:kind=loss,links=all,probability=0.6,duration=300ms,interval=200ms';

/** Leaders fall quickly under load, so that the logs of candidates differ in length and term. */
export const UNEVEN_LOGS = {
  nemesis: 'kill:target=leader,duration=300ms,interval=500ms,partition:duration=300ms,interval=500ms',
  nodes: 3,
  options: { preVote: false, checkQuorum: false, retries: false, electionTimeoutMs: 100, heartbeatMs: 30 },
  load: { rate: 500, concurrency: 50 },
  seeds: 10,
} as const;

/** The leader is removed, again and again. */
export const LEADER_LEAVES = {
  ...BRIEF_RUN,
  nemesis: 'membership:change=leader,duration=300ms,interval=200ms',
} as const;

/** Five nodes become fewer, through joint consensus. */
export const JOINT_SHRINKS = {
  ...BRIEF_RUN,
  nemesis: 'membership:change=shrink,duration=300ms,interval=200ms',
  nodes: 5,
  options: { ...SHORT_TIMEOUTS, membershipChanges: 'joint' },
} as const;

/** Nodes restart while snapshots are on their way to a slow disk. */
export const CRASHES_IN_SNAPSHOTS = {
  ...BRIEF_RUN,
  nemesis: `${SLOW_DISKS},${RESTARTS}`,
  options: { ...SHORT_TIMEOUTS, snapshotEntries: 5, trailingEntries: 0 },
} as const;

/** Many reads of one key reach a leader that was just elected. */
export const BUSY_NEW_LEADERS = {
  nemesis: 'kill:target=leader,duration=1s,interval=1s,packet:kind=loss,links=all',
  workload: 'register:reads=0.5,keys=1,uses=100',
  load: { concurrency: 50, rate: 500 },
} as const;

/** A snapshot arrives after the entries that it covers. */
export const LATE_SNAPSHOTS = {
  nemesis: 'packet,partition',
  options: { snapshotEntries: 50, trailingEntries: 0 },
  seeds: 15,
} as const;
