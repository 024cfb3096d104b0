/** Short timeouts, so that many elections fit into three seconds. */
export const FAST = { electionTimeoutMs: 100, heartbeatMs: 30 } as const;
export const BRIEF = { nodes: 3, options: FAST, load: { timeLimitMs: 3000, rate: 60, recoveryMs: 3000 } } as const;

export const SLOW_LINKS = 'packet:kind=delay,delay=15ms,links=all,duration=10s,interval=1ms';
export const SLOW_DISKS = 'disk:kind=slow,target=all,delay=20ms,duration=10s,interval=1ms';
export const RESTARTS = 'kill:target=one,duration=150ms,interval=60ms';
export const LONELY_LEADERS = 'partition:shape=isolate-leader,duration=400ms,interval=300ms';
export const LOSSY_JOINS =
  'membership:change=replace,duration=50ms,interval=50ms,packet:kind=loss,links=all,probability=0.6,duration=300ms,interval=200ms';
