import type { Cue } from '../../../run/faults/cues.js';
import {
  clock,
  type DirectedNemesis,
  type DirectedSchedule,
  disk,
  kill,
  membership,
  packet,
  partition,
  pause,
  power,
  transfer,
} from './directed-nemesis.js';

/** Cuts off the leader again and again, to force one election after another. */
export const ELECTIONS = partition({ shape: 'isolate-leader' }, { lastsMs: [700, 1500], pausesMs: [200, 1500] });

const RESTLESS_MEMBERS = membership({}, { lastsMs: [50, 1000], pausesMs: [20, 300] });

const CUED_RESTARTS = power({ target: 'one', cue: 'message' }, { lastsMs: [1, 50], pausesMs: [1, 300] });

export const THROUGHOUT = { lastsMs: [10_000, 30_000], pausesMs: [1, 20] } as const;

export const WAITED_OUT = { lastsMs: [5000, 9000], pausesMs: [200, 3000], rounds: 1, isWaitedOut: true } as const;

const SLOW_NETWORK = packet({ kind: 'delay', links: 'all', delay: [30, 150] }, THROUGHOUT);

export const SLOW_DISKS = disk({ kind: 'slow', target: 'all', delay: [60, 150] }, THROUGHOUT);

export const DUPLICATES = packet({ kind: 'duplicate', links: 'all', probability: [0.3, 1] }, THROUGHOUT);

function cuedIsolation(cue: Cue): DirectedNemesis {
  return partition({ shape: 'isolate-one', cue }, { lastsMs: [700, 2000], pausesMs: [1, 300], rounds: 8 });
}

/**
 * Combinations of faults that independent random draws would rarely produce. They are the known ways to break a
 * guarantee of a consensus protocol, and are not specific to one protocol.
 *
 * A system that does not support a schedule's first nemesis never gets that schedule. Later nemeses that it does not
 * support are dropped.
 */
export const DIRECTED_SCHEDULES: readonly DirectedSchedule[] = [
  // Each leader is cut off with entries that only a minority has. It returns while the next one is cut off (Raft, figure 8).
  [partition({ shape: 'leader-minority' }, { lastsMs: [700, 3000], pausesMs: [1, 300], rounds: 6 })],
  // A leader that was cut off rejoins the others just when they lose their own leader.
  [
    partition({ shape: 'leader-minority' }, { lastsMs: [500, 3000], pausesMs: [50, 1000], rounds: 4 }),
    kill({ target: 'leader' }, { lastsMs: [50, 1000], pausesMs: [200, 2000] }),
  ],
  // Nodes restart within an election timeout, so a voter that forgot its vote can vote again.
  [power({ target: 'majority' }, { lastsMs: [50, 250], pausesMs: [20, 600] })],
  [
    kill({ target: 'minority' }, { lastsMs: [50, 250], pausesMs: [20, 600] }),
    partition({ shape: 'isolate-leader' }, { lastsMs: [300, 1500], pausesMs: [100, 1000] }),
  ],
  // Messages are held until after an election.
  [
    packet(
      { kind: 'reorder', delay: [300, 4000], probability: [0.03, 0.5] },
      { lastsMs: [1000, 10_000], pausesMs: [50, 500] },
    ),
    partition({ shape: 'isolate-leader' }, { lastsMs: [200, 1500], pausesMs: [200, 1500] }),
  ],
  [
    packet({ kind: 'delay', delay: [100, 2000] }, { lastsMs: [500, 3000], pausesMs: [50, 1000] }),
    kill({ target: 'leader' }, { lastsMs: [50, 500], pausesMs: [200, 1500] }),
  ],
  // Messages arrive twice while candidates lack a few votes.
  [
    packet(
      { kind: 'duplicate', links: 'all', probability: [0.3, 1] },
      { lastsMs: [1000, 10_000], pausesMs: [50, 500] },
    ),
    partition({}, { lastsMs: [200, 2000], pausesMs: [50, 500] }),
    kill({ target: 'leader' }, { lastsMs: [50, 1000], pausesMs: [300, 2000] }),
  ],
  // A leader is paused through an election, and then resumes as if no time had passed.
  [pause({ target: 'leader' }, { lastsMs: [500, 2000], pausesMs: [200, 1000], rounds: 6 })],
  // A leader is paused through an election. When it resumes, it handles client requests before its timers and the new
  // leader's messages.
  [pause({ target: 'leader', resume: 'requests-first' }, { lastsMs: [1000, 2500], pausesMs: [200, 1000], rounds: 5 })],
  // A request arrives long after its client has retried it and moved on to other operations.
  [
    packet(
      { kind: 'late-requests', links: 'all', delay: [2000, 4000], probability: [0.05, 0.3] },
      { ...WAITED_OUT, pausesMs: [1, 20] },
    ),
    kill({ target: 'leader' }, { lastsMs: [50, 500], pausesMs: [2000, 8000] }),
  ],
  // The power fails while writes wait for a slow disk.
  [
    disk({ kind: 'slow', target: 'majority', delay: [130, 1000] }, { lastsMs: [500, 5000], pausesMs: [50, 500] }),
    power({}, { lastsMs: [50, 500], pausesMs: [100, 1000] }),
  ],
  // Leadership moves both by transfer and by partition.
  [
    transfer({}, { lastsMs: [50, 1000], pausesMs: [50, 500] }),
    partition({ shape: 'leader-minority' }, { lastsMs: [300, 2000], pausesMs: [300, 2000] }),
  ],
  // Members change while leaders fail.
  [
    membership({}, { lastsMs: [100, 2000], pausesMs: [50, 500] }),
    kill({ target: 'leader' }, { lastsMs: [50, 500], pausesMs: [300, 2000] }),
  ],
  // One node falls so far behind that the others have compacted the entries that it needs.
  [
    partition({ shape: 'isolate-one' }, { lastsMs: [1000, 6000], pausesMs: [50, 1000], outrunsLog: true }),
    power({ target: 'one' }, { lastsMs: [50, 500], pausesMs: [200, 2000] }),
  ],
  // Leaders are cut off in the middle of a membership change.
  [
    RESTLESS_MEMBERS,
    partition({ shape: 'leader-minority' }, { lastsMs: [500, 2000], pausesMs: [100, 1000], rounds: 4 }),
  ],
  // New members catch up slowly.
  [
    RESTLESS_MEMBERS,
    packet({ delay: [30, 1000], probability: [0.2, 0.7] }, { lastsMs: [1000, 5000], pausesMs: [20, 300] }),
  ],
  // A leader is cut off while its clock is wrong.
  [
    clock({ target: 'all' }, { lastsMs: [200, 2000], pausesMs: [100, 1000] }),
    partition({ shape: 'isolate-leader' }, { lastsMs: [1000, 3000], pausesMs: [200, 1000] }),
  ],
  // Nodes restart while their logs are being repaired.
  [
    partition({ shape: 'leader-minority' }, { lastsMs: [700, 2000], pausesMs: [100, 1000], rounds: 4 }),
    kill({ target: 'one' }, { lastsMs: [10, 100], pausesMs: [200, 800] }),
    packet({ kind: 'delay', links: 'all', delay: [30, 100] }, { lastsMs: [5000, 10_000], pausesMs: [1, 50] }),
  ],
  // Nodes restart while they catch up over a slow network.
  [
    kill({ target: 'one' }, { lastsMs: [100, 1500], pausesMs: [20, 500], outrunsLog: true }),
    packet({ kind: 'delay', links: 'all', delay: [20, 150] }, { lastsMs: [3000, 10_000], pausesMs: [1, 50] }),
  ],
  // So many messages are lost that each node has different information, and one election after another fails.
  [
    packet({ kind: 'loss', links: 'all', probability: [0.2, 0.6] }, { lastsMs: [2000, 10_000], pausesMs: [20, 300] }),
    partition({}, { lastsMs: [200, 2000], pausesMs: [50, 1000] }),
  ],
  // Disks get one kind of fault after another.
  [disk({}, { lastsMs: [50, 500], pausesMs: [50, 500] })],
  // A leader is isolated with its clients until the other nodes have elected a new one.
  [partition({ shape: 'isolate-leader' }, { lastsMs: [1000, 3000], pausesMs: [100, 1000], rounds: 4 })],
  // Leadership transfers fail in one way after another. A transfer starts an election without waiting for the leader's
  // lease to expire.
  [transfer({}, { lastsMs: [500, 1500], pausesMs: [200, 1000], rounds: 4, favours: { reads: 'lease' } })],
  // Disks are so slow that most crashes fall between two writes.
  [
    disk({ kind: 'slow', target: 'all', delay: [60, 200] }, { lastsMs: [5000, 10_000], pausesMs: [1, 50] }),
    kill({ target: 'one' }, { lastsMs: [300, 1500], pausesMs: [100, 400], rounds: 8 }),
  ],
  // Wall clocks jump while nodes wait for their timeouts.
  [clock({ kind: 'jump', target: 'all' }, { lastsMs: [500, 2000], pausesMs: [50, 500] }), { ...ELECTIONS, rounds: 4 }],
  // The cluster splits so that no side has a majority, but two sides almost do.
  [partition({ shape: 'tie' }, { lastsMs: [1000, 3000], pausesMs: [50, 1000], rounds: 3 })],
  // Links are asymmetric: the nodes that a node hears differ from those that it can reach.
  [partition({ shape: 'random-links' }, { lastsMs: [500, 2000], pausesMs: [1, 50], rounds: 8 })],
  // The power fails on all nodes just after a client's operation is acknowledged.
  [power({ target: 'all', cue: 'ack' }, { lastsMs: [10, 100], pausesMs: [700, 1500], rounds: 6 }), SLOW_DISKS],
  [
    power({ target: 'majority', cue: 'ack' }, { lastsMs: [10, 100], pausesMs: [500, 1500], rounds: 6 }),
    disk({}, { lastsMs: [500, 3000], pausesMs: [1, 50] }),
  ],
  // A node is cut off just when it has answered a client, also while the members change.
  [cuedIsolation('ack'), packet({}, { lastsMs: [1000, 5000], pausesMs: [1, 50] })],
  [RESTLESS_MEMBERS, cuedIsolation('ack')],
  // Nodes are cut off in the middle of an election, or just after they have appended their first entries as leader.
  [cuedIsolation('message'), cuedIsolation('message'), ELECTIONS],
  [RESTLESS_MEMBERS, cuedIsolation('message'), ELECTIONS],
  [transfer({}, { lastsMs: [50, 500], pausesMs: [50, 500] }), cuedIsolation('message')],
  // A membership change is overwritten, and the node that had it in its log soon campaigns.
  [
    { ...RESTLESS_MEMBERS, options: { change: 'deposed' }, lastsMs: [500, 1000] },
    cuedIsolation('message'),
    transfer({}, { lastsMs: [50, 200], pausesMs: [50, 200] }),
    SLOW_NETWORK,
  ],
  // Nodes restart just after they have voted, or while they catch up.
  [CUED_RESTARTS, { ...ELECTIONS, rounds: 6 }],
  [CUED_RESTARTS, { ...ELECTIONS, rounds: 6, outrunsLog: true }],
  // Messages reach a node long after it has been replaced and has caught up.
  [
    { ...RESTLESS_MEMBERS, options: { change: 'replace' } },
    packet({ kind: 'reorder', links: 'all', delay: [300, 3000] }, { lastsMs: [5000, 10_000], pausesMs: [1, 20] }),
  ],
];

const AT_ONCE = [1, 2] as const;
const SOON = [50, 100] as const;

/**
 * A leader is paused until the other nodes serve without it. When it resumes, it hears its clients but none of the
 * other nodes.
 */
export const PAUSE_CUT_RESUME = [
  pause({ target: 'leader', after: 'calm', until: 'served' }, { lastsMs: [400, 600], pausesMs: SOON }),
  partition({ shape: 'isolate-leader', after: 'fault', until: 'previous' }, { lastsMs: [300, 500], pausesMs: AT_ONCE }),
] as const;

/**
 * Schedules whose steps wait for each other and target one node. Runs of servers are too few and too slow to hit these
 * cases by chance. A certification plays all of them, and a hunt draws some.
 */
export const CLASSIC_SEQUENCES: readonly DirectedSchedule[] = [
  PAUSE_CUT_RESUME,
  // A leader is cut off just after its election, while the one before it is still cut off.
  [
    partition({ shape: 'isolate-leader', after: 'calm', until: 'served' }, { lastsMs: [100, 200], pausesMs: SOON }),
    partition({ shape: 'isolate-leader', after: 'election' }, { lastsMs: [1000, 1400], pausesMs: AT_ONCE }),
  ],
  // A leader is isolated with its clients for several election times, and then crashes while it catches up.
  [
    partition({ shape: 'isolate-leader', after: 'calm', until: 'served' }, { lastsMs: [1400, 1800], pausesMs: SOON }),
    kill({ target: 'one', after: 'heal' }, { lastsMs: [50, 100], pausesMs: [10, 100] }),
  ],
  // A majority is killed, and restarts within an election timeout.
  [kill({ target: 'majority', after: 'calm' }, { lastsMs: [100, 300], pausesMs: SOON })],
  // All nodes restart.
  [power({ target: 'all', after: 'calm' }, { lastsMs: [50, 100], pausesMs: SOON })],
];

const WHEN_IDLE = { ...WAITED_OUT, pausesMs: [4000, 8000], isQuiet: true } as const;

/**
 * Faults that last so long that the other nodes must serve without the victims. Some begin after a nearly idle period.
 */
export const OUTAGE_SCHEDULES: readonly DirectedSchedule[] = [
  [partition({}, WAITED_OUT)],
  [partition({ shape: 'random-links' }, WAITED_OUT)],
  [kill({}, WAITED_OUT)],
  [membership({}, WAITED_OUT)],
  [kill({ target: 'minority' }, WHEN_IDLE)],
  [pause({ target: 'leader' }, WHEN_IDLE)],
  [partition({ shape: 'leader-minority' }, WHEN_IDLE)],
];

/** Background faults that make any schedule's faults more likely to hit an exchange of messages or a write. */
export const BACKGROUNDS: readonly DirectedNemesis[] = [
  SLOW_NETWORK,
  SLOW_DISKS,
  packet({ kind: 'reorder', links: 'all', delay: [100, 2000], probability: [0.05, 0.4] }, THROUGHOUT),
];
