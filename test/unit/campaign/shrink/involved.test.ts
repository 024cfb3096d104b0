import { expect, it } from 'vitest';
import { fewerEpisodes, onlyInvolvedKeys, untilViolation } from '../../../../src/campaign/shrink/involved.js';
import type { ScheduledRun } from '../../../../src/results/store/schedule-file.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';

const SECOND = 1e6;

/** Six episodes of ten seconds. Each kills one node from its second to its fifth second. There is an operation each second. */
const options: ScheduledRun = {
  ...runOptions({ system: 'raft', timeLimitMs: 60_000 }),
  schedule: {
    faults: [0, 1, 2, 3, 4, 5].map((index) => ({
      fromUs: (10 * index + 2) * SECOND,
      untilUs: (10 * index + 5) * SECOND,
      nemesis: `episode ${index + 1}`,
      fault: { kind: 'kill', nodes: ['n1'] },
    })),
    operations: Array.from({ length: 60 }, (_, number) => ({ atUs: number * SECOND, number })),
  },
};

const involved = {
  invokedUs: [31 * SECOND, 33 * SECOND],
  clients: 2,
  keys: ['k1'],
  servedUntilUs: 60 * SECOND,
  onOtherKeys: Array.from({ length: 30 }, (_, half) => 2 * half),
  leaders: [
    { fromUs: 0, node: 'n1' },
    { fromUs: 24 * SECOND, node: 'n3' },
  ],
};

const episodesOf = ({ schedule }: ScheduledRun) => schedule.faults.map(({ nemesis }) => nemesis.at(-1)).join('');

it('a schedule ends just after its violation', () => {
  const ended = untilViolation({ options, atUs: 34 * SECOND, involved });
  expect([episodesOf(ended), ended.timeLimitMs]).toEqual(['1234', 34_300]);
});

it('a violation that only a final read shows keeps the episode after its last write', () => {
  const ended = untilViolation({ options, atUs: 62 * SECOND, involved: { ...involved, invokedUs: [21e6, 62e6] } });
  expect(episodesOf(ended)).toBe('1234');
});

it('a cluster that does not recover needs no load after its last fault', () => {
  const failure = { rule: 'not-recovered', checker: 'availability' };
  expect(untilViolation({ options, atUs: 120 * SECOND, involved, failure }).timeLimitMs).toBe(55_300);
});

it('the keys of the violation are all that a try needs', () => {
  const [run] = onlyInvolvedKeys.candidates(
    { options, atUs: 58 * SECOND, involved },
    { keptOptions: [], leastNodes: 3 },
  );
  expect(run?.schedule.operations?.slice(0, 3).map(({ number }) => number)).toEqual([1, 3, 5]);
});

it('shrinking drops the first half of the episodes, and then each but the last', () => {
  const tries = fewerEpisodes.candidates({ options, atUs: 58 * SECOND, involved }, { keptOptions: [], leastNodes: 3 });
  expect(tries.map(episodesOf)).toEqual(['456', '23456', '13456', '12456', '12356', '12346']);
});
