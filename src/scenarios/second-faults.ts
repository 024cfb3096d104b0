import {
  byzantine,
  clock,
  membership,
  packet,
  partition,
  pause,
  power,
  type ScenarioStep,
  type Steps,
  transfer,
} from 'assay/plugin';
import { WHOLE_RUN_ROUND } from './rounds.js';

// A trace shows a wrong step at once. Without a trace, the step shows only if a second fault makes clients depend on it
// before the cluster has repaired it.

/** Both nemeses of a second fault use the same gaps between rounds, so that the same cue usually triggers both. */
const PAUSES_MS = [200, 800] as const;

const RESTART = power({ target: 'one', cue: 'rare' }, { lastsMs: [1, 50], pausesMs: PAUSES_MS });
const DEPOSE = partition({ shape: 'isolate-leader', cue: 'rare' }, { lastsMs: [900, 1800], pausesMs: PAUSES_MS });

/** Transfers leadership from node to node, so that clients read the state of each. */
const EACH_LEADS = transfer({ to: 'available' }, { lastsMs: [1, 20], pausesMs: [300, 900] });

/** Faults to inject after a rare order of messages, in addition to the faults that caused that order. */
export const SECOND_FAULTS: readonly Steps[] = [
  [DEPOSE],
  [{ ...DEPOSE, options: { ...DEPOSE.options, follow: [60, 400] }, lastsMs: [2000, 4000] }],
  [RESTART, DEPOSE],
  [RESTART, EACH_LEADS],
  [{ ...RESTART, options: { target: 'all', cue: 'rare' }, pausesMs: [1000, 2500] }],
  [{ ...DEPOSE, options: { shape: 'isolate-one', cue: 'rare' } }],
];

/** Options with which clients contact every node, and need no round trip to open a session first. */
const ROAMING = { roaming: 'true', lateDuplicates: 'false', maxSessions: '10000' };

/**
 * With leases, a leader answers reads without asking its followers. Many clients are used, so that some read at the
 * critical moment.
 */
const LEASES = { favours: { ...ROAMING, reads: 'lease', checkQuorum: 'true' }, sparse: [25, 45], nodes: 3 } as const;

/**
 * Options with which nothing stops a node from campaigning or makes a leader step down, and each message carries one
 * entry.
 */
const UNGUARDED = {
  favours: { ...ROAMING, preVote: 'false', checkQuorum: 'false', reads: 'read-index', maxEntriesPerMessage: '1' },
  sparse: [10, 18],
} as const;

const SHORT_TERMS = partition(
  { shape: 'isolate-leader', follow: [150, 350] },
  { ...UNGUARDED, lastsMs: [8000, 10_000], pausesMs: [200, 600], rounds: 1, nodes: 3 },
);

/** Schedules whose second fault makes clients depend on a leader or a log that the first fault may have damaged. */
export const EXPOSING_FAULTS: readonly Steps[] = [
  // A paused leader resumes, and handles its clients' requests first.
  [
    pause(
      { target: 'leader', resume: 'requests-first' },
      { ...LEASES, lastsMs: [1400, 2000], pausesMs: [200, 500], rounds: 3 },
    ),
  ],
  // The leader's clock is slow while it is cut off.
  [
    partition(
      { shape: 'isolate-leader' },
      {
        ...LEASES,
        favours: { ...LEASES.favours, clockDriftBound: '4' },
        lastsMs: [1100, 1400],
        pausesMs: [300, 600],
        rounds: 4,
      },
    ),
    clock({ kind: 'rate', target: 'leader', rate: '0.4' }, { lastsMs: [1200, 1800], pausesMs: [1, 20] }),
  ],
  // Each leader is deposed before it has repaired its followers' logs. They then vote with those logs, even after a
  // restart.
  [SHORT_TERMS, packet({ kind: 'delay', links: 'all', delay: [30, 70] }, WHOLE_RUN_ROUND)],
  [SHORT_TERMS, power({ target: 'one', cue: 'message' }, { lastsMs: [1, 30], pausesMs: [150, 400] })],
  // A leader that reaches only a minority is asked for a membership change that could turn that minority into a
  // majority.
  [
    partition(
      { shape: 'leader-minority' },
      { ...UNGUARDED, lastsMs: [1600, 2400], pausesMs: [300, 700], rounds: 3, nodes: 5 },
    ),
    membership({ change: 'two' }, { lastsMs: [50, 200], pausesMs: [500, 1000] }),
  ],
];

/** Options that make messages, and a stuck cluster, cheap to simulate. */
const PLAIN = { authentication: 'macs', faultyClients: 'false', viewChangeTimeoutMs: '700ms', statusMs: '150ms' };

/** Options that keep the logs short. */
const SMALL = { ...PLAIN, checkpointInterval: '5', logWindow: '10' };

/** Options with rare checkpoints, so that a wrong state persists and is not soon replaced. */
const LASTING = { ...PLAIN, checkpointInterval: '100', logWindow: '200' };

function traitor(nodes: string, behaviour: string, pace: Partial<ScenarioStep> = {}): ScenarioStep {
  return byzantine({ nodes, behaviour }, { ...WHOLE_RUN_ROUND, favours: LASTING, nodes: 4, ...pace });
}

const FIRST_ROUNDS = { lastsMs: [600, 1200], rounds: 2 } as const;

/** For systems that tolerate traitors: a second fault isolates one node after it has heard a lie or made a decision. */
export const EXPOSING_BYZANTINE_FAULTS: readonly Steps[] = [
  // The first leader tells each side something different. Five nodes are used because quorums that are too small then
  // hardly overlap.
  [traitor('n1', 'collude', { ...FIRST_ROUNDS, nodes: 5 })],
  [traitor('n1', 'misquote', FIRST_ROUNDS)],
  [traitor('n1', 'misquote', { ...FIRST_ROUNDS, favours: SMALL })],
  // Only forged votes can give a side its quorum.
  [
    traitor('n1', 'forged-sender'),
    partition({ shape: 'tie' }, { lastsMs: [2000, 3000], pausesMs: [200, 600], rounds: 2 }),
  ],
  // A node that was cut off must catch up from a checkpoint, about which the traitor lies.
  [
    traitor('n1', 'lying-checkpoint', { favours: SMALL }),
    partition({ shape: 'isolate-one' }, { lastsMs: [1000, 2000], pausesMs: [300, 800], rounds: 3 }),
  ],
  // The next leader lies in its new-view message about what the nodes know.
  [
    traitor('n2', 'bad-new-view'),
    partition({ shape: 'isolate-leader' }, { lastsMs: [1200, 2000], pausesMs: [200, 600], rounds: 5 }),
  ],
  // A node is cut off while it holds votes that no other node has, and the others elect a leader without it.
  [
    partition(
      { shape: 'isolate-one', cue: 'message' },
      { lastsMs: [1500, 2500], pausesMs: [100, 300], rounds: 4, favours: LASTING, nodes: 4 },
    ),
    packet({ kind: 'loss', links: 'all', probability: [0.3, 0.5] }, WHOLE_RUN_ROUND),
  ],
];
