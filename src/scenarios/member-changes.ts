import { disk, kill, membership, partition, type Steps, transfer } from 'assay/plugin';
import {
  cutOffAt,
  FORCED_ELECTIONS,
  ISOLATE_ONE,
  LEADER_TRANSFERS,
  MEMBER_CHANGES,
  MINORITY_LEADS,
  SLOW_NETWORK,
} from './mixing.js';
import { twiceInARun } from './rounds.js';

// Changes of members that meet a snapshot, a new leader, a restart or a slow part. Most bugs of real libraries need that.

/** Members change while logs are short, and nodes are cut off or take over. A slow network makes each change last. */
export const MEMBER_CHANGES_UNDER_FAULTS: readonly Steps[] = MEMBER_CHANGES.flatMap((changes) =>
  [ISOLATE_ONE, MINORITY_LEADS, FORCED_ELECTIONS, cutOffAt('message'), LEADER_TRANSFERS].flatMap((other) => {
    const both: Steps = [{ ...other, outrunsLog: true }, ...changes];
    return [both, [...both, SLOW_NETWORK]];
  }),
);

const AT_JOIN = { lastsMs: [10, 600], pausesMs: [1, 2], rounds: 3 } as const;

/** An empty server joins, and it or its leader fails before it has caught up. */
export const FAULTS_DURING_JOIN: readonly Steps[] = [
  ...['one', 'one', 'all', 'all', 'leader'].map((target) => kill({ target, cue: 'join' }, AT_JOIN)),
  partition({ shape: 'isolate-one', cue: 'join' }, AT_JOIN),
].map((fault) => [
  membership({ change: 'replace' }, { lastsMs: [300, 1500], pausesMs: [50, 300], rounds: 3, outrunsLog: true }),
  fault,
]);

const BRIEF = { lastsMs: [50, 600], pausesMs: [20, 300] } as const;

const HANDOVERS = transfer({ to: 'available' }, { lastsMs: [1, 20], pausesMs: [200, 800] });

const SLOWLY = { kind: 'slow-apply', delay: [100, 400] } as const;

/** Members change and leadership moves, while some nodes have not yet applied the last change. */
export const SLOW_MEMBER_CHANGES: readonly Steps[] = [
  ...['remove', 'two', 'learner'].map((change) => [
    disk({ ...SLOWLY, target: 'minority' }, { lastsMs: [2000, 5000], pausesMs: [20, 200] }),
    membership({ change }, { ...BRIEF, nodes: change === 'two' ? 5 : 4 }),
    HANDOVERS,
  ]),
  // In an idle cluster, no later entry makes up for a step that a new leader has left out.
  ...['any', 'any', 'learner', 'learner'].map((change) => [
    disk({ ...SLOWLY, target: 'leader' }, { lastsMs: [500, 1500], pausesMs: [20, 200], isQuiet: true }),
    membership({ change }, BRIEF),
    HANDOVERS,
  ]),
];

const FAILOVER = partition({ shape: 'isolate-one', after: 'calm', until: 'served' }, { ...BRIEF, mayStick: true });

/** After a change, the nodes must find their members on their disks. Then the cluster depends on what they have found. */
export const RESTARTS_AFTER_MEMBER_CHANGE: readonly Steps[] = ['shrink', 'shrink', 'replace'].map((change) => [
  membership({ change, after: 'calm' }, BRIEF),
  kill({ target: 'all', after: 'heal' }, { lastsMs: [10, 300], pausesMs: [50, 500], mayStick: true }),
  ...twiceInARun([FAILOVER]),
]);

const LEARNER = membership(
  { change: 'learner', after: 'calm', until: 'end' },
  { lastsMs: [1, 2], pausesMs: [20, 100], nodes: 4 },
);

const TIE = partition({ shape: 'tie', after: 'heal' }, { lastsMs: [800, 1500], pausesMs: [600, 800] });

/** Half of the nodes are a majority only for one that counts the learner. A restart may make it forget who votes. */
export const TIES_WITH_LEARNER: readonly Steps[] = [
  [
    LEARNER,
    kill({ target: 'all', after: 'fault' }, { lastsMs: [1, 20], pausesMs: [100, 200] }),
    // A run takes each object only once.
    TIE,
    { ...TIE },
    { ...TIE },
  ],
];

/** A change is undone, and the configuration before it is only in a snapshot. */
export const UNDONE_MEMBER_CHANGES: readonly Steps[] = [
  [membership({ change: 'deposed' }, { lastsMs: [500, 1000], pausesMs: [100, 400], outrunsLog: true })],
];
