import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { CampaignEnvironment } from '../../../src/campaign/runs/environment.js';
import type { RunRequest } from '../../../src/campaign/runs/run-request.js';
import type { RunSummary } from '../../../src/campaign/runs/run-summary.js';
import { certify, resumeCampaign } from '../../../src/campaign/strategies/certify/certify.js';
import type { CertifyOptions } from '../../../src/campaign/strategies/certify/options.js';
import { REQUIRED_EVIDENCE } from '../../../src/campaign/strategies/certify/profiles.js';
import { mergeShards } from '../../../src/campaign/strategies/merge-shards.js';
import { printCampaign } from '../../../src/cli/output/print-campaign.js';
import type { Session } from '../../../src/cli/session.js';
import { defineNemesis } from '../../../src/core/contracts/nemesis.js';
import { traitsByName } from '../../../src/core/contracts/traits.js';
import { testedSection } from '../../../src/results/report/campaign/tested-section.js';
import { campaignJunit } from '../../../src/results/report/junit.js';
import { type CampaignRecord, LOAD_OPTIONS } from '../../../src/results/store/campaign-record.js';
import { RunFolder } from '../../../src/results/store/results.js';
import { countEpisodes, episodeOf, type RunRecord } from '../../../src/results/store/run-record.js';
import { testedWorkloadsOf } from '../../../src/results/verdict/grid-entries.js';
import type { SourceRow } from '../../../src/results/words/describe-sources.js';
import { findPlugin, loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { planRun } from '../../../src/run/plan/plan-run.js';
import { type Ending, imaginaryPool, withImaginaryServers } from '../../support/campaign-runs.js';
import { SMALL, smallEnvironment } from '../../support/small-campaign.js';

const catalogue = withImaginaryServers(await loadCatalogue('.'));

const ETCD: CertifyOptions = {
  ...SMALL,
  system: 'etcd',
  systemOptions: {},
  profile: 'quick',
  backends: ['sim'],
  nodes: 3,
  variedRuns: 40,
  drawnLoad: LOAD_OPTIONS,
  onlyWorkload: { name: 'register', options: {} },
};

interface Imagined extends Partial<CampaignEnvironment> {
  readonly width?: number;
  readonly decide?: (request: RunRequest) => Ending;
  /** A kind of fault under which hardly any operation is acknowledged. */
  readonly starves?: string;
  /** How many operations are acknowledged under that kind, in the n-th run that has it. Default: none. */
  readonly starved?: (run: number) => number;
  /** A nemesis that never finds a moment for its faults. */
  readonly idles?: string;
  /** Overrides how a run ended. */
  readonly change?: (request: RunRequest) => Partial<RunSummary> | false;
}

/** An environment whose runs are imagined. Each has the kinds of fault that its nemeses ask for. */
async function imagining({
  width = 1,
  decide = () => 'valid',
  starves,
  starved,
  idles,
  change,
  ...more
}: Imagined = {}) {
  let starvedRuns = 0;
  const requests: RunRequest[] = [];
  const imaginary = imaginaryPool(width, (_, request) => decide(request));
  const perform: typeof imaginary.perform = async (request, given): Promise<RunSummary> => {
    // A preview of the first run counts as no run.
    if (request.keeps !== 'never') requests.push(request);
    const { nemeses } = await planRun(request.options, more.catalogue ?? catalogue);
    const kinds = nemeses.flatMap((each) => (each.spec.name === idles ? [] : each.kinds));
    const few = kinds.some((kind) => kind === starves) ? (starved?.(++starvedRuns) ?? 0) : 0;
    const faults = kinds.map((kind) => [kind, { injected: 1, confirmed: 1, ok: kind === starves ? few : 50 }]);
    const run = await imaginary.perform(request, given);
    const pace = (request.measures || request.observes === 'calibration') && { calibration: { electionMs: 400 } };
    return { ...run, ...pace, counts: { ...run.counts, faults: Object.fromEntries(faults) }, ...change?.(request) };
  };
  return { requests, environment: await smallEnvironment({ catalogue, pool: { ...imaginary, perform }, ...more }) };
}

async function certified(imagined: Imagined = {}, options: Partial<CertifyOptions> = {}) {
  const { requests, environment } = await imagining(imagined);
  return { ...(await certify({ ...ETCD, ...options }, environment)), requests, environment };
}

const episodesOf = ({ runs }: CampaignRecord) =>
  runs.reduce((sum, { verdict, episodes = 0 }) => sum + (verdict === 'valid' ? episodes : 0), 0);

const kindsIn = (runs: CampaignRecord['runs']) => new Set(runs.flatMap(({ counts }) => Object.keys(counts.faults)));

/** A run after the opening and those for missing evidence. */
const DRAWN_RUN = 'run 4 of episodes (sim)';

describe('a certification of a server in the simulator', () => {
  it('gives every run the start timeout of the user', async () => {
    const { requests } = await certified({}, { startTimeoutMs: 77_000, variedRuns: 8 });
    expect(new Set(requests.map(({ options }) => options.startTimeoutMs))).toEqual(new Set([77_000]));
  });

  it('ends once it has the episodes that it needs, and makes the same runs on any number of threads', async () => {
    const { record, requests } = await certified();
    expect(record).toMatchObject({ verdict: 'valid', finished: true });
    expect(episodesOf(record)).toBeGreaterThanOrEqual(40);
    expect(episodesOf(record)).toBeLessThan(60);
    expect(record.evidence?.summary).toContain(`The valid runs completed ${episodesOf(record)} episodes`);
    expect(requests.filter(({ options }) => countEpisodes(options) > 0).every(({ options }) => options.audits)).toBe(
      true,
    );
    const numbers = requests.flatMap(({ title }) => /^run (\d+)/.exec(title)?.[1] ?? []).map(Number);
    expect(numbers).toEqual(numbers.map((_, index) => index + 1));
    const wide = await certified({ width: 4 });
    expect(wide.requests.map(({ options }) => options)).toEqual(requests.map(({ options }) => options));
  });

  it('says in each form of its certificate where the episodes came from, and what was never tried', async () => {
    const { record, folder } = await certified();
    const read = (ending: string) => readFileSync(join(folder, `certificate.${ending}`), 'utf8');
    const rows: SourceRow[] = JSON.parse(read('json')).sources;
    expect(rows.reduce((sum, { episodes }) => sum + episodes, 0)).toBeGreaterThanOrEqual(episodesOf(record));
    const [untried] = rows.find(({ name }) => name === 'member-changes')?.neverTried ?? [];
    expect(read('html')).toContain(`<li>${untried}`);
    for (const name of ['standard-scenarios', 'missing-evidence'])
      expect(read('txt')).toMatch(RegExp(`${name}: \\d+ episodes`));
  });

  it('meets each standard scenario, kind of fault and workload before it repeats any', async () => {
    const { record, requests } = await certified({}, { onlyWorkload: undefined, variedRuns: undefined });
    expect(record.plan?.needs?.episodes).toBe(REQUIRED_EVIDENCE.quick.episodes);
    const titles = requests.map(({ title }) => title);
    const firstDrawn = titles.findIndex((title, index) => index >= 2 && /^run \d+ of episodes/.test(title));
    expect(firstDrawn).toBeGreaterThan(2);
    const breadth = titles.slice(0, firstDrawn);
    const runs = record.runs.filter(({ title }) => breadth.includes(title));
    expect([...kindsIn(runs)]).toEqual(expect.arrayContaining(record.plan?.faults[0]?.kinds ?? ['some']));
    expect(record.plan?.needs?.workloads.length).toBeGreaterThan(3);
    expect(new Set(runs.flatMap(testedWorkloadsOf))).toEqual(new Set(record.plan?.needs?.workloads));
    expect(record.classics?.completed?.run).toBe(2);
  });

  it('draws episodes as a hunt does, even after violations, and if its workloads give as many as it needs', async () => {
    const decide = ({ number = 0 }: RunRequest): Ending =>
      number > 1 ? { rule: 'panic', checker: 'crashes' } : 'valid';
    const { record } = await certified({ decide }, { onlyWorkload: undefined });
    expect(record.verdict).toBe('invalid');
    const { 'standard-scenarios': first, 'missing-evidence': scripted, ...drawn } = record.sources?.bySource ?? {};
    expect((first?.episodes ?? 0) + (scripted?.episodes ?? 0)).toBeGreaterThanOrEqual(40);
    expect(Object.values(drawn).reduce((sum, { episodes }) => sum + episodes, 0)).toBeGreaterThanOrEqual(20);
  });

  it('waits for other nodes to serve only under a fault that takes its node away', async () => {
    const { requests } = await certified();
    const steps = requests
      .filter(({ title }) => title.startsWith('each kind'))
      .flatMap(({ options }) => options.nemeses);
    const waits = (kind: string) => steps.find(({ options }) => options.kind === kind)?.options.until === 'served';
    expect(steps.map(({ options }) => options.kind)).toEqual(expect.arrayContaining(['jump', 'duplicate']));
    // A leader with a wrong clock goes on leading, so that wait would last until its timeout.
    expect(['unreadable', 'jump', 'duplicate'].filter(waits)).toEqual(['unreadable']);
  });

  it('counts no inconclusive run as evidence, and plays its standard scenarios again', async () => {
    const { record } = await certified({ decide: ({ number }) => (number === 2 ? 'thin-evidence' : 'valid') });
    expect(record.verdict).toBe('valid');
    expect(episodesOf(record)).toBeGreaterThanOrEqual(40);
    const again = record.runs
      .filter(({ title }) => title.startsWith('each kind'))
      .flatMap(({ nemesis }) => nemesis.split(','));
    expect(again).toContain('stall');
  });

  it('is unknown if a node did not come back, however much the other runs showed', async () => {
    const { record } = await certified({ decide: ({ title }) => (title === DRAWN_RUN ? 'node-not-back' : 'valid') });
    expect(record.verdict).toBe('unknown');
  });

  it('goes on for as long as its runs add operations under a kind of fault, even if some add none', async () => {
    const { record } = await certified({ starves: 'loss', starved: (run) => (run % 3 === 0 ? 2 : 0) });
    expect(record.verdict).toBe('valid');
  });

  it('is unknown if no client was served under one kind of fault, and names it', async () => {
    const { record } = await certified({ starves: 'loss' });
    expect(record.verdict).toBe('unknown');
    expect(record.evidence?.summary).toMatch(/still lack .*\(loss\)/);
  });

  it.each<[string, Ending]>([
    ['unknown', 'thin-evidence'],
    ['invalid', { rule: 'panic', checker: 'crashes' }],
  ])('ends as %s if every run does', async (verdict, ending) => {
    const { record, requests } = await certified({
      decide: () => ending,
      // Each run ends in its first episode.
      change: ({ options }) => ({
        options: { ...options, nemeses: options.nemeses.filter((each) => episodeOf(each) <= 1) },
      }),
    });
    expect(record).toMatchObject({ verdict, finished: true });
    // The runs with a lasting fault are planned in advance.
    expect(requests.filter(({ title }) => !title.includes(' stays ')).length).toBeLessThan(11);
  });

  it('says what it lacks when its budget has run out, and gathers just that when it is resumed', async () => {
    let nowMs = 0;
    const decide = (): Ending => {
      nowMs += 1000;
      return 'valid';
    };
    const first = await certified({ decide, nowMs: () => nowMs, budgetMs: 2500 });
    expect(first.record).toMatchObject({ verdict: 'unknown', finished: true });
    expect(first.record.evidence).toMatchObject({
      summary: expect.stringMatching(/still lack .*of 40 episodes/),
      wayOut: expect.stringContaining('The budget has run out'),
    });
    // Even if no planned run was left out.
    const budget = { ...first.record.budget, limitMs: 2500, leftOut: [] };
    const lines: string[] = [];
    const session = { print: (line = '') => void lines.push(line) } as Session;
    printCampaign({ ...first, record: { ...first.record, budget } }, session);
    expect(lines.join('\n')).toContain('Continue: npx --no assay certify --resume');
    const { requests, environment } = await imagining({ store: first.environment.store });
    const { record } = await resumeCampaign(first.record.id, environment);
    expect(record.verdict).toBe('valid');
    expect(requests.map(({ title }) => title)).not.toContain('run 1 of episodes (sim)');
    await expect(resumeCampaign(record.id, environment)).rejects.toThrow('is complete');
  });

  it('repeats a run in which a node spun when it is resumed, although other runs have given the episodes', async () => {
    const title = DRAWN_RUN;
    const spun = {
      verdict: 'unknown',
      stoppedBy: 'harness',
      doubt: { reason: 'spun', summary: 'n1 spins.' },
    } as const;
    const first = await certified({ change: (request) => request.title === title && spun });
    const { options } = first.requests.find((request) => request.title === title) as RunRequest;
    const { store } = first.environment;
    // An imagined run has no folder.
    const stored = { options, checks: [], counts: { faults: {} }, facts: {} } as unknown as RunRecord;
    const reading = vi.spyOn(RunFolder.prototype, 'readRecord').mockResolvedValue(stored);
    onTestFinished(() => reading.mockRestore());
    const verdictIf = async (ending: Partial<RunSummary>) => {
      const { requests, environment } = await imagining({ store, change: () => ending });
      const { record } = await resumeCampaign(first.folder, environment);
      expect(requests.filter(({ keeps }) => keeps === 'always')).toMatchObject([{ title, options }]);
      return record.verdict;
    };
    expect(await verdictIf(spun)).toBe('unknown');
    await verdictIf({ verdict: 'unknown', stoppedBy: 'user' });
    expect(await verdictIf({})).toBe('valid');
  });

  it('names a standard scenario that found no moment for its fault, also after it is resumed', async () => {
    const first = await certified({ idles: 'stall', starves: 'loss' }, { variedRuns: 0 });
    const { environment } = await imagining({ store: first.environment.store });
    const { record } = await resumeCampaign(first.record.id, environment);
    expect(record.evidence?.summary).toContain('(except thread pauses and thread pauses in failovers)');
    expect(record.leftOut).toContain('held threads (its episode found no moment for the fault)');
  });

  it('needs no standard scenario for leaders once it has measured that there are none', async () => {
    const { record } = await certified(
      {
        decide: ({ number }) => (number === 2 ? 'thin-evidence' : 'valid'),
        change: ({ measures }) => measures === true && { calibration: { electionMs: 400, leaderless: true } },
      },
      { variedRuns: 0 },
    );
    expect(record.verdict).toBe('valid');
    expect(record.classics?.impossible).toContain('a leader with a minority');
  });

  it('gathers as many faults of each kind as a long profile needs, however few episodes are asked for', async () => {
    const { record } = await certified({}, { profile: 'standard', variedRuns: 0 });
    expect(record.verdict).toBe('valid');
  });

  it("plays a user's nemesis", async () => {
    const own = defineNemesis({ ...findPlugin('nemesis', 'pause', catalogue.nemeses), name: 'freeze' });
    const nemeses = new Map([...catalogue.nemeses, [own.name, own]]);
    const { record } = await certified({ catalogue: { ...catalogue, nemeses } }, { variedRuns: 0 });
    expect(record).toMatchObject({ verdict: 'valid', plan: { needs: { nemeses: ['freeze'] } } });
    expect(record.runs.flatMap(({ nemesis }) => nemesis.split(','))).toContain('freeze');
  });

  it.each([true, false])('gets the evidence for a promise to tolerate traitors (durable: %s)', async (durable) => {
    const sim = findPlugin('backend', 'sim', catalogue.backends);
    const { leastNodes: _, ...etcd } = findPlugin('system', 'etcd', catalogue.systems);
    const abilities: typeof sim.abilities = async (system) => ({
      ...(await sim.abilities(system)),
      byzantine: { able: true, onlyCopies: true },
    });
    const promising = {
      ...catalogue,
      systems: new Map([['etcd', { ...etcd, defaultNodes: 4, byzantine: () => ({ traitors: 1, durable }) }]]),
      backends: new Map([['sim', { ...sim, abilities }]]),
    };
    const { record } = await certified({ catalogue: promising }, { nodes: 4, variedRuns: 0 });
    expect(record.verdict, record.evidence?.summary).toBe('valid');
    expect(kindsIn(record.runs)).toContain('byzantine');
  });

  it('counts what the traces of its episodes reached', async () => {
    const checks = [{ coverage: [{ kind: 'state', name: 'two leaders', times: 0, rarity: 'common' }] }];
    const change = ({ number }: RunRequest) => number === 2 && { record: { checks } as unknown as RunRecord };
    const { record } = await certified({ change }, { variedRuns: 0 });
    expect(record.verdict).toBe('unknown');
    expect(record.evidence?.summary).toContain('Never reached, and so not tested: two leaders');
  });

  it('can be resumed for its missing evidence after a known failure, and advises no more runs after a new one', async () => {
    const failure = { rule: 'panic', checker: 'crashes' };
    const failing = (isKnown: boolean): Imagined => ({
      starves: 'loss',
      decide: ({ number }) => (number === 1 ? failure : 'valid'),
      change: ({ number }) => number === 1 && { isKnown },
    });
    const first = await certified(failing(true), { variedRuns: 0 });
    const { environment } = await imagining({ store: first.environment.store });
    expect((await resumeCampaign(first.record.id, environment)).record.evidence?.verdict).toBe('valid');
    expect((await certified(failing(false), { variedRuns: 0 })).record.evidence).toBeUndefined();
  });

  it('tries other seeds after a run whose slow service was excused', async () => {
    const decide = ({ title }: RunRequest): Ending => (title === 'each kind of fault (sim)' ? 'excused' : 'valid');
    expect((await certified({ decide }, { variedRuns: 0 })).record.verdict).toBe('valid');
  });

  it('has one column for a workload on its page, and a passed test case for its evidence', async () => {
    const { record } = await certified({}, { variedRuns: 0 });
    expect(JSON.stringify(testedSection(record)).match(/>register[^<]*</g)).toEqual(['>register<']);
    expect(campaignJunit(record)).toMatch(/what the profile requires"[^>]*>\s*<system-out>/);
  });

  it("plays the standard scenarios that another shard's inconclusive run has left", async () => {
    const decide = ({ number }: RunRequest): Ending => (number === 2 ? 'thin-evidence' : 'valid');
    const first = await certified({ decide, shard: { index: 1, of: 2 } }, { variedRuns: 0 });
    const { store } = first.environment;
    const second = await certified({ decide, shard: { index: 2, of: 2 }, store }, { variedRuns: 0 });
    expect((await mergeShards([first.folder, second.folder], store)).record.verdict).toBe('valid');
  });

  it('gathers episodes in the simulator, and keeps the planned runs on servers', async () => {
    const sim = findPlugin('backend', 'sim', catalogue.backends);
    const backends = new Map([
      ['sim', sim],
      ['docker', { ...sim, name: 'docker', traits: traitsByName('docker') }],
    ]);
    const both = { backends: ['sim', 'docker'], variedRuns: 0 };
    const { record } = await certified({ catalogue: { ...catalogue, backends } }, both);
    expect(record.verdict, record.evidence?.summary).toBe('valid');
    const onServers = record.runs.filter(({ backend }) => backend === 'docker');
    expect(onServers.length).toBeGreaterThan(1);
    expect(onServers.filter(({ episodes }) => episodes !== undefined)).toEqual([]);
  });

  it('shares the evidence among shards', async () => {
    const first = await certified({ shard: { index: 1, of: 2 } });
    const { store } = first.environment;
    const second = await certified({ shard: { index: 2, of: 2 }, store });
    expect(Math.max(episodesOf(first.record), episodesOf(second.record))).toBeLessThan(40);
    const { record } = await mergeShards([first.folder, second.folder], store);
    expect(record.verdict).toBe('valid');
    expect(episodesOf(record)).toBeGreaterThanOrEqual(40);
  });
});
