import { expect, it } from 'vitest';
import { z } from 'zod';
import { drawOptions, NARROW_SPREAD } from '../../../../src/campaign/drawing/option-space.js';
import { Random } from '../../../../src/core/kernel/random.js';
import openraft from '../../../../src/systems/openraft.js';

it('tiny limits mostly take the smallest of the numbers that an option lists', () => {
  const variety = { share: 0, isTiny: true, durations: NARROW_SPREAD, numbers: NARROW_SPREAD };
  const drawn = Array.from({ length: 50 }, (_, seed) => drawOptions(openraft.options, new Random(seed), variety));
  expect(drawn.filter(({ snapshotEntries }) => snapshotEntries === '3').length).toBeGreaterThan(40);
  expect(drawn.filter((options) => 'purge' in options)).toEqual([]);
});

it('a list that has a word among its numbers has no smallest', () => {
  const keep = z
    .union([z.literal('all'), z.coerce.number()])
    .default(100)
    .meta({ drawn: [5, 'all'] });
  const variety = { share: 1, isTiny: true, durations: NARROW_SPREAD, numbers: NARROW_SPREAD };
  expect(drawOptions(z.object({ keep }), new Random(1), variety).keep).toMatch(/^(5|all)$/);
});
