import { describe, expect, it } from 'vitest';
import { pbft } from '../../../../spec/pbft/pbft.js';
import type { PbftBounds } from '../../../../spec/pbft/setting.js';
import { simulate } from '../../../../spec/search/simulate.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { nightly, sized } from '../../../support/nightly.js';

/**
 * Six views, so that every replica is primary at least once, with checkpoints and a narrow window between the
 * watermarks.
 */
const LARGE = { replicas: 4, views: 5, requests: 2, sequences: 3, interval: 1, window: 2 };
const LARGER = { replicas: 7, views: 3, requests: 3, sequences: 4, interval: 2, window: 4 };

describe('walks through a larger model of PBFT', () => {
  it('violate no invariant, whichever replica is the traitor, and take every action', () => {
    const taken = new Set([0, 1, 2, 3].flatMap((traitor) => walk({ ...LARGE, traitors: [traitor] }, sized(6, 40))));
    const { actions, handlers } = pbft({ ...LARGE, traitors: [0] });
    expect([...actions, ...handlers].map(({ name }) => name).filter((name) => !taken.has(name))).toEqual([]);
  });

  it.each([false, true])('do the same with the steps of real replicas (MACs: %s)', (macs) => {
    const real = { ...LARGE, views: 2, restarts: 2, decisions: true, macs };
    const taken = new Set([0, 1].flatMap((traitor) => walk({ ...real, traitors: [traitor] }, sized(12, 2000))));
    const { actions, handlers } = pbft({ ...real, traitors: [0] });
    expect([...actions, ...handlers].map(({ name }) => name).filter((name) => !taken.has(name))).toEqual([]);
  });
});

nightly(describe)('many walks through larger models of PBFT', () => {
  for (const traitors of [[], [0], [1], [2], [3]]) {
    it(`keep every invariant with traitors: ${traitors}`, () => {
      expect(walk({ ...LARGE, traitors }, 2000)).toContain('HandleNewView');
    });
  }

  it('keep every invariant with two traitors among seven', () => {
    expect(walk({ ...LARGER, traitors: [1, 4] }, 200)).toContain('TraitorNewView');
  });
});

/** The actions that the walks took. Fails if a walk violates an invariant. */
function walk(bounds: PbftBounds, walks: number): string[] {
  const random = new Random(1).fork('walks');
  const { verdict, violation, coverage } = simulate(pbft(bounds), { walks, steps: 150, random: () => random.float() });
  expect([verdict, violation?.rule, violation?.what]).toEqual(['valid', undefined, undefined]);
  return coverage.flatMap(({ name, generated }) => (generated > 0 ? name : []));
}
