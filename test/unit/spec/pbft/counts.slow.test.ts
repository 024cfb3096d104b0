import { describe, expect, it } from 'vitest';
import { pbft } from '../../../../spec/pbft/pbft.js';
import type { PbftBounds } from '../../../../spec/pbft/setting.js';
import { explore } from '../../../../spec/search/explore.js';
import { getOrAdd } from '../../../../src/core/kernel/maps.js';
import { nightly, sized } from '../../../support/nightly.js';
import { exploreNaively } from '../twin.js';

interface Counted {
  readonly bounds: PbftBounds;
  readonly distinct: number;
  readonly generated: number;
}

/** The traitors: none, the first primary, the second primary, or a replica that is never primary. */
const [NOBODY, PRIMARY, NEXT, BACKUP] = [[], [0], [1], [3]];

/**
 * Small models that together test every guard: if a guard is added or removed, one of the counts changes. No other tool
 * confirms these numbers.
 */
const COUNTED: readonly Counted[] = [
  { bounds: bounds(NOBODY, 0, 1), distinct: 551, generated: 3125 },
  { bounds: { ...bounds(NOBODY, 0, 1), interval: 1 }, distinct: 7319, generated: 48_096 },
  { bounds: bounds(NOBODY, 1, 0), distinct: 155, generated: 653 },
  { bounds: bounds(PRIMARY, 0, 1), distinct: 28, generated: 85 },
  { bounds: { ...bounds(PRIMARY, 0, 2), sequences: 1 }, distinct: 72, generated: 213 },
  { bounds: bounds(PRIMARY, 0, 2), distinct: 8347, generated: 45_049 },
  { bounds: { ...bounds(PRIMARY, 0, 1), sequences: 2, interval: 1, window: 1 }, distinct: 1166, generated: 4361 },
  { bounds: { ...bounds(BACKUP, 0, 2), interval: 1, window: 1 }, distinct: 4825, generated: 18_061 },
  { bounds: { ...bounds(PRIMARY, 0, 1), decisions: true }, distinct: 86, generated: 273 },
  {
    bounds: { ...bounds(PRIMARY, 0, 1), sequences: 2, interval: 1, window: 1, decisions: true },
    distinct: 38_985,
    generated: 187_761,
  },
  { bounds: { ...bounds(PRIMARY, 1, 1), decisions: true }, distinct: 64_878, generated: 253_620 },
  { bounds: bounds(PRIMARY, 2, 0), distinct: 465, generated: 1404 },
  { bounds: bounds(PRIMARY, 1, 1), distinct: 18_603, generated: 67_933 },
  { bounds: bounds(NEXT, 1, 1), distinct: 13_586, generated: 52_726 },
  { bounds: bounds(BACKUP, 1, 1), distinct: 29_323, generated: 108_619 },
  { bounds: { ...bounds(PRIMARY, 1, 2), sequences: 1 }, distinct: 63_786, generated: 223_961 },
  { bounds: { ...bounds(PRIMARY, 1, 1), interval: 1 }, distinct: 96_097, generated: 415_897 },
  { bounds: { ...bounds(PRIMARY, 0, 2), replicas: 5, sequences: 1 }, distinct: 723, generated: 3971 },
  { bounds: { ...bounds([0, 1], 0, 2), replicas: 7, sequences: 1 }, distinct: 3821, generated: 34_041 },
  { bounds: { ...bounds(PRIMARY, 0, 1), interval: 1, stepwise: true }, distinct: 793, generated: 3289 },
  { bounds: { ...bounds(PRIMARY, 1, 0), stepwise: true }, distinct: 40, generated: 97 },
  { bounds: { ...bounds(PRIMARY, 0, 1), restarts: 1 }, distinct: 453, generated: 2045 },
  { bounds: { ...bounds(PRIMARY, 1, 1), macs: true }, distinct: 18_935, generated: 69_029 },
];

const results = new Map<PbftBounds, Pick<ReturnType<typeof explore>, 'coverage'>>();
const explored = (model: PbftBounds) => getOrAdd(results, model, () => explore(pbft(model), { symmetry: true }));

describe('PBFT', () => {
  const models = COUNTED.filter(({ distinct }) => distinct < sized(30_000, Infinity));
  for (const { bounds, distinct, generated } of models) {
    it(`has ${distinct} states with symmetry, and all invariants hold in them: ${JSON.stringify(bounds)}`, () => {
      expect(explored(bounds)).toMatchObject({ verdict: 'valid', distinct, generated });
    });
  }

  it('takes every action in these models together', () => {
    const coverage = models.flatMap(({ bounds }) => explored(bounds).coverage);
    const taken = new Set(coverage.filter(({ generated }) => generated > 0).map(({ name }) => name));
    const { actions, handlers } = pbft({ ...bounds(PRIMARY, 0, 0), decisions: true });
    expect([...actions, ...handlers].map(({ name }) => name).filter((name) => !taken.has(name))).toEqual([]);
  });

  const plain: readonly PbftBounds[] = [
    bounds(NOBODY, 1, 0),
    { ...bounds(PRIMARY, 0, 2), sequences: 1 },
    { ...bounds(BACKUP, 0, 1), interval: 1 },
    bounds(NEXT, 2, 0),
    { ...bounds(PRIMARY, 0, 2), sequences: 1, decisions: true },
  ];
  for (const small of sized(plain.slice(0, 2), plain)) {
    it(`has the states that a simple search finds, with and without symmetry: ${JSON.stringify(small)}`, () => {
      for (const symmetry of [false, true]) {
        const { broken, ...counts } = exploreNaively(pbft(small), symmetry);
        expect(explore(pbft(small), { symmetry })).toMatchObject({ ...counts, verdict: 'valid' });
        expect(broken).toEqual([]);
      }
    });
  }

  nightly(it)(
    'has about twice as many states without symmetry, because two of its replicas are interchangeable',
    () => {
      const [told, alike] = [false, true].map((symmetry) => explore(pbft(bounds(NEXT, 1, 1)), { symmetry }).distinct);
      expect([told, alike]).toEqual([26_544, 13_586]);
    },
  );
});

function bounds(traitors: readonly number[], views: number, requests: number): PbftBounds {
  return { replicas: 4, traitors, views, requests };
}
