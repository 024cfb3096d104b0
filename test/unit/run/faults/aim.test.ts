import { expect, it } from 'vitest';
import { HarnessClock } from '../../../../src/backends/sim/clocks.js';
import { World } from '../../../../src/backends/sim/world.js';
import { Random } from '../../../../src/core/kernel/random.js';
import type { FunctionTracer, PausedEntry } from '../../../../src/core/ports/functions.js';
import { AvoidedPlaces } from '../../../../src/core/ports/places.js';
import { FileOperationWatch } from '../../../../src/run/context/trackers/file-operations.js';
import { EntryWaiter } from '../../../../src/run/faults/aim.js';
import type { PlannedNemesis } from '../../../../src/run/plan/plan-nemesis.js';

const numbered = (name: string, length: number): string[] => Array.from({ length }, (_, number) => name + number);
const waitingAt = (name: string) => ({ at: { name }, nemesis: {} }) as PlannedNemesis;

function aimAt(functions: Pick<FunctionTracer, 'names' | 'next'>): EntryWaiter {
  return new EntryWaiter({
    avoided: new AvoidedPlaces(),
    files: new FileOperationWatch(),
    clock: new HarnessClock(new World(undefined, true)),
    nodes: ['n1'],
    leader: () => undefined,
    functions: functions as FunctionTracer,
    load: undefined,
    signal: new AbortController().signal,
  });
}

/** The places that `at=own-code` hits until it is done, if each request passes `path` in its order. */
async function sweep(own: string[], path: readonly string[]): Promise<string[]> {
  const all = [...new Set([...path, ...own])];
  const aim = aimAt({
    names: (which) => (which === 'own' ? own : all),
    async next({ functions }) {
      const first = path.find((place) => functions.includes(place));
      return first === undefined ? undefined : ({ function: first } as PausedEntry);
    },
  });
  const [nemesis, random, hit] = [waitingAt('own-code'), new Random(1), [] as string[]];
  while (!aim.hasSwept(nemesis, hit.length)) hit.push((await aim.next(nemesis, random, 1e6))?.function ?? '');
  return hit;
}

it('a sweep soon hits all own places of a request, the locks first, however large the library is', async () => {
  const served = [...numbered('main.serve', 59), 'main.apply#lock2'];
  const hit = await sweep([...numbered('main.start', 60), ...served], [...numbered('raft.step', 500), ...served]);
  expect(new Set(hit.slice(0, 60))).toEqual(new Set(served));
  expect(hit.slice(0, 24)).toContain('main.apply#lock2');
});

it('a sweep is short if the own code is very large, or serves no request', async () => {
  const large = numbered('server.step', 2000);
  expect(await sweep(large, large)).toHaveLength(10);
  expect(await sweep(['main.main'], numbered('raft.step', 50))).toHaveLength(10);
});

it('about half of the waits for a rare place are for those that have run, however few these are', async () => {
  const known = numbered('main.step', 400);
  const awaited: (readonly string[])[] = [];
  const aim = aimAt({
    names: (which) => (which === 'run' ? known.slice(0, 4) : which === 'own' ? [] : known),
    next: async (wanted) => void awaited.push(wanted.functions),
  });
  const random = new Random(1);
  for (let wait = 0; wait < 60; wait++) await aim.next(waitingAt('rare'), random, 1e6);
  const ofRun = awaited.filter((places) => places.every((place) => known.indexOf(place) < 4));
  expect(ofRun.length).toSatisfy((waits) => waits > 18 && waits < 42);
});
