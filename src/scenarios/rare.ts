import type { ScenarioContext } from 'assay/plugin';
import { kill, membership, partition, power, type Steps, smallCluster } from 'assay/plugin';
import { STEADY_SERVICE_OPTIONS } from './outages.js';
import { LONG_ROUND } from './rounds.js';

/** One round for the whole run. */
const HELD = {
  lastsMs: [20_000, 30_000],
  pausesMs: [1, 20],
  isWaitedOut: true,
  favours: STEADY_SERVICE_OPTIONS,
} as const;

/**
 * Keeps one of four nodes a learner. With three voters, wrongly counting the learner's vote or its copy of an entry
 * most often decides the outcome.
 */
const LEARNER = membership({ change: 'learner' }, { ...HELD, nodes: 4 });

/**
 * Keeps the configuration joint. With four nodes the old majority is the harder one to reach, and with five nodes the
 * new one.
 */
const JOINT = [4, 5].map((nodes) => membership({ change: 'joint' }, { ...HELD, nodes }));

/** Faults to inject while a node stays a learner, and while a configuration stays joint. */
const MEANWHILE: readonly Steps[] = [
  // A minority is killed, so the smallest possible quorum must serve.
  [kill({ target: 'minority' }, LONG_ROUND)],
  // Partitions create groups that are a majority of one set of voters but not of the other.
  [partition({ shape: 'random-links' }, { lastsMs: [700, 2000], pausesMs: [1, 300], rounds: 6 })],
  // Nodes get the configuration from a snapshot, restart with it, and then elect a leader.
  [
    partition(
      { shape: 'leader-minority' },
      { lastsMs: [1000, 2500], pausesMs: [200, 800], rounds: 5, outrunsLog: true },
    ),
    power({ target: 'one' }, { lastsMs: [50, 500], pausesMs: [200, 1500] }),
  ],
];

/** States of the members that normally last only a moment. */
export const HALTED_MEMBER_CHANGES: readonly Steps[] = [LEARNER, ...JOINT].flatMap((held) =>
  MEANWHILE.map((faults) => [held, ...faults]),
);

/** A follower hears nobody, or nobody hears it. */
export const ONE_WAY_FOLLOWERS: readonly Steps[] = [
  [partition({ shape: 'one-way-follower' }, { lastsMs: [1200, 3000], pausesMs: [50, 500], rounds: 5 })],
  [
    partition({ shape: 'one-way-follower' }, { lastsMs: [2000, 5000], pausesMs: [1, 100], rounds: 3, nodes: 5 }),
    kill({ target: 'leader' }, { lastsMs: [700, 2000], pausesMs: [500, 1500] }),
  ],
  [partition({ shape: 'one-way-follower' }, { ...LONG_ROUND, favours: STEADY_SERVICE_OPTIONS })],
];

/** The number of elections to time. It is enough to detect that half of them are slow when only a tenth may be. */
const ELECTIONS = 60;

/** Kills one leader after the other, to time the elections. Empty unless the system promises that few of them are slow. */
export function timedElections({ system, systemOptions, nodes: chosen }: ScenarioContext): Steps[] {
  // The fewer nodes there are, the longer until one times out.
  const nodes = chosen ?? smallCluster(system);
  const { electionMs = 0, slowElections = 1 } = system.steadiness?.(systemOptions, nodes) ?? {};
  if (nodes < 3 || slowElections > 0.25) return [];
  // Each kill lasts long enough for the nodes' status to show that an election is slow.
  const killedMs = electionMs + 500;
  const fixes = { nodes, timeLimitMs: ELECTIONS * (killedMs + electionMs), rate: 3, concurrency: 3 };
  return [[kill({ target: 'leader' }, { lastsMs: [killedMs, killedMs], pausesMs: [electionMs, electionMs], fixes })]];
}
