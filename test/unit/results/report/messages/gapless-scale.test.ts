import { expect, it } from 'vitest';
import { gaplessScale } from '../../../../../src/results/report/messages/gapless-scale.js';

it('keeps the order of times, and gives a long pause less room than its length', () => {
  const times = [0, 10, 20, 30, 1_000_030, 1_000_040];
  const place = gaplessScale(times);
  const places = times.map(place);
  expect(places).toEqual([...places].sort((left, right) => left - right));
  expect([places[0], places.at(-1)]).toEqual([0, 1]);
  expect(place(1_000_030) - place(30)).toBeCloseTo(0.6);
  expect(place(500_030)).toBeCloseTo((place(30) + place(1_000_030)) / 2);
  expect(gaplessScale([5])(5)).toBe(0);
});
