import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { openBugFolder } from '../../../../src/campaign/bugs/open-folder.js';
import type { SearchEnvironment, SearchOptions } from '../../../../src/campaign/loop/search.js';
import { episodeIn } from '../../../../src/campaign/planner/memory/remembered.js';
import type { CampaignEnvironment, StoredCampaign } from '../../../../src/campaign/runs/environment.js';
import type { RunRequest } from '../../../../src/campaign/runs/run-request.js';
import type { RunSummary } from '../../../../src/campaign/runs/run-summary.js';
import { hunt } from '../../../../src/campaign/strategies/hunt/hunt.js';
import { mergeShards } from '../../../../src/campaign/strategies/merge-shards.js';
import { repeatedNight } from '../../../../src/cli/flags/memory-flag.js';
import { FAULT_KINDS } from '../../../../src/core/ports/fault-kinds.js';
import { renderSummary } from '../../../../src/results/report/summary-markdown.js';
import type { CampaignRecord } from '../../../../src/results/store/campaign-record.js';
import { type HuntMemory, MEMORY_FILE, readMemory, writeMemory } from '../../../../src/results/store/hunt-memory.js';
import { countEpisodes, episodeNumbers, type RunOptions } from '../../../../src/results/store/run-record.js';
import { scenarioOutcomesOf } from '../../../../src/results/verdict/scenario-outcomes.js';
import { describeHuntCoverage } from '../../../../src/results/words/describe-hunt-coverage.js';
import { loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import { imaginaryPool, withImaginaryServers } from '../../../support/campaign-runs.js';
import { smallEnvironment } from '../../../support/small-campaign.js';
import { RUN } from './sample-bugs.js';

const REFERENCES = await loadCatalogue('.');
const SERVERS = withImaginaryServers(REFERENCES);
const ETCD = { system: 'etcd', systemOptions: {}, backend: 'sim', workload: { name: 'register', options: {} } };
const RAFT = { system: 'raft', systemOptions: {}, nodes: 3 };

const CONFIRMED = Object.fromEntries(FAULT_KINDS.map((kind) => [kind, { injected: 1, confirmed: 1, ok: 50 }]));

interface Night extends StoredCampaign {
  readonly runs: RunOptions[];
}

/** A folder of bugs, and hunts of fake runs. All faults take effect, and only episode 3 of run 2 reaches rare code. */
class Project {
  readonly path: string;
  private seed = 0;

  constructor(
    private readonly environment: CampaignEnvironment,
    private readonly options: typeof ETCD | typeof RAFT,
  ) {
    this.path = join(environment.store.path, 'bugs');
  }

  static async of(options: typeof ETCD | typeof RAFT, memory?: HuntMemory): Promise<Project> {
    const project = new Project(
      await smallEnvironment({ catalogue: options === ETCD ? SERVERS : REFERENCES }),
      options,
    );
    mkdirSync(project.path, { recursive: true });
    if (memory) writeMemory(project.path, memory);
    return project;
  }

  get memory(): HuntMemory {
    return readMemory(this.path).memory as HuntMemory;
  }

  async night(
    given: Partial<SearchEnvironment> & {
      seed?: number;
      observed?: Partial<RunSummary>;
      flags?: Partial<SearchOptions>;
    },
  ): Promise<Night> {
    const { seed = ++this.seed, observed, flags, ...limits } = given;
    const runs: RunOptions[] = [];
    const perform = (_: number, { number = 0, options, measures, tellsYields }: RunRequest): Partial<RunSummary> => {
      if (number > 0) runs[number - 1] ??= options;
      const episodes = (countEpisodes(options) > 0 ? episodeNumbers(options) : [1]).map((episode) => ({
        ...{ work: 100, wallMs: 1000, failures: [], endUs: episode * 1000 },
        reached: number === 2 && episode === 3 ? [7, 8] : [],
      }));
      return {
        counts: {
          ok: 100,
          fail: 0,
          info: 0,
          shed: 0,
          okDuringFaults: 50,
          leaderChanges: 1,
          traceEvents: 0,
          faults: CONFIRMED,
        },
        spentMs: { load: 1000 * episodes.length },
        ...(measures && { calibration: { answerMs: 7, electionMs: 400 } }),
        ...(tellsYields && { yields: { start: { work: 10, reached: [] }, episodes } }),
        ...observed,
      };
    };
    const bugs = await openBugFolder(this.path, { name: this.options.system });
    const pool = imaginaryPool(limits.jobs ?? 1, () => 'valid', perform);
    return {
      ...(await hunt({ ...this.options, ...flags, seed }, { ...this.environment, bugs, pool, ...limits })),
      runs,
    };
  }

  async shardedNight(runs: number): Promise<{ shards: Night[]; merged: StoredCampaign }> {
    const seed = ++this.seed;
    const shards: Night[] = [];
    for (const index of [1, 2]) shards.push(await this.night({ seed, runs, shard: { index, of: 2 } }));
    return { shards, merged: await this.merge(shards) };
  }

  merge(shards: readonly Night[]): Promise<StoredCampaign> {
    return mergeShards(
      shards.map(({ folder }) => folder),
      this.environment.store,
    );
  }
}

const standardIn = (record: CampaignRecord, wanted = 'ran'): string[] =>
  scenarioOutcomesOf(record).flatMap(({ name, outcome }) => (outcome === wanted ? name : []));

function furtherIn({ sources }: CampaignRecord): string[] {
  const all = Object.values(sources?.bySource ?? {}).flatMap(({ scenarios }) => scenarios);
  return all.filter((name) => sources?.tried[name]);
}

const episodesIn = (nights: readonly Night[]): number =>
  nights.flatMap(({ runs }) => runs).reduce((sum, run) => sum + Math.max(1, countEpisodes(run)), 0);

const NIGHT = { runs: 4 } as const;

describe('nights of a server', () => {
  const nights: Night[] = [];
  const memories: HuntMemory[] = [];

  beforeEach(async () => {
    if (nights.length > 0) return;
    const project = await Project.of(ETCD);
    for (let night = 0; night < 8; night++) {
      nights.push(await project.night(NIGHT));
      memories.push(project.memory);
    }
  }, 300_000);

  const first = () => nights[0] as Night;
  const afterFirst = (change: Partial<HuntMemory> = {}) =>
    Project.of(ETCD, { ...(memories[0] as HuntMemory), ...change });

  it('try as many different scenarios for each episode as one long hunt, and far more than nights that forget', async () => {
    const some = nights.slice(0, 5);
    const alone = await (await Project.of(ETCD)).night({ runs: 16, bugs: undefined });
    const forgetful: Night[] = [];
    for (const seed of [1, 2, 3, 4, 5]) forgetful.push(await (await Project.of(ETCD)).night({ ...NIGHT, seed }));
    const yieldOf = (all: readonly Night[]) =>
      new Set(all.flatMap(({ record }) => furtherIn(record))).size / episodesIn(all);
    expect(yieldOf(some) / yieldOf([alone])).toBeGreaterThan(0.8);
    expect(yieldOf(some) / yieldOf(forgetful)).toBeGreaterThan(1.5);
  }, 300_000);

  it('play the standard scenarios on the first night, and let them come round later, the least tried first', () => {
    const [all = [], second = [], ...later] = nights.map(({ record }) => standardIn(record));
    expect(all.length).toBeGreaterThan(10);
    expect(second).toEqual(['a cut-off leader']);
    const again = later.flat().filter((name) => name !== 'a cut-off leader');
    expect(again.length).toBeGreaterThanOrEqual(4);
    expect(again.length).toBeLessThan(2 * all.length);
    const text = describeHuntCoverage((nights[1] as Night).record).join('\n');
    expect(text).toContain('(ran on an earlier night)');
    expect(text).not.toContain('never ran');
  });

  it('begin with the standard scenarios that a short night has left out', async () => {
    const project = await Project.of(ETCD);
    const waiting = standardIn((await project.night({ runs: 1 })).record, 'waiting');
    expect(waiting.length).toBeGreaterThan(5);
    expect(standardIn((await project.night({ runs: 3 })).record)).toEqual(expect.arrayContaining(waiting));
  });

  it('have one line for all nights, whose count grows', () => {
    const tried = nights.map(({ record }) => record.bugs?.nights.at(-1)?.progress?.scenarios?.tried ?? 0);
    // A short night may have only storms and scenarios that come round.
    expect(tried.slice(2).filter((now, night) => now <= Number(tried[night]))).toEqual([]);
    expect(tried).toEqual(tried.toSorted((left, right) => left - right));
    const played = new Set(nights.flatMap(({ record }) => [...standardIn(record), ...furtherIn(record)]));
    expect(tried.at(-1)).toBe(played.size);
    expect(renderSummary((nights[7] as Night).record)).toMatch(
      new RegExp(
        `All 8 nights: ${played.size} of \\d+ scenarios tried\\. The other scenarios need about \\d+ minutes of runs\\.`,
      ),
    );
  });

  it('keep the episode that reached something rare, and vary it on later nights', () => {
    const rare = episodeIn(first().runs[1] as RunOptions, 3);
    expect(memories.at(-1)?.episodes).toEqual([{ ...rare, reached: ['7', '8'] }]);
    expect(nights.slice(1).some(({ record }) => record.sources?.tried[rare.id])).toBe(true);
  });

  it('are repeated by their commands, on any number of threads, and the memory then stays as it is', async () => {
    const project = await Project.of(ETCD, memories[1]);
    const { record, folder, runs } = await project.night({ ...NIGHT, seed: 3 });
    const { memory } = project;
    expect(first().record.command).toContain(' --memory-of none ');
    expect(record.command).toContain(` --memory-of ${folder} `);
    const repeated = repeatedNight(folder, 'results');
    expect((await project.night({ ...NIGHT, seed: record.seed, jobs: 3, repeated })).runs).toEqual(runs);
    expect(project.memory).toEqual(memory);
    expect((await project.night({ ...NIGHT, seed: record.seed })).runs).not.toEqual(runs);
    expect(() => repeatedNight('gone', 'results')).toThrow('--memory-of: there is no hunt "gone"');
  });

  it('deal the untried scenarios to shards, and a merge adds what both learnt, but only once', async () => {
    const project = await Project.of(ETCD);
    const { shards, merged } = await project.shardedNight(8);
    const [one = [], other = []] = shards.map(({ record }) => furtherIn(record));
    // This source has an order, so shards that did not divide it would begin alike.
    const compound = merged.record.sources?.bySource['compound-faults']?.scenarios ?? [];
    const firstFour = shards.flatMap(({ record }) =>
      Object.keys(record.sources?.tried ?? {})
        .filter((name) => compound.includes(name))
        .slice(0, 4),
    );
    // A shard takes another's scenario if its run can have none of its own.
    expect(new Set(firstFour).size).toBeGreaterThan(6);
    const { memory } = project;
    expect(Object.keys(memory.played)).toEqual(expect.arrayContaining([...one, ...other]));
    expect(merged.record.command).toContain(' --memory-of none ');
    await project.merge(shards);
    expect(project.memory).toEqual(memory);
    const next = (await project.shardedNight(2)).merged;
    expect(next.record.command).toContain(` --memory-of ${next.folder} `);
  }, 120_000);

  it('count a resumed night once', async () => {
    const project = await afterFirst();
    const { record } = await project.night({ runs: 2, seed: 9 });
    const resumed = await project.night({ runs: 1, seed: 9, earlier: record });
    expect(project.memory).toMatchObject({
      nights: 2,
      cpuMs: Number(memories[0]?.cpuMs) + Number(resumed.record.hunt?.night?.cpuMs),
    });
    expect(resumed.record.command.match(/--memory-of/g)).toHaveLength(1);
  });

  it('leave a lead open that they had no time for, and play its episode first on the next night', async () => {
    const project = await Project.of(ETCD);
    const warned = [{ run: RUN as never, nodes: ['n1', 'n2', 'n3'], kind: 'error', sign: 'lost a page', atUs: 1500 }];
    const { runs } = await project.night({ runs: 1, observed: { warned } });
    const { id } = episodeIn(runs[0] as RunOptions, 2);
    expect(project.memory.episodes).toMatchObject([{ id, lead: 'error: lost a page' }]);
    const { record } = await project.night({ runs: 4 });
    expect(record.sources?.bySource['open-leads']?.episodes).toBe(1);
    expect(project.memory.episodes.filter(({ lead }) => lead)).toEqual([]);
  });

  it('go on from a memory in format version 1, which nights of another build have written', async () => {
    const project = await Project.of(ETCD);
    copyFileSync(new URL('memory-format-1.json', import.meta.url), join(project.path, MEMORY_FILE));
    const { nights: before } = project.memory;
    const { record } = await project.night({ runs: 1 });
    expect([record.hunt?.night?.warning, project.memory.nights]).toEqual([undefined, before + 1]);
    expect(record.hunt?.classics?.earlier).toContain('a cut-off leader');
  });

  it('give a new build the crashes of all nodes at once', async () => {
    const { record } = await (await afterFirst({ build: 1 })).night({ runs: 1 });
    expect(standardIn(record)).toEqual(expect.arrayContaining(['a power failure of all nodes', 'a kill of all nodes']));
    // One run is too few to know how many scenarios there are.
    expect(renderSummary(record)).not.toContain('scenarios tried');
  });

  it.each([
    [1, 0],
    [4, 1],
  ])('follow a warning again after %i new builds, and an error %i times', async (build, errors) => {
    const run = { ...(first().runs[1] as RunOptions), nemeses: [], schedule: { faults: [] } };
    const step = { run, nodes: ['n1', 'n2', 'n3'], node: 'n2', atUs: 500 };
    const tried: HuntMemory['tried'] = { ...memories[0]?.tried, AdvanceCommitIndex: [1, 0], 'error: lost': [1, 0] };
    // The first run after the measuring one may have a single node, which no continuation suits.
    const triesAfter = async (warning: { kind: string; sign?: string }) =>
      (await (await afterFirst({ build, tried })).night({ runs: 4, observed: { warned: [{ ...step, ...warning }] } }))
        .record.sources?.tried[warning.kind] ?? 0;
    expect(await triesAfter({ kind: 'AdvanceCommitIndex' })).toBeGreaterThan(0);
    expect(await triesAfter({ kind: 'error', sign: 'lost' })).toBe(errors);
  });

  it('play no episode of a night with --posix-disk without that flag, and begin with the standard scenarios again', async () => {
    const project = await Project.of(ETCD);
    await project.night({ runs: 2, flags: { posixDisk: true } });
    expect(project.memory.episodes).toHaveLength(1);
    const { record } = await project.night({ runs: 3 });
    expect(record.hunt?.night?.memory?.episodes).toEqual([]);
    expect(standardIn(record)).toEqual(standardIn(first().record));
  });

  it('ignore a remembered episode whose nemesis or options this version lacks', async () => {
    const episodes = [
      { name: 'gone', options: {} },
      { name: 'kill', options: { target: 'nobody' } },
    ].map((nemesis) => ({
      ...{ id: nemesis.name, nodes: 3, workload: 'gone', reached: ['7'], lead: nemesis.name },
      nemeses: [{ ...nemesis, options: { ...nemesis.options, duration: '1s' } }],
    }));
    const { record, runs } = await (await afterFirst({ episodes })).night({ runs: 3 });
    expect(record.verdict).toBe('valid');
    expect(JSON.stringify(runs)).not.toMatch(/gone|nobody/);
  });
});

describe('nights of a reference', () => {
  it('go on with the standard scenarios that are left, and later give them every seventh run', async () => {
    const project = await Project.of(RAFT);
    const standard: string[][] = [];
    // The third night begins with the cases that are left.
    for (const runs of [6, 8, 19]) standard.push(standardIn((await project.night({ runs })).record));
    const [one = [], two = [], three = []] = standard;
    expect(one).toHaveLength(6);
    expect(two.slice(0, 5).filter((name) => one.includes(name))).toEqual([]);
    expect(three).toHaveLength(2);
    expect(Object.keys(project.memory.tried).some((name) => name.startsWith('episode '))).toBe(true);
  });

  it.each([
    ['cut off', (text: string) => text.slice(0, 200), /memory\.json is not JSON/],
    ['empty', () => '', /memory\.json is not JSON/],
    ['in a merge conflict', (text: string) => `<<<<<<< HEAD\n${text}=======\n${text}>>>>>>> main\n`, /conflict/],
    ['of a newer version', (text: string) => text.replace('"format": 2', '"format": 3'), /newer version/],
    ['missing', () => undefined, /memory\.json is missing/],
  ])('warn of a memory that is %s, and make the runs of a first night', async (_, change, cause) => {
    const project = await Project.of(RAFT);
    const { runs } = await project.night({ runs: 2, seed: 1 });
    const file = join(project.path, MEMORY_FILE);
    const text = change(readFileSync(file, 'utf8'));
    if (text === undefined) rmSync(file);
    else writeFileSync(file, text);
    const again = await project.night({ runs: 2, seed: 1 });
    expect([again.record.verdict, again.runs, project.memory.nights]).toEqual(['valid', runs, 1]);
    expect(describeHuntCoverage(again.record).find((line) => line.startsWith('Warning: '))).toMatch(cause);
  });

  it('read a memory that an editor or git has saved with a BOM and CRLF', async () => {
    const project = await Project.of(RAFT);
    await project.night({ runs: 2 });
    const [file, { memory }] = [join(project.path, MEMORY_FILE), project];
    writeFileSync(file, `\uFEFF${readFileSync(file, 'utf8').replaceAll('\n', '\r\n')}`);
    expect(project.memory).toEqual(memory);
  });

  it('keep their verdict, and the old memory whole, if the new one cannot be written', async () => {
    const project = await Project.of(RAFT);
    await project.night({ runs: 2 });
    const { memory } = project;
    mkdirSync(join(project.path, `${MEMORY_FILE}.tmp`));
    const { record, error } = await project.night({ runs: 2 });
    expect([record.verdict, error, project.memory]).toEqual(['valid', undefined, memory]);
    expect(renderSummary(record)).toContain('was not updated');
  });

  it('add nothing if no run had a verdict', async () => {
    const project = await Project.of(RAFT);
    await project.night({
      runs: 2,
      observed: { verdict: 'unknown', doubt: { reason: 'harness', summary: 'No program.' } },
    });
    expect(existsSync(join(project.path, MEMORY_FILE))).toBe(false);
  });
});
