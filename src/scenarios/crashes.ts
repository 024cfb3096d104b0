import { kill, packet, partition, power, type Steps, withWeight } from 'assay/plugin';
import { WHOLE_RUN_ROUND } from './rounds.js';

/** Restarts a node so quickly that its peers are still in the same election. */
const AT_ONCE = { lastsMs: [1, 30], pausesMs: [1, 150] } as const;

const AT_DISK_STEP = power({ target: 'one', cue: 'disk' }, AT_ONCE);

/** Crashes that may leave files half written. The run's other faults make the node rely on those files soon after. */
export const CRASHES: readonly Steps[] = [
  ...withWeight(3, [AT_DISK_STEP]),
  [{ ...AT_DISK_STEP, outrunsLog: true }],
  [kill({ target: 'one', cue: 'disk' }, { ...AT_ONCE, outrunsLog: true })],
  // All nodes crash together, so that no intact node can repair the others.
  [power({ target: 'all', cue: 'disk' }, { ...AT_ONCE, pausesMs: [1000, 2500], rounds: 5 })],
  // After a kill, a process takes for durable what was written but never synced. A power failure then loses it.
  [
    kill({ target: 'one', cue: 'disk' }, AT_ONCE),
    power({ target: 'majority', cue: 'ack' }, { ...AT_ONCE, pausesMs: [700, 2000] }),
  ],
];

/** A node misses some messages, which reach it only after a restart. The cluster still serves clients. */
const SOME_LOSS = packet({ kind: 'loss', links: 'all', probability: [0.15, 0.35] }, WHOLE_RUN_ROUND);

/**
 * Only one node receives messages. Rivals campaign term after term, and every vote comes from that node. In the gaps a
 * leader can serve, so that clients see what was lost.
 */
const FUNNEL = partition({ shape: 'funnel' }, { lastsMs: [3000, 5000], pausesMs: [1500, 2500], rounds: 2 });

/** Keeps only the first of two synced writes, such as a vote without its term. Other damage would often keep both. */
const PARTED_WRITES = power({ target: 'one', cue: 'between', damage: 'backlog' }, { ...AT_ONCE, pausesMs: [1, 20] });

/** A node crashes while it stores its vote, and is then asked for that vote again. */
export const LOST_VOTES: readonly Steps[] = [
  [AT_DISK_STEP, FUNNEL, SOME_LOSS],
  // With two nemeses, a node can crash while another is still restarting.
  [AT_DISK_STEP, AT_DISK_STEP, FUNNEL, SOME_LOSS],
  [power({ target: 'one', cue: 'message' }, AT_ONCE), FUNNEL, SOME_LOSS],
  // No leader is elected first, so the logs stay equal and every rival can get a vote.
  ...withWeight(2, [
    PARTED_WRITES,
    PARTED_WRITES,
    partition({ shape: 'funnel' }, { ...WHOLE_RUN_ROUND, rounds: 1, nodes: 3 }),
    SOME_LOSS,
  ]),
];
