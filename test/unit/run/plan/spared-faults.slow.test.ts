import { expect, it } from 'vitest';
import type { System } from '../../../../src/core/contracts/system.js';
import type { FaultKind } from '../../../../src/core/ports/faults.js';
import { type Catalogue, findPlugin, loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';
import { plannedKinds, planRun } from '../../../../src/run/plan/plan-run.js';
import { requestsOf, SMALL } from '../../../support/small-campaign.js';

const all = await loadCatalogue(undefined);
const LEFT_OUT = { treatment: 'left-out', reason: 'it is not designed for that' } as const;
const RESTARTING: FaultKind[] = ['kill', 'power', 'disk-full', 'disk-unreadable', 'bit-flip', 'disk-error', 'upgrade'];

function raftWith(limits: Partial<System>): Catalogue {
  return { ...all, systems: new Map([['raft', { ...findPlugin('system', 'raft', all.systems), ...limits }]]) };
}

it.each<[string, Partial<System>, FaultKind[]]>([
  ['kill in mayFailUnder', { mayFailUnder: () => ({ kill: LEFT_OUT }) }, RESTARTING],
  ['kill in intolerable', { intolerable: () => ['kill'] }, RESTARTING],
  ['one of the kinds of a nemesis', { mayFailUnder: () => ({ loss: LEFT_OUT }) }, ['loss']],
  ['clock-rate in intolerable', { intolerable: () => ['clock-rate'] }, ['clock-rate']],
])('no run of a certification has a fault that the system need not survive: %s', async (_, limits, spared) => {
  const catalogue = raftWith(limits);
  const requests = await requestsOf({ ...SMALL, variedRuns: 25 }, catalogue);
  const plans = await Promise.all(requests.map(({ options }) => planRun(options, catalogue)));
  const injected = new Set(plans.flatMap(plannedKinds));
  expect(spared.filter((kind) => injected.has(kind))).toEqual([]);
  expect([...injected]).toEqual(expect.arrayContaining(['cut', 'pause', 'disk-slow']));
});

it('the default nemeses leave out an intolerable fault, and say so, but the user can name it', async () => {
  const plan = (ifPossible: boolean) =>
    planRun(
      runOptions({ system: 'raft', nemeses: [{ name: 'kill', options: {}, ifPossible }] }),
      raftWith({ intolerable: () => ['kill'] }),
    );
  expect(await plan(true)).toMatchObject({ nemeses: [], leftOut: [{ kind: 'kill', isSpared: true }] });
  expect(plannedKinds(await plan(false))).toEqual(['kill']);
});

it.each([
  [{}, ['disk-slow']],
  [{ kind: 'full' }, ['disk-full']],
])('for a system that need not survive a kill, the nemesis disk with %j injects %j', async (options, kinds) => {
  const run = runOptions({ system: 'raft', nemeses: [{ name: 'disk', options }] });
  expect(plannedKinds(await planRun(run, raftWith({ mayFailUnder: () => ({ kill: LEFT_OUT }) })))).toEqual(kinds);
});
