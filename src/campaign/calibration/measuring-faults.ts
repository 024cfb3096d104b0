import type { RunOptions } from '../../results/store/run-record.js';

// The faults that measure an election. It lasts from the leader's loss until an update succeeds
// (`runs/observers/timing.ts`). Each kind of cluster chooses only their times.

type NemesisSpec = RunOptions['nemeses'][number];

const TAKES_LEADER = { partition: { shape: 'isolate-leader' }, pause: { target: 'leader' } } as const;

/** Times for a cluster of unknown pace: the fault waits until the cluster serves, and lasts until a new leader does. */
export const UNTIL_REPLACED = { after: 'calm', until: 'served' } as const;

/** Takes the leader away at these times. */
export function leaderLoss(times: NemesisSpec['options'], name: keyof typeof TAKES_LEADER = 'partition'): NemesisSpec {
  return { name, options: { ...TAKES_LEADER[name], ...times } };
}
