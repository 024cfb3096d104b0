import { kill, maintenance, membership, power, type Steps, stall, withWeight } from 'assay/plugin';
import { ISOLATED_LAGGARD as FALLS_BEHIND } from './laggards.js';
import { ISOLATE_ONE } from './mixing.js';

// What operators do to a cluster. In a scripted scenario, `one` names the node that led at first, unless that is away.

const BRIEFLY = { lastsMs: [20, 400], pausesMs: [20, 300] } as const;
const AT_ONCE = { lastsMs: [1, 20], pausesMs: [1, 2] } as const;
const TERM = { signal: 'term' } as const;

const RARE_HOLDS = stall({ at: 'rare', rounds: '10' }, { lastsMs: [150, 400], pausesMs: [1, 2] });

export const ROLLING_RESTARTS = withWeight(2, [kill({ ...TERM, rolling: 'true', after: 'calm' }, BRIEFLY)]);

/** A shutdown runs code that no crash does, while the node's other work goes on. */
export const GRACEFUL_STOPS: readonly Steps[] = [
  [kill({ ...TERM, target: 'leader' }, { lastsMs: [20, 1500], pausesMs: [300, 1000] })],
  [kill({ ...TERM, target: 'all', after: 'calm' }, BRIEFLY)],
  // The node has entries that it cannot commit, or is catching up.
  ...['fault', 'heal'].map((after) => [FALLS_BEHIND, kill({ ...TERM, target: 'one', after }, BRIEFLY)]),
];

export const MAINTENANCE: readonly Steps[] = [
  [maintenance({ target: 'all', rounds: '6' }, BRIEFLY), ISOLATE_ONE],
  [FALLS_BEHIND, maintenance({ action: 'all', target: 'all', after: 'heal' }, BRIEFLY)],
  // An action may go on in the background, or leave files unsynced.
  ...[kill, power].map((crash) => [
    maintenance({ target: 'all', after: 'calm' }, AT_ONCE),
    crash({ target: 'all', after: 'fault' }, { ...BRIEFLY, pausesMs: [1, 200] }),
  ]),
];

/** An operator's request overtakes a paused thread, such as the one that installs a snapshot. */
export const OVERTAKEN_THREADS: readonly Steps[] = [
  ...withWeight(2, [ISOLATE_ONE, RARE_HOLDS, maintenance({ action: 'all', cue: 'stall', rounds: '10' }, AT_ONCE)]),
  [
    stall({ at: 'any', rounds: '10' }, { lastsMs: [50, 150], pausesMs: [10, 10] }),
    maintenance({ cue: 'stall', rounds: '10' }, AT_ONCE),
  ],
  [
    stall({ at: 'any' }, { lastsMs: [200, 1000], pausesMs: [10, 10] }),
    kill({ ...TERM, target: 'one', cue: 'stall' }, AT_ONCE),
  ],
];

/** A node misses a removal, and perhaps the addition too. Five nodes keep a quorum meanwhile. */
export const CHANGES_WHILE_DOWN: readonly Steps[] = ['remove', 'replace'].map((change) => [
  kill({ target: 'one', after: 'calm' }, { lastsMs: [2000, 5000], pausesMs: [20, 300], nodes: 5, outrunsLog: true }),
  membership({ change, after: 'fault' }, { lastsMs: [200, 3000], pausesMs: [20, 300] }),
]);
