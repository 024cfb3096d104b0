import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { CertifyOptions } from '../../../../../src/campaign/strategies/certify/options.js';
import { isVariedRun, planCampaign } from '../../../../../src/campaign/strategies/certify/plan-campaign.js';
import { simBackend } from '../../../../../src/guests/sim-backend.js';
import { run } from '../../../../../src/library.js';
import { type CampaignPlan, LOAD_OPTIONS } from '../../../../../src/results/store/campaign-record.js';
import { type Catalogue, findPlugin, loadCatalogue } from '../../../../../src/run/catalogue/catalogue.js';
import { planRun } from '../../../../../src/run/plan/plan-run.js';
import { PACKAGE_ROOT, temporaryFolder } from '../../../../support/program.js';
import { SMALL } from '../../../../support/small-campaign.js';

const own = await loadCatalogue(process.cwd());
const NOTHING_CHOSEN = { nodes: undefined, variedRuns: undefined, drawnLoad: LOAD_OPTIONS };

async function plan(given: Partial<CertifyOptions>, catalogue = own) {
  const planned = await planCampaign({ ...SMALL, ...given }, catalogue);
  const varied = planned.steps.filter(isVariedRun).map(({ options, judgesService }) => ({ ...options, judgesService }));
  return { ...planned, varied, titles: planned.steps.map(({ title }) => title).join('\n') };
}

it.each([...own.systems.values()].filter(({ node }) => node.kind === 'hosted'))(
  'every run that is planned for $name can start',
  async ({ name }) => {
    const { steps } = await plan({ system: name, nodes: undefined });
    for (const { options } of steps) await expect(planRun(options, own)).resolves.toBeDefined();
  },
);

describe('the varied runs of a campaign', () => {
  it('cover leases, small snapshots, even clusters, and few and many clients, but nothing that the system does not tolerate', async () => {
    const { varied, command } = await plan(NOTHING_CHOSEN);
    const reads = varied.map(({ systemOptions }) => systemOptions.reads);
    expect(reads).toEqual(expect.arrayContaining(['lease', 'log']));
    expect(reads).not.toContain('follower');
    expect(varied.some(({ systemOptions }) => Number(systemOptions.snapshotEntries) < 20)).toBe(true);
    expect(varied.map(({ nodes }) => nodes)).toEqual(expect.arrayContaining([2, 3, 4, 5]));
    expect(new Set(varied.map(({ concurrency }) => concurrency)).size).toBeGreaterThan(10);
    expect(varied.every(({ judgesService }) => judgesService)).toBe(true);
    expect(command).not.toMatch(/--rate|--concurrency|--recovery|--operation-timeout|--varied-runs/);
  });

  it('give their checkers less time than the long runs do', async () => {
    const { steps } = await plan({ variedRuns: 1 });
    const budgets = steps.map((step) => `${isVariedRun(step) ? 'varied' : 'long'} ${step.options.checkBudgetMs}`);
    expect(new Set(budgets)).toEqual(new Set(['long 60000', 'varied 5000']));
  });

  it("give a user's specification the usual time", async () => {
    const ownSteps = () => ({ specification: 'mine', teller: () => expect.unreachable() });
    const systems = new Map([['raft', { ...findPlugin('system', 'raft', own.systems), ownSteps }]]);
    const { varied } = await plan({ variedRuns: 1 }, { ...own, systems });
    expect(varied).toMatchObject([{ checkBudgetMs: 60_000 }]);
  });

  it('keep all that the user chose', async () => {
    const chosen = {
      systemOptions: { reads: 'log' },
      nodes: 4,
      concurrency: 7,
      rate: 33,
      recoveryMs: 9000,
      operationTimeoutMs: 900,
      checkBudgetMs: 90_000,
    };
    const { varied, command } = await plan({ ...chosen, variedRuns: 20 });
    expect(varied).toMatchObject(Array(20).fill({ ...chosen, judgesService: false }));
    expect(command).toContain('--varied-runs 20');
  });

  it('keep the options and nodes of a system that does not say what it tolerates', async () => {
    const { intolerable: _, ...silent } = findPlugin('system', 'raft', own.systems);
    const { varied, leftOut } = await plan(
      { ...NOTHING_CHOSEN, variedRuns: 20 },
      { ...own, systems: new Map([['raft', silent]]) },
    );
    expect(varied.map(({ nodes, systemOptions }) => [nodes, systemOptions])).toEqual(Array(20).fill([5, {}]));
    expect(leftOut[0]).toContain('add `varies: true`');
  });
});

describe('a plugin of the working folder', () => {
  function withCopies(): Promise<Catalogue> {
    const folder = temporaryFolder();
    for (const [kind, name] of Object.entries({ nemeses: 'kill', workloads: 'register' })) {
      mkdirSync(join(folder, kind));
      const source = `import own from '${join(PACKAGE_ROOT, kind, name)}.ts'; export default { ...own, name: 'my-${name}' };`;
      writeFileSync(join(folder, kind, 'mine.mjs'), source);
    }
    return loadCatalogue(folder);
  }

  it('joins by default, and the campaign names it', async () => {
    const { titles, usersPlugins, command } = await plan({}, await withCopies());
    expect(titles).toContain('my-register × my-kill');
    expect(usersPlugins).toEqual([
      { kind: 'workload', name: 'my-register' },
      { kind: 'nemesis', name: 'my-kill' },
    ]);
    expect(command).toContain('--plugins my-register,my-kill');
  });

  it.each([[['none']], [[]]])('changes no run with the plugins %j, and is listed as not tested', async (plugins) => {
    const { steps, leftOut, command } = await plan({ plugins, variedRuns: 10 }, await withCopies());
    expect(steps).toEqual((await plan({ variedRuns: 10 })).steps);
    expect(leftOut[0]).toBe('my-register, my-kill in the working folder (not named in --plugins)');
    expect(command).toContain('--plugins none');
  });

  it('joins with the word "all" as it does by default', async () => {
    const all = await withCopies();
    expect((await plan({ plugins: ['all'] }, all)).titles).toEqual((await plan({}, all)).titles);
    await expect(plan({ plugins: ['all', 'my-kill'] }, all)).rejects.toThrow('cannot combine "all" with names');
  });

  it('joins runs in real time too, but not a resumed campaign that went without it', async () => {
    const all = await withCopies();
    const catalogue = { ...all, backends: new Map([['real', { ...simBackend, name: 'real' }]]) };
    const options = { ...SMALL, backends: ['real'] };
    const workloadsOf = async (earlier?: CampaignPlan) =>
      new Set((await planCampaign(options, catalogue, earlier)).steps.map((step) => step.options.workload));
    expect(await workloadsOf()).toContain('my-register');
    const runs = [{ title: '', workload: 'register', nemesis: 'none', backend: 'real', seed: 1 }];
    expect(await workloadsOf({ runs, options, faults: [] } as unknown as CampaignPlan)).toEqual(new Set(['register']));
  });

  it('joins alone if it is named', async () => {
    const { titles, command } = await plan({ plugins: ['my-kill'] }, await withCopies());
    expect(titles).toContain('register × my-kill');
    expect(titles).not.toContain('my-register');
    expect(command).toContain('--plugins my-kill');
  });

  it('is suggested if it is misspelt, or if no other workload is left', async () => {
    const all = await withCopies();
    await expect(plan({ plugins: ['my-kil'] }, all)).rejects.toMatchObject({
      wayOut: expect.stringContaining('my-kill'),
    });
    const workloads = new Map([...all.workloads].filter(([name]) => name === 'my-register'));
    await expect(plan({ plugins: [] }, { ...all, workloads })).rejects.toMatchObject({
      wayOut: expect.stringContaining('--plugins my-register'),
    });
  });

  it('differs from one that a program adds, which needs no naming', async () => {
    const nemeses = new Map([['made', { ...findPlugin('nemesis', 'kill', own.nemeses), name: 'made' }]]);
    expect((await plan({}, { ...own, nemeses })).titles).toContain('register × made');
  });
});

it('a fault that other nemeses inject is not listed as untested for a nemesis that cannot run at all', async () => {
  const { leftOut, faults } = await plan({ system: 'pbft', nodes: 4 });
  expect(faults[0]?.kinds).toContain('kill');
  expect(leftOut.join('\n')).toContain('remove-member on sim');
  expect(leftOut.filter((text) => faults[0]?.kinds.some((kind) => text.startsWith(`${kind} `)))).toEqual([]);
});

it.each(['raft', 'pbft'])(
  'a certification of %s has a run in which steady-service can judge an outage',
  async (system) => {
    const { steps } = await plan({ system, nodes: undefined, operationTimeoutMs: 1000, rate: 20 });
    const step = steps.find(({ title }) => title.includes('the leader stays cut off'));
    const { checks } = await run({ system, ...step?.options });
    expect(checks.find(({ checker }) => checker === 'steady-service')?.summary).toMatch(
      /^For .* a healthy majority was undisturbed/,
    );
  },
);
