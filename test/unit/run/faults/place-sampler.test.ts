import { expect, it } from 'vitest';
import { Random } from '../../../../src/core/kernel/random.js';
import { WeightedPlaceSampler } from '../../../../src/run/faults/place-sampler.js';

const PLAIN = Array.from({ length: 200 }, (_, number) => `main.step${number}`);

/** The places that a sweep holds, if only those that `runs` are ever passed. */
function sweep(places: readonly string[], waits: number, runs = (_: string) => true): (string | undefined)[] {
  const [lottery, random] = [new WeightedPlaceSampler(), new Random(1)];
  return Array.from({ length: waits }, () => {
    const awaited = lottery.draw(places, 4, random);
    const hit = awaited.find(runs);
    lottery.learn(awaited, hit);
    return hit;
  });
}

it('a second lock in the code for snapshots is held among the first, and each place has its turn', () => {
  const held = sweep([...PLAIN, 'main.saveSnapshot#lock2'], 1000);
  expect(held.indexOf('main.saveSnapshot#lock2')).toBeLessThan(20);
  expect(new Set(held).size).toBe(201);
});

it('places that ran only at the start take few of the waits, however long the sweep is', () => {
  const held = sweep(['main.main', 'main.restore#lock2', 'main.put'], 2000, (place) => place === 'main.put');
  expect(held.filter((place) => place === undefined).length).toBeLessThan(2000 / 8);
});

it('a package whose holds freeze the node gives way to one whose holds let it go on', () => {
  const [lottery, random] = [new WeightedPlaceSampler(), new Random(1)];
  const places = PLAIN.flatMap((name) => [name, name.replace('main.', 'example.com/core.(*Loop).')]);
  for (const place of places.slice(0, 8)) lottery.learnHold(place, place.startsWith('main'));
  const drawn = Array.from({ length: 200 }, () => lottery.draw(places, 1, random)).flat();
  expect(drawn.filter((place) => place.startsWith('main')).length).toBeGreaterThan(170);
});
