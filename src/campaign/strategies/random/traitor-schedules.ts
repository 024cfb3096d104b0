import { BEHAVIOURS } from '../../../ports/traitors.js';
import type { DirectedNemesis } from './directed-schedules.js';

/** The first leader lies from the start. It is soon deposed, so a long run would show no more. */
const FIRST_LEADER_LIES: readonly DirectedNemesis[] = [
  { name: 'byzantine', options: { nodes: 'n1' }, lastsMs: [100, 300], pausesMs: [1, 20], rounds: 3 },
];

/** One round from the start of the run to its end. */
const THROUGHOUT = { lastsMs: [20_000, 20_000], pausesMs: [1, 20] } as const;

/** The first leader forges senders, digests and requests. Each lie ends before the others would depose it. */
const FIRST_LEADER_FORGES: readonly DirectedNemesis[] = [
  {
    name: 'byzantine',
    options: { nodes: 'n1', behaviour: 'forged-sender+wrong-digest+tamper-request' },
    lastsMs: [300, 600],
    pausesMs: [100, 300],
    rounds: 3,
  },
];

/** Nodes fall so far behind that they need the state of another. The first one that they can ask is a traitor. */
const LAGGARD_ASKS_TRAITOR: readonly DirectedNemesis[] = [
  { name: 'byzantine', options: { nodes: 'n1', behaviour: 'lying-checkpoint' }, ...THROUGHOUT },
  {
    name: 'partition',
    options: { shape: 'isolate-one' },
    lastsMs: [500, 1500],
    pausesMs: [500, 1000],
    rounds: 3,
    outrunsLog: true,
  },
];

/** The leader dies while another node is cut off. So the election needs a node that lacks what the others have. */
const LAGGARD: DirectedNemesis = {
  name: 'partition',
  options: { shape: 'isolate-one' },
  lastsMs: [2000, 3000],
  pausesMs: [300, 800],
  rounds: 2,
};
const LEADER_DIES: DirectedNemesis = {
  name: 'kill',
  options: { target: 'leader' },
  lastsMs: [2500, 3500],
  pausesMs: [1200, 2000],
};

/** A traitor keeps what only it knows through one election, and shows it in a later one. */
const STALE_CERTIFICATE: readonly DirectedNemesis[] = [
  { name: 'byzantine', options: { behaviour: 'stale-certificate' }, ...THROUGHOUT },
  { name: 'partition', options: { shape: 'isolate-one' }, lastsMs: [1300, 2500], pausesMs: [300, 800], rounds: 4 },
];

/** A traitor without a script. */
function fuzzes(options: Readonly<Record<string, string>>): DirectedNemesis {
  return { name: 'byzantine', options: { behaviour: 'fuzz', ...options }, ...THROUGHOUT };
}

/** Messages of elections have every kind of certificate, but so few that they are cheap. */
const FEW_CERTIFICATES = { authentication: 'signatures', checkpointInterval: '5', logWindow: '10' };

/** One election after the other, so that every node soon leads, and has certificates of several views. */
const LEADERS_FALL: DirectedNemesis = {
  name: 'partition',
  options: { shape: 'isolate-leader' },
  lastsMs: [1200, 2000],
  pausesMs: [100, 400],
  rounds: 4,
};

/** Nodes know different checkpoints and certificates when an election begins. */
const LOSSY: DirectedNemesis = {
  name: 'packet',
  options: { kind: 'loss', links: 'all' },
  shares: { probability: [0.1, 0.4] },
  ...THROUGHOUT,
};

/** The first leader tells other lies in each round, until it is deposed. */
const FIRST_LEADER_FUZZES: readonly DirectedNemesis[] = [
  { ...fuzzes({ nodes: 'n1' }), lastsMs: [100, 300], rounds: 5, favours: { authentication: 'macs' } },
];

/** All nodes restart at once, so that clients meet a quorum that has not recovered yet. */
const ALL_RESTART: readonly DirectedNemesis[] = [
  {
    name: 'power',
    options: { target: 'all' },
    lastsMs: [1, 50],
    pausesMs: [500, 1500],
    rounds: 4,
    favours: { reads: 'read-only' },
  },
];

/** One node hears so little that it gives up on the leader alone. It restarts after it has compacted its log. */
const LONER_RESTARTS: readonly DirectedNemesis[] = [
  {
    name: 'packet',
    options: { kind: 'loss', links: 'one-node' },
    lastsMs: [1200, 2500],
    pausesMs: [100, 500],
    shares: { probability: [0.7, 0.95] },
    outrunsLog: true,
    rounds: 2,
  },
  { name: 'power', options: { target: 'all' }, lastsMs: [1, 50], pausesMs: [1000, 2500] },
];

/** Traitors stay, and tell no lie. Their votes complete the quorums of some nodes, and the others must do without them. */
function keepsSilent(options: Readonly<Record<string, string>>): DirectedNemesis {
  return { name: 'byzantine', options: { stay: 'true', ...options }, ...THROUGHOUT, favours: { reads: 'read-only' } };
}

/** Schedules for systems that tolerate traitors, each as often as it is drawn. */
export const TRAITOR_SCHEDULES: readonly (readonly DirectedNemesis[])[] = [
  FIRST_LEADER_LIES,
  FIRST_LEADER_LIES,
  FIRST_LEADER_FORGES,
  FIRST_LEADER_FORGES,
  FIRST_LEADER_FORGES,
  LAGGARD_ASKS_TRAITOR,
  LAGGARD_ASKS_TRAITOR,
  FIRST_LEADER_FUZZES,
  FIRST_LEADER_FUZZES,
  FIRST_LEADER_FUZZES,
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
  ALL_RESTART,
  ALL_RESTART,
  LONER_RESTARTS,
  LONER_RESTARTS,
  // Nodes restart in the middle of elections.
  [
    { ...LEADERS_FALL, outrunsLog: true, favours: { authentication: 'macs' } },
    { name: 'power', options: { target: 'one', cue: 'message' }, lastsMs: [1, 50], pausesMs: [100, 600] },
    LOSSY,
  ],
  [LAGGARD, LEADER_DIES],
  [{ ...LAGGARD, outrunsLog: true }, LEADER_DIES],
  // Traitors go through all their behaviours in one run.
  [{ name: 'byzantine', options: {}, lastsMs: [100, 400], pausesMs: [1, 20], rounds: BEHAVIOURS.length }],
  // Traitors take part in elections, where certificates count.
  [
    {
      name: 'byzantine',
      options: { behaviour: 'bad-new-view+usurp+replay-old-view+twin' },
      lastsMs: [500, 3000],
      pausesMs: [1, 50],
    },
    {
      name: 'partition',
      options: { shape: 'isolate-leader' },
      lastsMs: [1000, 3000],
      pausesMs: [200, 1000],
      rounds: 3,
    },
  ],
  STALE_CERTIFICATE,
  STALE_CERTIFICATE,
  // A traitor votes but gives clients no valid answer, so they need a node that has given up on the leader.
  [
    { name: 'byzantine', options: { stay: 'true', behaviour: 'forged-sender' }, ...THROUGHOUT },
    { name: 'partition', options: { shape: 'isolate-one' }, lastsMs: [2000, 4000], pausesMs: [50, 300], rounds: 1 },
  ],
  // Traitors stay, so that the cluster needs every honest node, also one that has missed something.
  [
    { name: 'byzantine', options: { stay: 'true' }, lastsMs: [1000, 5000], pausesMs: [1, 500] },
    { name: 'partition', options: {}, lastsMs: [500, 4000], pausesMs: [50, 1000] },
  ],
  [
    {
      name: 'byzantine',
      options: { stay: 'true', behaviour: 'silent+selectively-silent' },
      lastsMs: [1000, 5000],
      pausesMs: [50, 5000],
    },
    {
      name: 'packet',
      options: { kind: 'loss' },
      lastsMs: [1000, 5000],
      pausesMs: [50, 500],
      shares: { probability: [0.3, 1] },
    },
  ],
  // A node falls behind, and just when it is back, a traitor falls silent for good.
  [
    { name: 'byzantine', options: { stay: 'true', behaviour: 'silent' }, lastsMs: [1, 2], pausesMs: [5000, 10_000] },
    {
      name: 'partition',
      options: { shape: 'isolate-one' },
      lastsMs: [1000, 4000],
      pausesMs: [1, 300],
      outrunsLog: true,
      rounds: 1,
    },
  ],
  // The first leader leaves nodes behind, whose replies the clients need.
  [{ ...keepsSilent({ behaviour: 'mute', nodes: 'n1' }), outrunsLog: true }],
  // Nodes that traitors shun fall behind, and restart while they catch up.
  [
    keepsSilent({ behaviour: 'mute+withhold' }),
    { ...LAGGARD, outrunsLog: true },
    { name: 'power', options: { target: 'one', cue: 'message' }, lastsMs: [1, 50], pausesMs: [300, 1500] },
  ],
  // Traitors take part in elections only towards some nodes.
  [{ ...keepsSilent({ behaviour: 'withhold' }), lastsMs: [500, 3000] }, LEADERS_FALL],
];
