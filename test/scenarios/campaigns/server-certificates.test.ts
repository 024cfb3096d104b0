import { beforeEach, describe, expect, it, vi } from 'vitest';
import type { CampaignEnvironment } from '../../../src/campaign/environment.js';
import { mergeShards } from '../../../src/campaign/merge-shards.js';
import type { RunRequest } from '../../../src/campaign/run-request.js';
import type { RunSummary } from '../../../src/campaign/run-summary.js';
import { certify, resumeCampaign } from '../../../src/campaign/strategies/certify/certify.js';
import type { CertifyOptions } from '../../../src/campaign/strategies/certify/options.js';
import { EPISODE_NEEDS } from '../../../src/campaign/strategies/certify/profiles.js';
import { type CampaignRecord, LOAD_OPTIONS } from '../../../src/results/store/campaign-record.js';
import { episodesIn } from '../../../src/results/store/run-record.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { planRun } from '../../../src/run/plan/plan-run.js';
import { type Ending, imaginaryPool, withImaginaryServers } from '../../support/campaign-runs.js';
import { temporaryFolder } from '../../support/program.js';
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
  /** A kind of fault under which no operation is ever acknowledged. */
  readonly starves?: string;
}

/** An environment whose runs are imagined. Each has the kinds of fault that its nemeses ask for. */
async function imagining({ width = 1, decide = () => 'valid', starves, ...more }: Imagined = {}) {
  const requests: RunRequest[] = [];
  const imaginary = imaginaryPool(width, (_, request) => decide(request));
  const perform: typeof imaginary.perform = async (request, given): Promise<RunSummary> => {
    requests.push(request);
    const kinds = (await planRun(request.options, catalogue)).nemeses.flatMap((each) => each.kinds);
    const faults = kinds.map((kind) => [kind, { injected: 1, confirmed: 1, ok: kind === starves ? 0 : 50 }]);
    const run = await imaginary.perform(request, given);
    const pace = (request.measures || request.observes === 'calibration') && { calibration: { electionMs: 400 } };
    return { ...run, ...pace, counts: { ...run.counts, faults: Object.fromEntries(faults) } };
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

// An empty cache.
beforeEach(() => {
  vi.stubEnv('TMPDIR', temporaryFolder());
  return () => void vi.unstubAllEnvs();
});

describe('a certification of a server in the simulator', () => {
  it('ends once it has the episodes that it needs, and makes the same runs on any number of threads', async () => {
    const { record, requests } = await certified();
    expect(record).toMatchObject({ verdict: 'valid', finished: true });
    expect(episodesOf(record)).toBeGreaterThanOrEqual(40);
    expect(episodesOf(record)).toBeLessThan(60);
    expect(record.evidence?.summary).toContain(`The valid runs played ${episodesOf(record)} episodes`);
    expect(requests.filter(({ options }) => episodesIn(options) > 0).every(({ options }) => options.audits)).toBe(true);
    const wide = await certified({ width: 4 });
    expect(wide.requests.map(({ options }) => options)).toEqual(requests.map(({ options }) => options));
  });

  it('meets each classic, kind of fault and workload before it repeats any', async () => {
    const { record, requests } = await certified({}, { onlyWorkload: undefined, variedRuns: undefined });
    expect(record.plan?.needs?.episodes).toBe(EPISODE_NEEDS.quick.episodes);
    const titles = requests.map(({ title }) => title);
    const breadth = titles.slice(0, titles.indexOf('episodes 3 (sim)'));
    const runs = record.runs.filter(({ title }) => breadth.includes(title));
    expect([...kindsIn(runs)]).toEqual(expect.arrayContaining(record.plan?.faults[0]?.kinds ?? ['some']));
    expect(record.plan?.needs?.workloads.length).toBeGreaterThan(3);
    expect(new Set(runs.map(({ workload }) => workload.replace(/:.*/, '')))).toEqual(
      new Set(record.plan?.needs?.workloads),
    );
    expect(record.classics?.completed?.run).toBe(2);
  });

  it('counts no inconclusive run as evidence, and plays its classics again', async () => {
    const { record } = await certified({ decide: ({ number }) => (number === 2 ? 'thin-evidence' : 'valid') });
    expect(record.verdict).toBe('valid');
    expect(episodesOf(record)).toBeGreaterThanOrEqual(40);
    const again = record.runs
      .filter(({ title }) => title.startsWith('each kind'))
      .flatMap(({ nemesis }) => nemesis.split(','));
    expect(again).toContain('stall');
  });

  it('is unknown if a node did not come back, however much the other runs showed', async () => {
    const { record } = await certified({ decide: ({ number }) => (number === 3 ? 'node-not-back' : 'valid') });
    expect(record.verdict).toBe('unknown');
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
    const { record, requests } = await certified({ decide: () => ending });
    expect(record).toMatchObject({ verdict, finished: true });
    expect(requests.length).toBeLessThan(12);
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
    const { requests, environment } = await imagining({ store: first.environment.store });
    const { record } = await resumeCampaign(first.record.id, environment);
    expect(record.verdict).toBe('valid');
    expect(requests.map(({ title }) => title)).not.toContain('episodes 1 (sim)');
    await expect(resumeCampaign(record.id, environment)).rejects.toThrow('is complete');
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
