import { expect, it } from 'vitest';
import { HarnessClock } from '../../../../src/backends/sim/clocks.js';
import { World } from '../../../../src/backends/sim/world.js';
import { RealClock } from '../../../../src/consensus/node/ports/clock.js';
import type { Operation } from '../../../../src/core/history/events.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { sleep } from '../../../../src/core/ports/clock.js';
import type { PausedEntry } from '../../../../src/core/ports/functions.js';
import { CueWaiter } from '../../../../src/run/context/trackers/cues.js';
import type { ClientLoad } from '../../../../src/run/load/client-load.js';
import { ConflictingOperations } from '../../../../src/run/load/conflicting-operations.js';
import type { TargetedOperation } from '../../../../src/run/load/targeted-operation.js';

/** What a hold of a write of `k1` asks the load for. */
function rivalOf(maySkip: boolean): Promise<TargetedOperation> {
  return new Promise((asked) => {
    const outstandingOperations: Operation[] = [{ f: 'write', key: 'k1', value: 1 }];
    const ask = (request: TargetedOperation) => Promise.resolve(asked(request));
    const load = () => ({ outstandingOperations, ask }) as unknown as ClientLoad;
    const context = {
      clock: new RealClock(),
      nodes: ['n1'],
      random: new Random(1),
      workload: {},
      cues: new CueWaiter(),
    };
    new ConflictingOperations({ ...context, load, maySkip }).race({ node: 'n1' } as PausedEntry, 60e6);
  });
}

it('a rival is an update of the held key, unless the workload does not bear skipped draws', async () => {
  const [skipping, plain] = [await rivalOf(true), await rivalOf(false)];
  const draws = [
    { f: 'read', key: 'k1' },
    { f: 'write', key: 'k2' },
    { f: 'write', key: 'k1' },
  ];
  expect(draws.map((each) => skipping.takes(each, 0))).toEqual([false, false, true]);
  expect(draws.map((each) => plain.takes(each, 0))).toEqual([true, true, true]);
});

it.each([
  { answers: false, step: 'sync', cued: { node: 'n1' } },
  { answers: false, step: 'write', cued: undefined },
  { answers: true, step: 'sync', cued: undefined },
])('a hold gives its cue only if the node has synced, and has not answered (%j)', async ({ answers, step, cued }) => {
  const world = new World(undefined, true);
  const [clock, cues] = [new HarnessClock(world), new CueWaiter()];
  const ask = () => new Promise((answer) => answers && answer({ type: 'ok' }));
  const load = () => ({ outstandingOperations: [], ask, renewKeys: () => {} }) as unknown as ClientLoad;
  const conflicts = new ConflictingOperations({
    clock,
    cues,
    load,
    nodes: ['n1'],
    random: new Random(1),
    workload: {},
    maySkip: true,
  });
  const play = async () => {
    const waiting = cues.next('hold', 0, clock, 200_000);
    const { entered } = conflicts.race({ node: 'n1', release: () => {} } as PausedEntry, 100_000);
    cues.countStep('n1', step);
    await sleep(clock, 100_000);
    entered.release();
    return await waiting;
  };
  expect(await world.run(play, new AbortController().signal)).toEqual(cued);
});

it('a hold reads the newest update under way and the latest acknowledged one, not those that got lost earlier', async () => {
  const world = new World(undefined, true);
  const [clock, read] = [new HarnessClock(world), new Set<unknown>()];
  const write = (key: string): Operation => ({ f: 'write', key, value: 1 });
  const ask = async (request: Operation) => void (request.f === 'read' && read.add(request.key));
  const load = () => ({ outstandingOperations: ['lost', 'too', 'new'].map(write), ask }) as unknown as ClientLoad;
  const workload = { readsOf: ({ key = '' }: Operation) => [{ f: 'read', key }] };
  const context = { clock, cues: new CueWaiter(), load, nodes: ['n1'], random: new Random(1), workload, maySkip: true };
  const conflicts = new ConflictingOperations(context);
  conflicts.onOutcome(write('acknowledged'), { type: 'ok' });
  conflicts.race({ node: 'n1' } as PausedEntry, 100_000);
  await world.run(() => sleep(clock, 100_000), new AbortController().signal);
  expect(read).toEqual(new Set(['new', 'acknowledged']));
});

/** Holds of n1 in a write of `k1`. It syncs during each, answers nothing, and a nemesis waits to crash it. */
function stuckNode(answersReads: (atUs: number) => boolean) {
  const world = new World(undefined, true);
  const [clock, cues] = [new HarnessClock(world), new CueWaiter()];
  const afterRelease: (Operation | 'fresh keys')[] = [];
  let isHeld = false;
  const ask = (request: Operation) => {
    if (isHeld) return new Promise(() => {});
    afterRelease.push(request);
    return Promise.resolve({ type: answersReads(clock.nowUs()) ? 'ok' : 'fail' });
  };
  const outstandingOperations = [{ f: 'write', key: 'k1', value: 1 }];
  const load = () =>
    ({ outstandingOperations, ask, renewKeys: (renew: () => void) => renew() }) as unknown as ClientLoad;
  const workload = {
    readsOf: ({ key = '' }: Operation) => [{ f: 'read', key }],
    renewKeys: () => void afterRelease.push('fresh keys'),
  };
  const conflicts = new ConflictingOperations({
    clock,
    cues,
    load,
    nodes: ['n1'],
    random: new Random(1),
    workload,
    maySkip: true,
  });
  /** Whether the node crashes after each of the holds at these places. */
  const holdAt = (places: readonly string[]) =>
    world.run(async () => {
      const crashes: boolean[] = [];
      for (const place of places) {
        const waiting = cues.next('hold', 0, clock, clock.nowUs() + 101_000);
        isHeld = true;
        const race = conflicts.race({ node: 'n1', function: place, release: () => {} } as PausedEntry, 100_000);
        cues.countStep('n1', 'sync');
        await sleep(clock, 100_000);
        isHeld = false;
        race.entered.release();
        crashes.push((await waiting) !== undefined);
        await race.end();
      }
      return crashes;
    }, new AbortController().signal);
  return { holdAt, afterRelease };
}

it('after the crash the load takes fresh keys, and the held key is read at that node until it answers', async () => {
  const { holdAt, afterRelease } = stuckNode((atUs) => atUs > 500_000);
  expect(await holdAt(['put'])).toEqual([true]);
  const read = { f: 'read', key: 'k1', node: 'n1' };
  expect(afterRelease).toEqual(['fresh keys', read, read, read]);
});

it('the first half-stored hold at each place ends in a crash, and few further ones do', async () => {
  const places = [...Array.from({ length: 20 }, () => 'put'), 'save'];
  const crashes = await stuckNode(() => true).holdAt(places);
  expect([crashes[0], crashes.at(-1)]).toEqual([true, true]);
  expect(crashes.filter(Boolean).length).toBeLessThan(6);
});
