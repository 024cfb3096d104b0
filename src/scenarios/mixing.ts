import {
  clock,
  disk,
  kill,
  membership,
  packet,
  partition,
  pause,
  power,
  type ScenarioStep,
  type Steps,
  stall,
  transfer,
  withWeight,
} from 'assay/plugin';
import { WHOLE_RUN_ROUND } from './rounds.js';

// Each list has the ways to bring about one thing. A run combines a few of the lists, and takes one entry from each.

/** Cuts off the leader again and again, to force one election after another. */
export const FORCED_ELECTIONS = partition({ shape: 'isolate-leader' }, { lastsMs: [700, 1500], pausesMs: [200, 1500] });

/** Cuts off each leader with entries that only a minority has. It returns while the next is cut off (Raft, figure 8). */
export const MINORITY_LEADS = partition(
  { shape: 'leader-minority' },
  { lastsMs: [700, 3000], pausesMs: [1, 1000], rounds: 5 },
);

export const LEADER_TRANSFERS = transfer({}, { lastsMs: [50, 500], pausesMs: [50, 500] });

export const NEW_LEADERS: readonly Steps[] = [
  ...withWeight(3, [MINORITY_LEADS]),
  ...withWeight(2, [{ ...FORCED_ELECTIONS, rounds: 6 }]),
  // The leader stays with its clients until the others have served without it.
  [partition({ shape: 'isolate-leader' }, { lastsMs: [1000, 3000], pausesMs: [100, 1000], rounds: 4 })],
  // Each leader is cut off soon after its election.
  [partition({ shape: 'isolate-leader', follow: [60, 900] }, { lastsMs: [3000, 6000], pausesMs: [500, 1500] })],
  ...withWeight(2, [kill({ target: 'leader' }, { lastsMs: [50, 1000], pausesMs: [200, 2000] })]),
  [pause({ target: 'leader' }, { lastsMs: [500, 2000], pausesMs: [200, 1000], rounds: 6 })],
  [pause({ target: 'leader', resume: 'requests-first' }, { lastsMs: [1000, 2500], pausesMs: [200, 1000], rounds: 5 })],
  ...withWeight(2, [LEADER_TRANSFERS]),
  // A transfer starts an election without waiting for the leader's lease to expire.
  ...withWeight(2, [
    transfer({}, { lastsMs: [500, 1500], pausesMs: [200, 1000], rounds: 4, favours: { reads: 'lease' } }),
  ]),
];

export function cutOffAt(cue: string): ScenarioStep {
  return partition({ shape: 'isolate-one', cue }, { lastsMs: [700, 2000], pausesMs: [1, 300], rounds: 8 });
}

export const PARTITIONS: readonly Steps[] = [
  ...withWeight(2, [partition({}, { lastsMs: [200, 2000], pausesMs: [50, 1000] })]),
  [partition({ shape: 'tie' }, { lastsMs: [1000, 3000], pausesMs: [50, 1000], rounds: 3 })],
  [partition({ shape: 'random-links' }, { lastsMs: [500, 2000], pausesMs: [1, 50], rounds: 8 })],
  [partition({ shape: 'one-way-follower' }, { lastsMs: [1200, 3000], pausesMs: [50, 500], rounds: 5 })],
  // A node is cut off just when it has answered a client, voted, or sent its first entries as leader.
  ...withWeight(2, [cutOffAt('ack')]),
  [cutOffAt('message')],
  [cutOffAt('message'), cutOffAt('message'), FORCED_ELECTIONS],
];

export const ISOLATE_ONE = partition(
  { shape: 'isolate-one' },
  { lastsMs: [700, 4000], pausesMs: [50, 1000], outrunsLog: true },
);
const KILLED = kill({ target: 'one' }, { lastsMs: [100, 1500], pausesMs: [20, 500], outrunsLog: true });
const REPLACED = membership({ change: 'replace' }, { lastsMs: [50, 1000], pausesMs: [20, 300], outrunsLog: true });

/** A node falls so far behind that it needs a snapshot. */
export const LAGGARDS: readonly Steps[] = [
  ...withWeight(2, [ISOLATE_ONE]),
  [KILLED],
  [REPLACED],
  [{ ...MINORITY_LEADS, outrunsLog: true }],
  [{ ...FORCED_ELECTIONS, rounds: 6, outrunsLog: true }],
];

const RESTLESS = { lastsMs: [50, 1500], pausesMs: [20, 400] } as const;

export const MEMBER_CHANGES: readonly Steps[] = [
  ...withWeight(3, [membership({}, RESTLESS)]),
  ...['leader', 'shrink', 'two', 'learner', 'learner'].map((change) => [membership({ change }, RESTLESS)]),
  // Of three nodes, a joint configuration would never need the one that leaves.
  [membership({ change: 'joint' }, { ...RESTLESS, nodes: 4 })],
  // A change is overwritten, and the node that had it in its log soon campaigns.
  [membership({ change: 'deposed' }, { ...RESTLESS, lastsMs: [500, 1000] })],
  [membership({ change: 'deposed' }, { ...RESTLESS, lastsMs: [500, 1000] }), cutOffAt('message'), LEADER_TRANSFERS],
];

const SLOW_DISKS = disk({ kind: 'slow', target: 'all', delay: [60, 150] }, WHOLE_RUN_ROUND);

export const RESTARTS: readonly Steps[] = [
  // Within an election timeout, so that a voter that forgot its vote can vote again.
  [power({ target: 'majority' }, { lastsMs: [50, 250], pausesMs: [20, 600] })],
  [kill({ target: 'minority' }, { lastsMs: [50, 250], pausesMs: [20, 600] })],
  [kill({ target: 'one' }, { lastsMs: [10, 300], pausesMs: [100, 800] })],
  [power({}, { lastsMs: [50, 500], pausesMs: [100, 1500] })],
  // Just after a node has voted, or while it catches up.
  ...withWeight(2, [power({ target: 'one', cue: 'message' }, { lastsMs: [1, 50], pausesMs: [1, 300] })]),
  // Just after a client's operation is acknowledged.
  [power({ target: 'all', cue: 'ack' }, { lastsMs: [10, 100], pausesMs: [700, 1500], rounds: 6 }), SLOW_DISKS],
  [power({ target: 'majority', cue: 'ack' }, { lastsMs: [10, 100], pausesMs: [500, 1500], rounds: 6 })],
  // Disks are so slow that most crashes fall between two writes.
  [kill({ target: 'one' }, { lastsMs: [300, 1500], pausesMs: [100, 400], rounds: 8 }), SLOW_DISKS],
];

/** Without a delay, few faults would fall into an exchange of messages. */
export const SLOW_NETWORK = packet({ kind: 'delay', links: 'all', delay: [20, 150] }, WHOLE_RUN_ROUND);

export const BAD_NETWORKS: readonly Steps[] = [
  ...withWeight(3, [SLOW_NETWORK]),
  [packet({ kind: 'delay', delay: [100, 2000] }, { lastsMs: [500, 3000], pausesMs: [50, 1000] })],
  // Messages are held until after an election.
  ...withWeight(3, [
    packet({ kind: 'reorder', links: 'all', delay: [100, 4000], probability: [0.05, 0.5] }, WHOLE_RUN_ROUND),
  ]),
  [packet({ kind: 'duplicate', links: 'all', probability: [0.3, 1] }, WHOLE_RUN_ROUND)],
  // Each node knows something else, and one election after another fails.
  [packet({ kind: 'loss', links: 'all', probability: [0.15, 0.6] }, { lastsMs: [2000, 10_000], pausesMs: [20, 300] })],
  [packet({ delay: [30, 1000], probability: [0.2, 0.7] }, { lastsMs: [1000, 5000], pausesMs: [20, 300] })],
  // A request arrives long after its client has retried it and moved on.
  [
    packet(
      { kind: 'late-requests', links: 'all', delay: [2000, 4000], probability: [0.05, 0.3] },
      { lastsMs: [5000, 9000], pausesMs: [1, 20], rounds: 1, isWaitedOut: true },
    ),
  ],
];

export const BROKEN_CONNECTIONS: readonly Steps[] = ['send', 'connect', 'transfer'].map((moment) => [
  packet({ kind: 'reset', moment, nth: [1, 5] }, { lastsMs: [200, 2000], pausesMs: [1, 200] }),
]);

/** One part of a node is slow, and the others go on. */
export const SLOW_PARTS: readonly Steps[] = [
  ...withWeight(2, [SLOW_DISKS]),
  [disk({ kind: 'slow', delay: [130, 1000] }, { lastsMs: [500, 5000], pausesMs: [50, 500] })],
  ...withWeight(3, [disk({ kind: 'slow-apply', delay: [20, 600] }, { lastsMs: [1000, 5000], pausesMs: [20, 500] })]),
  ...withWeight(2, [stall({ target: 'one' }, { lastsMs: [50, 1500], pausesMs: [10, 150] })]),
];

export const FAILING_DISKS: readonly Steps[] = [
  [disk({}, { lastsMs: [50, 1500], pausesMs: [20, 500] })],
  ...['write-error', 'sync-error'].flatMap((kind) => [
    [disk({ kind, nth: [1, 5] }, { lastsMs: [200, 2000], pausesMs: [1, 300] })],
    // Without a leader, the next calls store a term or a vote. On a slow network, candidates meet.
    [
      kill({ target: 'leader', after: 'calm', until: 'served' }, { lastsMs: [50, 100], pausesMs: [100, 600] }),
      disk({ kind, target: 'all', nth: [1, 4], after: 'fault' }, { lastsMs: [1500, 2500], pausesMs: [50, 300] }),
      SLOW_NETWORK,
    ],
    // The writes that follow a cue are those of an election or a snapshot more often than those of the log.
    [disk({ kind, target: 'one', nth: [1, 4], cue: 'disk' }, { lastsMs: [50, 500], pausesMs: [1, 100] })],
  ]),
];

export const CLOCK_FAULTS: readonly Steps[] = [
  // A leader is cut off while its clock is wrong.
  ...withWeight(2, [
    clock({ target: 'all' }, { lastsMs: [200, 2000], pausesMs: [100, 1000], favours: { reads: 'lease' } }),
    partition({ shape: 'isolate-leader' }, { lastsMs: [1000, 3000], pausesMs: [200, 1000] }),
  ]),
  [
    clock({ kind: 'jump', target: 'all' }, { lastsMs: [500, 2000], pausesMs: [50, 500] }),
    { ...FORCED_ELECTIONS, rounds: 4 },
  ],
];
