import { expect, it } from 'vitest';
import { aroundViolation, fewerEpisodes } from '../../../../src/campaign/shrink/involved.js';
import type { ScheduledRun } from '../../../../src/results/store/schedule-file.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';

const SECOND = 1e6;

/** Six episodes of ten seconds. Each kills one node from its second to its fifth second. There is an operation each second. */
const options: ScheduledRun = {
  ...runOptions({ system: 'raft', timeLimitMs: 60_000 }),
  schedule: {
    faults: [0, 1, 2, 3, 4, 5].map((place) => ({
      fromUs: (10 * place + 2) * SECOND,
      untilUs: (10 * place + 5) * SECOND,
      nemesis: `episode ${place + 1}`,
      fault: { kind: 'kill', nodes: ['n1'] },
    })),
    operations: Array.from({ length: 60 }, (_, number) => ({ atUs: number * SECOND, number })),
  },
};

const involved = {
  invokedUs: [31 * SECOND, 33 * SECOND],
  clients: 2,
  keys: ['k1'],
  onOtherKeys: Array.from({ length: 30 }, (_, half) => 2 * half),
  leaders: [
    { fromUs: 0, node: 'n1' },
    { fromUs: 24 * SECOND, node: 'n3' },
  ],
};

const episodesOf = ({ schedule }: ScheduledRun) => schedule.faults.map(({ nemesis }) => nemesis.at(-1)).join('');

it('the first tries keep only the last episodes before the violation, and the very first only its keys', () => {
  const tries = aroundViolation({ options, atUs: 34 * SECOND, involved });
  expect(tries.map(episodesOf)).toEqual(['4', '4', '34', '1234']);
  expect(tries[0]?.schedule.operations?.map(({ number }) => number)).toEqual([25, 27, 29, 31, 33]);
  expect(tries[0]?.schedule.faults[0]).toMatchObject({ fromUs: 7 * SECOND, leader: 'n3' });
  expect(tries.at(-1)?.timeLimitMs).toBe(34_300);
});

it('a violation that only a final read shows keeps the episode after its last write', () => {
  const tries = aroundViolation({ options, atUs: 62 * SECOND, involved: { ...involved, invokedUs: [21e6, 62e6] } });
  expect(tries.map(episodesOf).at(-1)).toBe('1234');
});

it('shrinking drops the first half of the episodes, and then each but the last', () => {
  const tries = fewerEpisodes.candidates({ options, atUs: 58 * SECOND, involved }, { keptOptions: [], leastNodes: 3 });
  expect(tries.map(episodesOf)).toEqual(['456', '23456', '13456', '12456', '12356', '12346']);
});
