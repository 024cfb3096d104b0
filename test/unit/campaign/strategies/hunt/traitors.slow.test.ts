import { expect, it } from 'vitest';
import { z } from 'zod';
import { RunDrawer } from '../../../../../src/campaign/drawing/draw-run.js';
import type { SearchOptions } from '../../../../../src/campaign/loop/search.js';
import { certify } from '../../../../../src/campaign/strategies/certify/certify.js';
import { tooFewOperationsUnderFaults } from '../../../../../src/campaign/strategies/certify/operations-under-faults.js';
import type { CertifyOptions } from '../../../../../src/campaign/strategies/certify/options.js';
import { planCampaign } from '../../../../../src/campaign/strategies/certify/plan-campaign.js';
import { hunt } from '../../../../../src/campaign/strategies/hunt/hunt.js';
import { defineNemesis } from '../../../../../src/core/contracts/nemesis.js';
import type { System } from '../../../../../src/core/contracts/system.js';
import type { Tolerance } from '../../../../../src/core/contracts/tolerance.js';
import { episodeOf, type RunOptions } from '../../../../../src/results/store/run-record.js';
import { type Catalogue, findPlugin, loadCatalogue } from '../../../../../src/run/catalogue/catalogue.js';
import { RUN_DEFAULTS } from '../../../../../src/run/plan/defaults.js';
import { imaginaryPool, withImaginaryServers } from '../../../../support/campaign-runs.js';
import { smallEnvironment } from '../../../../support/small-campaign.js';

const servers = withImaginaryServers(await loadCatalogue('.'));

/** An imaginary etcd of four nodes that can have twins, with this promise. */
function promising(promise?: Tolerance, fields: Partial<System> = {}): Catalogue {
  const sim = findPlugin('backend', 'sim', servers.backends);
  const { leastNodes: _, ...plain } = findPlugin('system', 'etcd', servers.systems);
  const etcd = { ...plain, defaultNodes: 4, ...(promise && { byzantine: () => promise }), ...fields };
  const abilities: typeof sim.abilities = async (system) => ({
    ...(await sim.abilities(system)),
    byzantine: { able: true, onlyCopies: true },
  });
  return { ...servers, systems: new Map([['etcd', etcd]]), backends: new Map([['sim', { ...sim, abilities }]]) };
}

function recordingPool() {
  const made: RunOptions[] = [];
  const pool = imaginaryPool(
    1,
    () => 'valid',
    (_, request) => {
      made.push(request.options);
      return request.measures ? { calibration: { answerMs: 7, electionMs: 400 } } : {};
    },
  );
  return { made, pool };
}

async function hunted(catalogue: Catalogue, runs: number, options: Partial<SearchOptions> = {}) {
  const { made, pool } = recordingPool();
  const given = { system: 'etcd', systemOptions: {}, backend: 'sim', seed: 1, ...options };
  const workload = { name: 'register', options: {} };
  const { record } = await hunt({ ...given, workload }, await smallEnvironment({ catalogue, pool, runs }));
  return { made, record };
}

const traitorsIn = ({ nemeses }: RunOptions) => nemeses.filter(({ name }) => name === 'byzantine');

it('a hunt of a server that tolerates a traitor begins with twins of its leader, and limits every run', async () => {
  const { made, record } = await hunted(promising({ traitors: 1, quorum: 3 }), 11);
  expect(made[0]?.nemeses[0]?.options).toMatchObject({ nodes: 'leader', start: 'first', cut: 'true', episode: '1' });
  // The promised quorum would be wrong for any other size.
  expect(new Set(made.map(({ mostFaulty, nodes }) => `${mostFaulty} of ${nodes}`))).toEqual(new Set(['1 of 4']));
  const drawn = made
    .slice(8)
    .map(traitorsIn)
    .filter(({ length }) => length > 0);
  expect(drawn.length).toBeGreaterThan(0);
  for (const nemeses of drawn) expect(nemeses.map(episodeOf)).toContain(1);
  expect(record.leftOut).toContain('traitors and crashes on more than 1 node in a run');
  expect(record.hunt?.classics?.impossible).toContain('a kill of all nodes');
});

it("the runs before a server is measured wait as long as its adapter's defaults say", async () => {
  const runDefaults = { operationTimeoutMs: 15_000, recoveryMs: 90_000 };
  const { made } = await hunted(promising({ traitors: 1 }, { runDefaults }), 2);
  expect(made).toMatchObject([runDefaults, runDefaults]);
});

it('the standard scenario with a twin gets a cluster that tolerates a traitor, even if smaller ones are allowed', async () => {
  const byzantine = (_: unknown, nodes: number) => ({ traitors: Math.floor((nodes - 1) / 3) });
  const catalogue = promising(undefined, { byzantine, leastNodes: 1 });
  const drawer = new RunDrawer({ system: 'etcd', systemOptions: {}, backend: 'sim' }, catalogue);
  const { run } = await drawer.drawScenarios((await drawer.possibleScenarios()).slice(0, 1), 1);
  expect([run.nodes, traitorsIn(run).length]).toEqual([4, 1]);
});

it("a hunt says that it has no traitors if a user's nemesis has the name byzantine", async () => {
  const all = promising({ traitors: 1 });
  const own = defineNemesis({
    name: 'byzantine',
    description: 'Cuts nothing.',
    options: z.object({}),
    needs: () => ['cut'],
    disturbsLeader: false,
    next: () => undefined,
  });
  const catalogue = { ...all, nemeses: new Map([...all.nemeses, ['byzantine', own]]) };
  const { record } = await hunted(catalogue, 1);
  expect(record.leftOut).toContain("traitors (your nemesis byzantine replaces Assay's own)");
  await expect(hunted(catalogue, 1, { withTraitors: 1 })).rejects.toThrow('your nemesis byzantine');
});

it('a hunt without traitors still limits the crashes', async () => {
  const { made } = await hunted(promising({ traitors: 1 }), 2, { without: ['byzantine'] });
  expect(made.map((run) => [traitorsIn(run), run.mostFaulty])).toEqual([
    [[], 1],
    [[], 1],
  ]);
});

it('a server without the promise is hunted as if it could have no traitors, unless the user asks for them', async () => {
  const able = await hunted(promising(), 6);
  const { systems } = promising();
  const unable = await hunted({ ...servers, systems }, 6);
  expect(able.made).toEqual(unable.made);
  expect([able.record.leftOut, able.record.hunt?.classics]).toEqual([
    unable.record.leftOut,
    unable.record.hunt?.classics,
  ]);
  const asked = await hunted(promising(), 1, { withTraitors: 2 });
  expect(asked.made.map((run) => [traitorsIn(run).length > 0, run.mostFaulty])).toEqual([[true, 2]]);
  expect(asked.record.command).toContain('--with-traitors 2');
});

it('a hunt refuses traitors that its runs cannot have', async () => {
  await expect(hunted(promising(), 1, { withTraitors: 3 })).rejects.toThrow('fewer than two of 4 nodes honest');
  await expect(hunted(promising(), 1, { withTraitors: 1, without: ['byzantine'] })).rejects.toThrow('contradicts');
  await expect(hunted(servers, 1, { withTraitors: 1 })).rejects.toThrow('--with-traitors is not possible');
});

const { concurrency, rate, operationTimeoutMs, recoveryMs, checkBudgetMs } = RUN_DEFAULTS;

const CERTIFIED: CertifyOptions = {
  ...{ system: 'etcd', systemOptions: {}, profile: 'quick', backends: ['sim'], seed: 1, variedRuns: 0 },
  ...{ concurrency, rate, operationTimeoutMs, recoveryMs, checkBudgetMs },
  onlyWorkload: { name: 'register', options: {} },
};

async function certified(catalogue: Catalogue) {
  const { made, pool } = recordingPool();
  const { record } = await certify(CERTIFIED, await smallEnvironment({ catalogue, pool }));
  return { made, record };
}

it('a certification has traitors only if they are promised, and then needs evidence about them', async () => {
  const plain = await certified(promising());
  expect(plain.made.flatMap(traitorsIn)).toEqual([]);
  expect(plain.record.leftOut).toContain('byzantine on sim (etcd does not promise to tolerate traitors)');

  const catalogue = promising({ traitors: 1 });
  const { made, record } = await certified(catalogue);
  // The runs for missing evidence must not take the turns of the last twins.
  expect(made.slice(4, 6).map((run) => traitorsIn(run).at(-1)?.options)).toMatchObject([
    { start: 'meeting' },
    { stay: 'true' },
  ]);
  expect(made.filter(({ mostFaulty }) => mostFaulty !== 1)).toEqual([]);
  // No imaginary run confirms a traitor.
  expect(record.evidence?.summary).toMatch(/still lack .*byzantine/);
  const withoutTwins = await planCampaign(CERTIFIED, { ...catalogue, backends: servers.backends });
  expect(withoutTwins.faults[0]?.kinds).toContain('byzantine');
});

it('operations under twins that never differed are no evidence', () => {
  const counts = { ok: 50, fail: 0, info: 0, shed: 0, okDuringFaults: 50, leaderChanges: 0, traceEvents: 0 };
  const verdictWith = (confirmed: number) =>
    tooFewOperationsUnderFaults(
      [{ backend: 'sim', kinds: ['byzantine'] }],
      [{ backend: 'sim', counts: { ...counts, faults: { byzantine: { injected: 1, confirmed, ok: 50 } } } }],
    )?.verdict;
  expect([verdictWith(0), verdictWith(1)]).toEqual(['unknown', undefined]);
});
