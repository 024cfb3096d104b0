import { expect, it } from 'vitest';
import { HarnessClock } from '../../../../src/backends/sim/clocks.js';
import { World } from '../../../../src/backends/sim/world.js';
import { Random } from '../../../../src/core/kernel/random.js';
import type { Functions } from '../../../../src/core/ports/functions.js';
import { AvoidedPlaces } from '../../../../src/core/ports/places.js';
import { Aim } from '../../../../src/run/faults/aim.js';
import { FileOperations } from '../../../../src/run/faults/file-operations.js';
import type { PlannedNemesis } from '../../../../src/run/plan/plan-nemesis.js';

it('about half of the waits for a rare place are for those that have run, however few these are', async () => {
  const known = Array.from({ length: 400 }, (_, number) => `main.step${number}`);
  const awaited: (readonly string[])[] = [];
  const functions: Pick<Functions, 'names' | 'next'> = {
    names: (which) => (which === 'run' ? known.slice(0, 4) : known),
    next: async (wanted) => void awaited.push(wanted.functions),
  };
  const aim = new Aim({
    avoided: new AvoidedPlaces(),
    files: new FileOperations(),
    clock: new HarnessClock(new World(undefined, true)),
    nodes: ['n1'],
    functions: functions as Functions,
    load: undefined,
    signal: new AbortController().signal,
  });
  const random = new Random(1);
  for (let wait = 0; wait < 60; wait++) await aim.next({ at: { name: 'rare' } } as PlannedNemesis, random, 1e6);
  const ofRun = awaited.filter((places) => places.every((place) => known.indexOf(place) < 4));
  expect(ofRun.length).toSatisfy((waits) => waits > 18 && waits < 42);
});
