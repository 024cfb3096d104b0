import { describe, expect, it } from 'vitest';
import { RunDrawer } from '../../../../../src/campaign/drawing/draw-run.js';
import { earlierSearch, type SearchEnvironment, type SearchOptions } from '../../../../../src/campaign/loop/search.js';
import { summaryOfUnstarted } from '../../../../../src/campaign/runs/run-summary.js';
import { hunt } from '../../../../../src/campaign/strategies/hunt/hunt.js';
import { HUNT_KIND } from '../../../../../src/campaign/strategies/hunt/hunt-file.js';
import { mergeShards } from '../../../../../src/campaign/strategies/merge-shards.js';
import { parsePluginSpecs } from '../../../../../src/cli/flags/parse-plugins.js';
import { traitsByName } from '../../../../../src/core/contracts/traits.js';
import type { RunOptions } from '../../../../../src/results/store/run-record.js';
import { findPlugin, loadCatalogue } from '../../../../../src/run/catalogue/catalogue.js';
import { imaginaryPool, withImaginaryServers } from '../../../../support/campaign-runs.js';
import { linesOf } from '../../../../support/hunt-checks.js';
import { smallEnvironment } from '../../../../support/small-campaign.js';

const builtIn = await loadCatalogue('.');
const mine = { ...findPlugin('nemesis', 'pause', builtIn.nemeses), name: 'mine' };
const catalogue = { ...builtIn, nemeses: new Map([...builtIn.nemeses, ['mine', mine]]) };
const sim = findPlugin('backend', 'sim', withImaginaryServers(catalogue).backends);
const imaginary = {
  ...catalogue,
  backends: new Map(
    (['sim', 'docker', 'process'] as const).map((name) => [name, { ...sim, name, traits: traitsByName(name) }]),
  ),
};

const RAFT = { system: 'raft', systemOptions: {}, seed: 1 };
const listed = (text: string) => ({ ...RAFT, nemeses: parsePluginSpecs('nemesis', text) });

async function hunted(options: SearchOptions, limits: Partial<SearchEnvironment> = {}) {
  const runs: RunOptions[] = [];
  const pool = imaginaryPool(
    1,
    (_, request) => {
      runs.push(request.options);
      return 'valid';
    },
    (_, { measures, observes }) => (measures || observes === 'calibration' ? { calibration: { answerMs: 5 } } : {}),
  );
  const environment = await smallEnvironment({ catalogue, pool, runs: 12, ...limits });
  const campaign = await hunt(options, environment);
  return { ...campaign, environment, runs, used: runs.flatMap(({ nemeses }) => nemeses) };
}

describe('a hunt with --nemesis', () => {
  it.each([
    ['raft', 'sim', 16],
    ['etcd', 'sim', 4],
    ['etcd', 'docker', 12],
    ['raft', 'process', 12],
  ])('of %s in %s injects only those, keeps their options and varies the rest', async (system, backend, number) => {
    const options = { ...listed('partition:shape=bridge,kill:duration=70ms,mine'), system, backend };
    const { runs, used } = await hunted(options, { catalogue: imaginary, runs: number });
    const values = (nemesis: string, option: string) => [
      ...new Set(used.filter(({ name }) => name === nemesis).map((each) => each.options[option])),
    ];
    expect(new Set(used.map(({ name }) => name))).toEqual(new Set(['partition', 'kill', 'mine']));
    expect([values('partition', 'shape'), values('kill', 'duration')]).toEqual([['bridge'], ['70ms']]);
    expect(values('kill', 'interval').length).toBeGreaterThan(1);
    expect(values('kill', 'after')).not.toContain('episode');
    expect(runs.filter(({ heal }) => heal)).toEqual([]);
  });

  it('takes one nemesis twice, none, a long interval, and steps in a fixed order', async () => {
    const twice = await hunted(listed('pause:duration=any,pause:duration=1s'));
    expect(new Set(twice.used.map(({ options }) => options.duration))).toEqual(new Set(['any', '1s']));
    expect((await hunted(listed('none'), { runs: 2 })).used).toEqual([]);
    expect((await hunted(listed('kill:interval=5m'), { runs: 1 })).runs[0]?.timeLimitMs).toBe(300_000);
    for (const { nemeses } of (await hunted(listed('pause:after=calm,kill:after=fault'), { runs: 3 })).runs)
      expect(nemeses.map(({ name }) => name)).toEqual(['pause', 'kill']);
  });

  it.each([
    ['partition:shape=bridge', 'Add `pause` or `partition`'],
    ['partition', 'npx --no assay'],
  ])('%s is unknown if fewer than half of the runs are valid, and ends with "%s"', async (text, advice) => {
    const pool = imaginaryPool(
      1,
      (_, { number = 0 }) => (number <= 2 ? 'valid' : 'thin-evidence'),
      () => ({ replay: 'npx --no assay run raft' }),
    );
    const campaign = await hunted(listed(text), { pool, runs: 5 });
    const lines = linesOf(campaign);
    expect(lines.join('\n')).toMatch(/^unknown: .*only 2 of 5 runs .* 50 % .*failed writes \(left out by --nemesis/s);
    expect(lines.at(-1)).toContain(advice);
  });

  it.each([
    ['mine', 'unknown'],
    ['none', 'valid'],
  ])('%s is %s if no fault took effect', async (text, verdict) => {
    const pool = imaginaryPool(
      1,
      () => 'valid',
      (_, request) => ({ counts: summaryOfUnstarted(request, '', false).counts }),
    );
    expect((await hunted(listed(text), { pool, runs: 1 })).record.verdict).toBe(verdict);
  });

  it('is narrowed by --without', async () => {
    const { used } = await hunted({ ...listed('packet'), without: ['delay'] }, { runs: 6 });
    expect(used.length).toBeGreaterThan(0);
    expect(used.filter(({ options }) => [undefined, 'any', 'delay'].includes(options.kind as string))).toEqual([]);
  });

  it('does not take a system for leaderless because it may not cut off the leader', () => {
    const { target } = new RunDrawer(listed('kill'), catalogue);
    const calibration = { answerMs: 5, leaderless: true } as const;
    expect(target.paceIn({ calibration, options: target.plain(1) })).toEqual({ answerMs: 5 });
  });

  it.each<[string, Partial<SearchOptions>, RegExp]>([
    ['kil', {}, /nemesis "kil"/],
    ['kill:targt=one', {}, /targt/],
    ['kill:episode=2', {}, /chooses the episodes/],
    ['byzantine', {}, /backend sim cannot inject/],
    ['kill', { without: ['kill'] }, /contradicts --without kill/],
    ['partition', { without: ['cut'] }, /contradicts --without cut/],
    ['kill', { withTraitors: 1 }, /needs the nemesis byzantine/],
  ])('refuses %s with %j', async (text, more, message) => {
    await expect(hunted({ ...listed(text), ...more })).rejects.toThrow(message);
  });

  it('keeps its list in its command, and joins only shards and hunts with the same list', async () => {
    const shard = (text: string, index: number) => hunted(listed(text), { runs: 2, shard: { index, of: 2 } });
    const [first, second, other] = [await shard('mine', 1), await shard('mine', 2), await shard('kill', 2)];
    const { store } = await smallEnvironment();
    expect(first.record.command).toContain(' --nemesis mine ');
    expect(linesOf(await mergeShards([first.folder, second.folder], store))).toContain(
      'Your nemeses: mine in 2 of 2 runs.',
    );
    await expect(mergeShards([first.folder, other.folder], store)).rejects.toThrow(/different campaigns/);
    const resumed = (options: SearchOptions) => earlierSearch(first.folder, HUNT_KIND, options, first.environment);
    expect(resumed(RAFT).search?.nemeses).toEqual(listed('mine').nemeses);
    expect(() => resumed(listed('kill'))).toThrow(/--nemesis/);
  });
});

describe("a hunt without flags uses the user's plugins", () => {
  const named = (name: string) => [name, { ...findPlugin('workload', 'set', builtIn.workloads), name }] as const;
  const withWorkloads = { ...imaginary, workloads: new Map([...builtIn.workloads, named('ours'), named('theirs')]) };

  it.each([1, 2, 3])('right after the standard scenarios, and says how often (seed %i)', async (seed) => {
    const scenarios = await new RunDrawer(RAFT, catalogue).possibleScenarios();
    const runs = scenarios.length + 3;
    const lines = linesOf(await hunted({ ...RAFT, seed }, { catalogue: withWorkloads, runs })).join('\n');
    expect(lines).toMatch(/^Your workloads: ours in [12] of \d+ runs; theirs in [12] of \d+ runs\.$/m);
    expect(lines).toMatch(/^Your nemeses: mine in [1-3] of \d+ runs\.$/m);
  });

  it('and says so also on a last screen that has no room for all its notes', async () => {
    const campaign = await hunted(RAFT, { catalogue: withWorkloads, runs: 16 });
    const leftOut = Array.from({ length: 30 }, (_, index) => `fault ${index} (pass --fault-${index})`);
    const lines = linesOf({ ...campaign, record: { ...campaign.record, properties: [], leftOut } }).join('\n');
    expect(lines).toMatch(/^… and \d+ more/m);
    expect(lines).toMatch(/^Your workloads: ours in .*^Your nemeses: mine in /ms);
  });

  it('in the first runs of a simulated server too', async () => {
    const etcd = { ...RAFT, system: 'etcd', backend: 'sim' };
    const { runs, used } = await hunted(etcd, { catalogue: withWorkloads, runs: 12 });
    expect(runs[1]?.workload.split(',')).toContain('ours');
    expect(used.map(({ name }) => name)).toContain('mine');
  });

  it('or says how to, if it was too short', async () => {
    const lines = linesOf(await hunted(RAFT, { catalogue: withWorkloads, runs: 1 })).join('\n');
    expect(lines).toMatch(/mine in 0 of 1 run\. .* --nemesis mine\./);
    expect(lines).toMatch(/theirs in 0 of 1 run\. To test only ours,\s+pass --workload ours\./);
  });
});
