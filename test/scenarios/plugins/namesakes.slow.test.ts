import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { verifyCertificate } from '../../../src/campaign/certificate/verify-certificate.js';
import { certify, resumeCampaign } from '../../../src/campaign/strategies/certify/certify.js';
import { planCampaign } from '../../../src/campaign/strategies/certify/plan-campaign.js';
import { check, run } from '../../../src/library.js';
import { ResultsStore } from '../../../src/results/store/results.js';
import { findPlugin, loadCatalogue, withPlugins } from '../../../src/run/catalogue/catalogue.js';
import { catalogueForRun, withBuiltIns } from '../../../src/run/catalogue/overridden-plugins.js';
import { copyOf, folderWith } from '../../support/plugin-folder.js';
import { temporaryFolder } from '../../support/program.js';
import { SMALL, smallEnvironment } from '../../support/small-campaign.js';

const own = await loadCatalogue(undefined);
const SHORT = { system: 'raft', nodes: 3, timeLimitMs: 2000, rate: 50 };

/**
 * A user's workload called `counter` that really uses registers. Its checkers and those of Assay's `counter` cannot
 * judge each other's runs, so a mix-up would show.
 */
const COUNTER = { 'workloads/mine.mjs': copyOf('workloads/register', "name: 'counter'") };

describe("a plugin with the name of one of Assay's own", () => {
  it.each(['redis', 'nats', 'zookeeper', 'openraft', 'ratis'])('wins: the system %s', async (name) => {
    const folder = folderWith({ 'systems/mine.mjs': copyOf('src/systems/raft', `name: '${name}'`) });
    const record = await run({ ...SHORT, system: name }, { catalogue: await loadCatalogue(folder) });
    expect(record.verdict).toBe('valid');
    expect(record.narrative).toContain(`The run used your system ${name} (in place of Assay's own).`);
  });

  it('wins, with the same note, if a program adds it', async () => {
    const systems = new Map([
      ...own.systems,
      ['redis', { ...findPlugin('system', 'raft', own.systems), name: 'redis' }],
    ]);
    const record = await run({ ...SHORT, system: 'redis' }, { catalogue: { ...own, systems } });
    expect(record.options.usersPlugins).toEqual([{ kind: 'system', name: 'redis', replacesBuiltIn: true }]);
  });

  it("does not judge a run of Assay's own, and Assay's own does not judge its runs", async () => {
    const mine = await loadCatalogue(folderWith(COUNTER));
    const store = new ResultsStore(temporaryFolder());
    const ofOwn = await run({ ...SHORT, workload: 'counter' }, { catalogue: own, store });
    const ofMine = await run({ ...SHORT, workload: 'counter' }, { catalogue: mine, store });
    for (const { id } of [ofOwn, ofMine]) {
      expect(await check(join(store.path, id), { catalogue: mine })).toMatchObject({ verdict: 'valid' });
    }
    await expect(check(join(store.path, ofMine.id), { catalogue: own })).rejects.toThrow(
      'used a user-defined workload "counter"',
    );
  });

  it('is not needed to judge a run again if it is a nemesis', async () => {
    const all = await loadCatalogue(folderWith({ 'nemeses/kill.mjs': copyOf('nemeses/pause', "name: 'kill'") }));
    const catalogue = withPlugins(all, ({ name }) => ['register', 'kill'].includes(name));
    const { signal, ...environment } = await smallEnvironment({ catalogue });
    const { folder } = await certify(SMALL, { signal, ...environment });
    const verify = (depth: 'histories' | 'replay') =>
      verifyCertificate(join(folder, 'certificate.json'), { catalogue: own, signal, budgetMs: 60_000, depth });
    expect((await verify('histories')).proved).toContain('2 histories checked again, with the same verdicts.');
    expect((await verify('replay')).unchecked).toEqual([expect.stringContaining('the code of the nemesis kill')]);
  });

  it('is meant by a run from before Assay had its own', async () => {
    const mine = await loadCatalogue(folderWith(COUNTER));
    const record = await run({ ...SHORT, workload: 'counter' }, { catalogue: own });
    const old = { ...record, checks: record.checks.filter(({ checker }) => checker !== 'crashes') };
    expect((await catalogueForRun(old, mine)).workloads.get('counter')).toBe(mine.workloads.get('counter'));
    expect((await catalogueForRun(record, mine)).workloads.get('counter')).toBe(own.workloads.get('counter'));
  });

  it("gives way to Assay's own in a campaign without the user's plugins, also one that is resumed", async () => {
    const all = await loadCatalogue(folderWith({ 'nemeses/kill.mjs': copyOf('nemeses/pause', "name: 'kill'") }));
    const catalogue = withPlugins(all, ({ name }) => ['register', 'kill', 'pause'].includes(name));
    const stop = new AbortController();
    const environment = await smallEnvironment({ signal: stop.signal, onRun: () => stop.abort() });
    const narrowed = await planCampaign({ ...SMALL, plugins: ['none'] }, catalogue);
    expect(narrowed.steps).toEqual((await planCampaign(SMALL, environment.catalogue)).steps);
    const { folder } = await certify(SMALL, environment);
    const { record } = await resumeCampaign(folder, { ...(await smallEnvironment()), catalogue });
    expect(record.runs.find(({ nemesis }) => nemesis.startsWith('kill'))?.counts.faults).toHaveProperty('kill');
    expect(record.usersPlugins).toBeUndefined();
  });

  it("is refused in containers if it is a protocol, because Assay's own would run there", async () => {
    const members = "node: { kind: 'hosted', create: (context) => own.node.create(context) }";
    const catalogue = await loadCatalogue(folderWith({ 'systems/raft.mjs': copyOf('src/systems/raft', members) }));
    await expect(run({ ...SHORT, backend: 'docker' }, { catalogue })).rejects.toThrow(
      'built-in TypeScript protocols can run',
    );
  });
});

describe('a file that gives no plugin', () => {
  const BROKEN = {
    'systems/my-adapter.mjs': "import 'missing'; export default { name: 'redis' };",
    'nemeses/helper.mjs': 'export const x = 1;',
  };

  it("stops only what needs it, and Assay's own namesake does not take its place", async () => {
    const catalogue = await loadCatalogue(folderWith(BROKEN));
    expect((await run(SHORT, { catalogue })).verdict).toBe('valid');
    await expect(run({ system: 'redis' }, { catalogue })).rejects.toThrow('my-adapter.mjs does not load');
  });

  it('stops a campaign that it would have joined', async () => {
    const folder = folderWith(BROKEN);
    const catalogue = await loadCatalogue(folder);
    await expect(planCampaign(SMALL, catalogue)).rejects.toThrow('helper.mjs has no default export');
    await expect(planCampaign({ ...SMALL, plugins: ['none'] }, catalogue)).resolves.toBeDefined();
    rmSync(join(folder, 'nemeses'), { recursive: true });
    await expect(planCampaign(SMALL, await loadCatalogue(folder))).resolves.toBeDefined();
  });

  it('is still named when only some plugins are kept, or built-in ones restored', async () => {
    const files = { 'workloads/half.mjs': 'export default {', ...COUNTER };
    const catalogue = await loadCatalogue(folderWith(files));
    for (const { workloads } of [withPlugins(catalogue, () => true), await withBuiltIns(catalogue, () => false)]) {
      expect(() => findPlugin('workload', 'half', workloads)).toThrow('half.mjs does not load');
    }
  });

  it('is either of two that define one name', async () => {
    const source = copyOf('nemeses/kill', "name: 'twin'");
    const { nemeses } = await loadCatalogue(folderWith({ 'nemeses/a.mjs': source, 'nemeses/b.mjs': source }));
    expect(() => findPlugin('nemesis', 'twin', nemeses)).toThrow(/a\.mjs and .*b\.mjs both define the nemesis "twin"/);
  });
});
