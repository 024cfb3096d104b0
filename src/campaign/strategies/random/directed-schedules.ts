import type { Cue } from '../../../run/cues.js';

/**
 * A nemesis of a directed schedule. Durations are drawn from their range, log-uniform, in milliseconds. They suit an
 * election timeout of 500 ms, and become shorter with the system's timeouts.
 */
export interface DirectedNemesis {
  readonly name: string;
  readonly options: Readonly<Record<string, string>>;
  /** How long a round of faults lasts. */
  readonly lastsMs: Range;
  /** Mean pause between rounds. */
  readonly pausesMs: Range;
  /** The run lasts for this many rounds. Default: a drawn time. */
  readonly rounds?: number;
  /** Whether rounds do not become shorter with the timeouts: an outage counts only once clients give up. */
  readonly isWaitedOut?: true;
  /** Whether the victim shall miss more than the others keep. The system then gets tiny limits. */
  readonly outrunsLog?: true;
  /** Whether clients do as little as possible, so that parts of the system fall idle. */
  readonly isQuiet?: true;
  /** Options of the system under which the faults do most harm. Most runs get those that the system has. */
  readonly favours?: Readonly<Record<string, string>>;
  /** Options of the nemesis that are durations, too. */
  readonly durationsMs?: Readonly<Record<string, Range>>;
  /** Options of the nemesis that are probabilities. */
  readonly shares?: Readonly<Record<string, Range>>;
}

type Range = readonly [from: number, to: number];

/** One election after the other. */
const ELECTIONS: DirectedNemesis = {
  name: 'partition',
  options: { shape: 'isolate-leader' },
  lastsMs: [700, 1500],
  pausesMs: [200, 1500],
};

const RESTLESS_MEMBERS: DirectedNemesis = { name: 'membership', options: {}, lastsMs: [50, 1000], pausesMs: [20, 300] };

const CUED_RESTARTS: DirectedNemesis = {
  name: 'power',
  options: { target: 'one', cue: 'message' },
  lastsMs: [1, 50],
  pausesMs: [1, 300],
};

const THROUGHOUT = { lastsMs: [10_000, 30_000], pausesMs: [1, 20] } as const;

const WAITED_OUT = { lastsMs: [5000, 9000], pausesMs: [200, 3000], rounds: 1, isWaitedOut: true } as const;

const SLOW_NETWORK: DirectedNemesis = {
  name: 'packet',
  options: { kind: 'delay', links: 'all' },
  durationsMs: { delay: [30, 150] },
  ...THROUGHOUT,
};

const SLOW_DISKS: DirectedNemesis = {
  name: 'disk',
  options: { kind: 'slow', target: 'all' },
  durationsMs: { delay: [60, 150] },
  ...THROUGHOUT,
};

function cuedIsolation(cue: Cue): DirectedNemesis {
  return {
    name: 'partition',
    options: { shape: 'isolate-one', cue },
    lastsMs: [700, 2000],
    pausesMs: [1, 300],
    rounds: 8,
  };
}

/**
 * Faults that belong together, and that independent drawings would rarely combine. They are the known ways to break a
 * promise of a consensus protocol, and name no protocol. A system that does not support the first nemesis of a schedule
 * never gets that schedule; later ones are left out.
 */
export const DIRECTED_SCHEDULES: readonly (readonly DirectedNemesis[])[] = [
  // Each leader is cut off with entries that only a minority has. It returns while the next one is cut off (Raft, figure 8).
  [{ name: 'partition', options: { shape: 'leader-minority' }, lastsMs: [700, 3000], pausesMs: [1, 300], rounds: 6 }],
  // A leader that was cut off meets the others just when they lose their own leader.
  [
    { name: 'partition', options: { shape: 'leader-minority' }, lastsMs: [500, 3000], pausesMs: [50, 1000], rounds: 4 },
    { name: 'kill', options: { target: 'leader' }, lastsMs: [50, 1000], pausesMs: [200, 2000] },
  ],
  // Nodes return within an election timeout. A voter that forgot its promise breaks it.
  [{ name: 'power', options: { target: 'majority' }, lastsMs: [50, 250], pausesMs: [20, 600] }],
  [
    { name: 'kill', options: { target: 'minority' }, lastsMs: [50, 250], pausesMs: [20, 600] },
    { name: 'partition', options: { shape: 'isolate-leader' }, lastsMs: [300, 1500], pausesMs: [100, 1000] },
  ],
  // Messages are held until after an election.
  [
    {
      ...{ name: 'packet', options: { kind: 'reorder' }, lastsMs: [1000, 10_000], pausesMs: [50, 500] },
      ...{ durationsMs: { delay: [300, 4000] }, shares: { probability: [0.03, 0.5] } },
    },
    { name: 'partition', options: { shape: 'isolate-leader' }, lastsMs: [200, 1500], pausesMs: [200, 1500] },
  ],
  [
    {
      ...{ name: 'packet', options: { kind: 'delay' }, lastsMs: [500, 3000], pausesMs: [50, 1000] },
      ...{ durationsMs: { delay: [100, 2000] } },
    },
    { name: 'kill', options: { target: 'leader' }, lastsMs: [50, 500], pausesMs: [200, 1500] },
  ],
  // Messages arrive twice while candidates lack a few votes.
  [
    {
      ...{ name: 'packet', options: { kind: 'duplicate', links: 'all' }, lastsMs: [1000, 10_000], pausesMs: [50, 500] },
      ...{ shares: { probability: [0.3, 1] } },
    },
    { name: 'partition', options: {}, lastsMs: [200, 2000], pausesMs: [50, 500] },
    { name: 'kill', options: { target: 'leader' }, lastsMs: [50, 1000], pausesMs: [300, 2000] },
  ],
  // A leader sleeps through an election, and then goes on as if no time had passed.
  [{ name: 'pause', options: { target: 'leader' }, lastsMs: [500, 2000], pausesMs: [200, 1000], rounds: 6 }],
  // The same, and clients reach it before its timers and the new leader's messages do.
  [
    {
      ...{ name: 'pause', options: { target: 'leader', resume: 'requests-first' } },
      ...{ lastsMs: [1000, 2500], pausesMs: [200, 1000], rounds: 5 },
    },
  ],
  // A request arrives long after its client has sent it again, and has moved on.
  [
    {
      ...{ name: 'packet', options: { kind: 'late-requests', links: 'all' }, ...WAITED_OUT, pausesMs: [1, 20] },
      ...{ durationsMs: { delay: [2000, 4000] }, shares: { probability: [0.05, 0.3] } },
    },
    { name: 'kill', options: { target: 'leader' }, lastsMs: [50, 500], pausesMs: [2000, 8000] },
  ],
  // The power fails while writes wait for a slow disk.
  [
    {
      ...{ name: 'disk', options: { kind: 'slow', target: 'majority' }, lastsMs: [500, 5000], pausesMs: [50, 500] },
      ...{ durationsMs: { delay: [130, 1000] } },
    },
    { name: 'power', options: {}, lastsMs: [50, 500], pausesMs: [100, 1000] },
  ],
  // Leadership moves by request and by force.
  [
    { name: 'transfer', options: {}, lastsMs: [50, 1000], pausesMs: [50, 500] },
    { name: 'partition', options: { shape: 'leader-minority' }, lastsMs: [300, 2000], pausesMs: [300, 2000] },
  ],
  // Members change while leaders fail.
  [
    { name: 'membership', options: {}, lastsMs: [100, 2000], pausesMs: [50, 500] },
    { name: 'kill', options: { target: 'leader' }, lastsMs: [50, 500], pausesMs: [300, 2000] },
  ],
  // One node misses so much that the others have dropped what it needs.
  [
    {
      name: 'partition',
      options: { shape: 'isolate-one' },
      lastsMs: [1000, 6000],
      pausesMs: [50, 1000],
      outrunsLog: true,
    },
    { name: 'power', options: { target: 'one' }, lastsMs: [50, 500], pausesMs: [200, 2000] },
  ],
  // Leaders are cut off in the middle of a change of the members.
  [
    RESTLESS_MEMBERS,
    {
      name: 'partition',
      options: { shape: 'leader-minority' },
      lastsMs: [500, 2000],
      pausesMs: [100, 1000],
      rounds: 4,
    },
  ],
  // Nodes that join are slow to learn what they have missed.
  [
    RESTLESS_MEMBERS,
    {
      name: 'packet',
      options: {},
      lastsMs: [1000, 5000],
      pausesMs: [20, 300],
      durationsMs: { delay: [30, 1000] },
      shares: { probability: [0.2, 0.7] },
    },
  ],
  // A leader that is cut off has a wrong idea of the time.
  [
    { name: 'clock', options: { target: 'all' }, lastsMs: [200, 2000], pausesMs: [100, 1000] },
    { name: 'partition', options: { shape: 'isolate-leader' }, lastsMs: [1000, 3000], pausesMs: [200, 1000] },
  ],
  // Nodes restart while their logs are being repaired.
  [
    {
      name: 'partition',
      options: { shape: 'leader-minority' },
      lastsMs: [700, 2000],
      pausesMs: [100, 1000],
      rounds: 4,
    },
    { name: 'kill', options: { target: 'one' }, lastsMs: [10, 100], pausesMs: [200, 800] },
    {
      name: 'packet',
      options: { kind: 'delay', links: 'all' },
      lastsMs: [5000, 10_000],
      pausesMs: [1, 50],
      durationsMs: { delay: [30, 100] },
    },
  ],
  // Nodes restart while they catch up over a slow network.
  [
    { name: 'kill', options: { target: 'one' }, lastsMs: [100, 1500], pausesMs: [20, 500], outrunsLog: true },
    {
      name: 'packet',
      options: { kind: 'delay', links: 'all' },
      lastsMs: [3000, 10_000],
      pausesMs: [1, 50],
      durationsMs: { delay: [20, 150] },
    },
  ],
  // So many messages are lost that each node knows another part, and one election fails after the other.
  [
    {
      name: 'packet',
      options: { kind: 'loss', links: 'all' },
      lastsMs: [2000, 10_000],
      pausesMs: [20, 300],
      shares: { probability: [0.2, 0.6] },
    },
    { name: 'partition', options: {}, lastsMs: [200, 2000], pausesMs: [50, 1000] },
  ],
  // Disks fail in one way after the other.
  [{ name: 'disk', options: {}, lastsMs: [50, 500], pausesMs: [50, 500] }],
  // A leader is alone with its clients until the others have a new one.
  [
    {
      name: 'partition',
      options: { shape: 'isolate-leader' },
      lastsMs: [1000, 3000],
      pausesMs: [100, 1000],
      rounds: 4,
    },
  ],
  // Transfers fail in one way after the other.
  [{ name: 'transfer', options: {}, lastsMs: [500, 1500], pausesMs: [200, 1000], rounds: 4 }],
  // Disks are so slow that most crashes fall between two writes.
  [
    {
      name: 'disk',
      options: { kind: 'slow', target: 'all' },
      lastsMs: [5000, 10_000],
      pausesMs: [1, 50],
      durationsMs: { delay: [60, 200] },
    },
    { name: 'kill', options: { target: 'one' }, lastsMs: [300, 1500], pausesMs: [100, 400], rounds: 8 },
  ],
  // Wall clocks jump while nodes wait for their timeouts.
  [
    { name: 'clock', options: { kind: 'jump', target: 'all' }, lastsMs: [500, 2000], pausesMs: [50, 500] },
    { ...ELECTIONS, rounds: 4 },
  ],
  // Nobody has a majority, but two sides have almost one.
  [{ name: 'partition', options: { shape: 'tie' }, lastsMs: [1000, 3000], pausesMs: [50, 1000], rounds: 3 }],
  // Each node hears other nodes than it reaches.
  [{ name: 'partition', options: { shape: 'random-links' }, lastsMs: [500, 2000], pausesMs: [1, 50], rounds: 8 }],
  // The power fails everywhere just when a client has its answer.
  [
    { name: 'power', options: { target: 'all', cue: 'ack' }, lastsMs: [10, 100], pausesMs: [700, 1500], rounds: 6 },
    SLOW_DISKS,
  ],
  [
    {
      name: 'power',
      options: { target: 'majority', cue: 'ack' },
      lastsMs: [10, 100],
      pausesMs: [500, 1500],
      rounds: 6,
    },
    { name: 'disk', options: {}, lastsMs: [500, 3000], pausesMs: [1, 50] },
  ],
  // A node is cut off just when it has answered a client, also while the members change.
  [cuedIsolation('ack'), { name: 'packet', options: {}, lastsMs: [1000, 5000], pausesMs: [1, 50] }],
  [RESTLESS_MEMBERS, cuedIsolation('ack')],
  // Nodes are cut off in the middle of an election, or with their first entries as leaders.
  [cuedIsolation('message'), cuedIsolation('message'), ELECTIONS],
  [RESTLESS_MEMBERS, cuedIsolation('message'), ELECTIONS],
  [{ name: 'transfer', options: {}, lastsMs: [50, 500], pausesMs: [50, 500] }, cuedIsolation('message')],
  // A change of the members is overwritten, and the node that had it soon campaigns.
  [
    { ...RESTLESS_MEMBERS, options: { change: 'deposed' }, lastsMs: [500, 1000] },
    cuedIsolation('message'),
    { name: 'transfer', options: {}, lastsMs: [50, 200], pausesMs: [50, 200] },
    SLOW_NETWORK,
  ],
  // Nodes restart just after they have voted, or while they catch up.
  [CUED_RESTARTS, { ...ELECTIONS, rounds: 6 }],
  [CUED_RESTARTS, { ...ELECTIONS, rounds: 6, outrunsLog: true }],
  // Messages reach a node long after it has been replaced and has caught up.
  [
    { ...RESTLESS_MEMBERS, options: { change: 'replace' } },
    {
      ...{ name: 'packet', options: { kind: 'reorder', links: 'all' }, lastsMs: [5000, 10_000], pausesMs: [1, 20] },
      ...{ durationsMs: { delay: [300, 3000] } },
    },
  ],
];

const WHEN_IDLE = { ...WAITED_OUT, pausesMs: [4000, 8000], isQuiet: true } as const;

/** Faults that last so long that the others must serve without their victims, also after a time in which little happened. */
export const OUTAGE_SCHEDULES: readonly (readonly DirectedNemesis[])[] = [
  [{ name: 'partition', options: {}, ...WAITED_OUT }],
  [{ name: 'partition', options: { shape: 'random-links' }, ...WAITED_OUT }],
  [{ name: 'kill', options: {}, ...WAITED_OUT }],
  [{ name: 'membership', options: {}, ...WAITED_OUT }],
  [{ name: 'kill', options: { target: 'minority' }, ...WHEN_IDLE }],
  [{ name: 'pause', options: { target: 'leader' }, ...WHEN_IDLE }],
  [{ name: 'partition', options: { shape: 'leader-minority' }, ...WHEN_IDLE }],
];

/** Conditions under which the faults of any schedule more often fall into an exchange of messages or into a write. */
export const BACKGROUNDS: readonly DirectedNemesis[] = [
  SLOW_NETWORK,
  SLOW_DISKS,
  {
    ...SLOW_NETWORK,
    options: { kind: 'reorder', links: 'all' },
    durationsMs: { delay: [100, 2000] },
    shares: { probability: [0.05, 0.4] },
  },
];
