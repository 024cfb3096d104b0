import {
  BEHAVIOURS,
  byzantine,
  kill,
  packet,
  partition,
  power,
  type ScenarioStep,
  type Steps,
  withWeight,
} from 'assay/plugin';

/** One round from the start of the run to its end. */
const THROUGHOUT = { lastsMs: [20_000, 20_000], pausesMs: [1, 20] } as const;

const LAGGARD = partition({ shape: 'isolate-one' }, { lastsMs: [2000, 3000], pausesMs: [300, 800], rounds: 2 });
const LEADER_DIES = kill({ target: 'leader' }, { lastsMs: [2500, 3500], pausesMs: [1200, 2000] });

/** A traitor that lies at random, without a script. */
function fuzzes(options: Readonly<Record<string, string>>): ScenarioStep {
  return byzantine({ behaviour: 'fuzz', ...options }, THROUGHOUT);
}

/** With these options, election messages carry every kind of certificate, but few enough to be cheap. */
const FEW_CERTIFICATES = { authentication: 'signatures', checkpointInterval: '5', logWindow: '10' };

/** One election after the other, so that every node soon leads, and has certificates of several views. */
const LEADERS_FALL = partition({ shape: 'isolate-leader' }, { lastsMs: [1200, 2000], pausesMs: [100, 400], rounds: 4 });

/** Loses messages, so that nodes know different checkpoints and certificates when an election begins. */
const LOSSY = packet({ kind: 'loss', links: 'all', probability: [0.1, 0.4] }, THROUGHOUT);

/**
 * Traitors that stay for the whole run and tell no lies. Their votes complete the quorums of some nodes, and the other
 * nodes must do without them.
 */
function keepsSilent(options: Readonly<Record<string, string>>): ScenarioStep {
  return byzantine({ stay: 'true', ...options }, { ...THROUGHOUT, favours: { reads: 'read-only' } });
}

/** Schedules for systems that tolerate traitors. */
export const TRAITORS: readonly Steps[] = [
  // The first leader lies from the start. It is soon deposed, so a long run would show no more.
  ...withWeight(2, [byzantine({ nodes: 'n1' }, { lastsMs: [100, 300], pausesMs: [1, 20], rounds: 3 })]),
  // The first leader forges senders, digests and requests. Each lie ends before the others would depose it.
  ...withWeight(3, [
    byzantine(
      { nodes: 'n1', behaviour: 'forged-sender+wrong-digest+tamper-request' },
      { lastsMs: [300, 600], pausesMs: [100, 300], rounds: 3 },
    ),
  ]),
  // Nodes fall so far behind that they must fetch another node's state. The first node that they can ask is a traitor.
  ...withWeight(2, [
    byzantine({ nodes: 'n1', behaviour: 'lying-checkpoint' }, THROUGHOUT),
    partition({ shape: 'isolate-one' }, { lastsMs: [500, 1500], pausesMs: [500, 1000], rounds: 3, outrunsLog: true }),
  ]),
  // The first leader tells different lies in each round, until it is deposed.
  ...withWeight(3, [
    { ...fuzzes({ nodes: 'n1' }), lastsMs: [100, 300], rounds: 5, favours: { authentication: 'macs' } },
  ]),
  // Unscripted traitors are combined with elections, lost messages and lagging nodes.
  [fuzzes({ nodes: 'n2' }), { ...LEADERS_FALL, rounds: 2 }],
  [
    { ...fuzzes({}), favours: FEW_CERTIFICATES },
    { ...LEADERS_FALL, rounds: 6 },
  ],
  [
    { ...fuzzes({ nodes: 'n3' }), favours: FEW_CERTIFICATES },
    { ...LEADERS_FALL, rounds: 6 },
  ],
  [fuzzes({}), { ...LEADERS_FALL, outrunsLog: true }, LOSSY],
  [fuzzes({ stay: 'true' }), { ...LAGGARD, outrunsLog: true }],
  // A traitor sends malformed messages: as the first leader, in the election that replaces it, and to a lagging node.
  ...withWeight(3, [
    { ...fuzzes({ behaviour: 'malformed', nodes: 'n1' }), favours: FEW_CERTIFICATES },
    { ...LEADERS_FALL, rounds: 2, outrunsLog: true },
  ]),
  // All nodes restart at once, so that clients meet a quorum that has not recovered yet.
  ...withWeight(2, [
    power({ target: 'all' }, { lastsMs: [1, 50], pausesMs: [500, 1500], rounds: 4, favours: { reads: 'read-only' } }),
  ]),
  // One node receives so few messages that it alone gives up on the leader. It restarts after it has compacted its log.
  ...withWeight(2, [
    packet(
      { kind: 'loss', links: 'one-node', probability: [0.7, 0.95] },
      { lastsMs: [1200, 2500], pausesMs: [100, 500], outrunsLog: true, rounds: 2 },
    ),
    power({ target: 'all' }, { lastsMs: [1, 50], pausesMs: [1000, 2500] }),
  ]),
  // Nodes restart in the middle of elections.
  [
    { ...LEADERS_FALL, outrunsLog: true, favours: { authentication: 'macs' } },
    power({ target: 'one', cue: 'message' }, { lastsMs: [1, 50], pausesMs: [100, 600] }),
    LOSSY,
  ],
  // The leader dies while another node is cut off, so the election needs a node that has fallen behind.
  [LAGGARD, LEADER_DIES],
  [{ ...LAGGARD, outrunsLog: true }, LEADER_DIES],
  // Traitors go through all their behaviours in one run.
  [byzantine({}, { lastsMs: [100, 400], pausesMs: [1, 20], rounds: BEHAVIOURS.length })],
  // Traitors take part in elections, where certificates count.
  [
    byzantine({ behaviour: 'bad-new-view+usurp+replay-old-view+twin' }, { lastsMs: [500, 3000], pausesMs: [1, 50] }),
    partition({ shape: 'isolate-leader' }, { lastsMs: [1000, 3000], pausesMs: [200, 1000], rounds: 3 }),
  ],
  // A traitor hides a certificate that only it has during one election, and presents it in a later one.
  ...withWeight(2, [
    byzantine({ behaviour: 'stale-certificate' }, THROUGHOUT),
    partition({ shape: 'isolate-one' }, { lastsMs: [1300, 2500], pausesMs: [300, 800], rounds: 4 }),
  ]),
  // A traitor votes but gives clients no valid answer. Clients then need the answer of a node that has given up on the
  // leader.
  [
    byzantine({ stay: 'true', behaviour: 'forged-sender' }, THROUGHOUT),
    partition({ shape: 'isolate-one' }, { lastsMs: [2000, 4000], pausesMs: [50, 300], rounds: 1 }),
  ],
  // Traitors stay for the whole run, so the cluster needs every honest node, even one that has missed messages.
  [
    byzantine({ stay: 'true' }, { lastsMs: [1000, 5000], pausesMs: [1, 500] }),
    partition({}, { lastsMs: [500, 4000], pausesMs: [50, 1000] }),
  ],
  [
    byzantine(
      { stay: 'true', behaviour: 'silent+selectively-silent' },
      { lastsMs: [1000, 5000], pausesMs: [50, 5000] },
    ),
    packet({ kind: 'loss', probability: [0.3, 1] }, { lastsMs: [1000, 5000], pausesMs: [50, 500] }),
  ],
  // A node falls behind, and just when it is back, a traitor falls silent for good.
  [
    byzantine({ stay: 'true', behaviour: 'silent' }, { lastsMs: [1, 2], pausesMs: [5000, 10_000] }),
    partition({ shape: 'isolate-one' }, { lastsMs: [1000, 4000], pausesMs: [1, 300], outrunsLog: true, rounds: 1 }),
  ],
  // The first leader lets some nodes fall behind, although clients need their replies.
  [{ ...keepsSilent({ behaviour: 'mute', nodes: 'n1' }), outrunsLog: true }],
  // Traitors withhold messages from some nodes. Those fall behind, and restart while they catch up.
  [
    keepsSilent({ behaviour: 'mute+withhold' }),
    { ...LAGGARD, outrunsLog: true },
    power({ target: 'one', cue: 'message' }, { lastsMs: [1, 50], pausesMs: [300, 1500] }),
  ],
  // Traitors send their election messages to only some nodes.
  [{ ...keepsSilent({ behaviour: 'withhold' }), lastsMs: [500, 3000] }, LEADERS_FALL],
  // Traitors quote other nodes out of context, or send boundary values for every number. They do so as the first
  // leader, and in elections.
  ...['misquote', 'boundary-values'].flatMap((behaviour) => [
    ...withWeight(2, [
      byzantine(
        { behaviour, nodes: 'n1' },
        { lastsMs: [300, 900], pausesMs: [1, 20], rounds: 3, favours: FEW_CERTIFICATES },
      ),
    ]),
    ...['n2', 'n3'].map((nodes) => [{ ...fuzzes({ behaviour, nodes }), favours: FEW_CERTIFICATES }, LEADERS_FALL]),
  ]),
];
