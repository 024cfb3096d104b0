import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { earlierSearch } from '../../../src/campaign/loop/search.js';
import type { CampaignEnvironment, StoredCampaign } from '../../../src/campaign/runs/environment.js';
import { RunPool } from '../../../src/campaign/runs/pool/run-pool.js';
import { certify, resumeCampaign } from '../../../src/campaign/strategies/certify/certify.js';
import { explore } from '../../../src/campaign/strategies/explore/explore.js';
import { hunt } from '../../../src/campaign/strategies/hunt/hunt.js';
import { HUNT_KIND } from '../../../src/campaign/strategies/hunt/hunt-file.js';
import { mergeShards } from '../../../src/campaign/strategies/merge-shards.js';
import { planProof, proveFix, resumeProof } from '../../../src/campaign/strategies/prove-fix/prove-fix.js';
import { printCampaign } from '../../../src/cli/output/print-campaign.js';
import type { Session } from '../../../src/cli/session.js';
import { CAMPAIGN_FILES, type CampaignRecord, UNKNOWN_REASONS } from '../../../src/results/store/campaign-record.js';
import { openCampaign, readCampaign } from '../../../src/results/store/open-campaign.js';
import { RUN_RECORD_FILE } from '../../../src/results/store/results.js';
import { byReason, byVerdict, countRuns } from '../../../src/results/verdict/tally.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { type Ending, huntedRequest, imaginaryPool } from '../../support/campaign-runs.js';
import { sized } from '../../support/nightly.js';
import { SMALL, smallEnvironment } from '../../support/small-campaign.js';

interface Kind {
  /** @param runs how many runs a search performs. Each kind of search has its own default. */
  start(environment: CampaignEnvironment, runs?: number): Promise<StoredCampaign>;
  resume(stopped: StoredCampaign, environment: CampaignEnvironment): Promise<StoredCampaign>;
}

const RAFT = { system: 'raft', systemOptions: {}, nodes: 3, seed: 1 };
const FAILED = runOptions({ system: 'raft', nodes: 3, nemeses: [], seed: 1 });
const FAILURE = { id: 'seen', causes: ['A'], seen: undefined, failed: [FAILED], population: [FAILED] };

function proof(given: { runs?: number }): Kind {
  const plan = { ...planProof(FAILURE, { seed: 1, rate: 0.3, ...given }), runs: given.runs ?? 13 };
  return {
    start: (environment) => proveFix(plan, environment),
    resume: async ({ folder }, environment) =>
      resumeProof(await openCampaign(environment.store, folder), plan, environment),
  };
}

function search(perform: typeof explore, options: Parameters<typeof explore>[0], all?: number): Kind {
  return {
    start: (environment, runs = all) => perform(options, { ...environment, runs }),
    resume({ folder }, environment) {
      const earlier = readCampaign(join(folder, 'campaign.json'));
      return perform(options, { ...environment, earlier, runs: all && all - countRuns(earlier.tally) });
    },
  };
}

const KINDS = {
  certification: {
    start: (environment) => certify({ ...SMALL, variedRuns: 8 }, environment),
    resume: ({ folder }, environment) => resumeCampaign(folder, environment),
  },
  // Enough runs that many are variations of earlier ones.
  hunt: search(hunt, RAFT, 150),
  'systematic exploration': search(explore, { ...RAFT, faults: 2 }),
  'exploration with dives': search(explore, RAFT, 40),
  proof: proof({}),
  measurement: proof({ runs: 12 }),
} satisfies Record<string, Kind>;

const failure = (rule: string): Ending => ({ rule, checker: 'any' });

/** Mostly valid, with some bad luck and, if there are bugs, several failures. */
function endingOf(hasBugs: boolean): (hash: number) => Ending {
  return (hash) =>
    hash % 5 === 0 ? 'thin-evidence' : hasBugs && hash % 3 === 0 ? failure(`Rule${hash % 11}`) : 'valid';
}

/**
 * The parts of a record to compare: everything except folder names, real time, and the order in which runs were
 * counted.
 */
function outcomeOf({ verdict, finished, evidence, failures, hunt: state, exploration, ...record }: CampaignRecord) {
  const titles = (runs: readonly { title: string; verdict: string }[] = []) =>
    runs.map((run) => `${run.title} ${run.verdict}`).sort();
  const tally = record.tally ?? [];
  return {
    verdict,
    finished,
    evidence,
    exploration,
    counts: [byVerdict(tally), byReason(tally)],
    runs: [titles(record.runs), titles(record.varied), titles(record.replaced)],
    failures: failures?.map(({ rule, runs }) => `${rule} in ${runs}`).sort(),
    // When the standard scenarios were completed is real time, and no shard completes them alone.
    hunt: state && {
      ...state,
      reached: state.reached.toSorted(),
      classics: { ...state.classics, completed: undefined },
    },
  };
}

describe.each(Object.entries<Kind>(KINDS))('the %s', (name, kind) => {
  // Give proofs and certifications no bugs. A proof ends at its first violation, and a certification then stops
  // repeating runs, so their set of runs would depend on the order of completion.
  const decide = endingOf(name !== 'proof' && name !== 'certification');
  const environment = (more: Partial<CampaignEnvironment> = {}) =>
    smallEnvironment({ pool: imaginaryPool(3, decide), ...more });

  let outcome: ReturnType<typeof outcomeOf> | undefined;
  async function outcomeOfWhole() {
    outcome ??= outcomeOf((await kind.start(await environment({ pool: imaginaryPool(1, decide) }))).record);
    return outcome;
  }

  it('counts every run that it made, and is invalid exactly if one of them is', async () => {
    const ending = fc.oneof(
      { arbitrary: fc.constant<Ending>('valid'), weight: 12 },
      { arbitrary: fc.constantFrom<Ending>(...UNKNOWN_REASONS), weight: 4 },
      { arbitrary: fc.constantFrom(failure('A'), failure('B')), weight: 1 },
    );
    const property = fc.asyncProperty(
      fc.array(ending, { minLength: 1, maxLength: 20 }),
      fc.integer({ min: 1, max: 4 }),
      fc.boolean(),
      async (endings, jobs, failFast) => {
        const made: Ending[] = [];
        const pool = imaginaryPool(jobs, (_, { keeps }) => {
          // Do not count an exploration's look-ahead run, which it performs again later.
          if (keeps === 'never') return 'valid';
          made.push(endings[made.length % endings.length] as Ending);
          return made.at(-1) as Ending;
        });
        const { record, folder } = await kind.start(await environment({ pool, failFast }), 20);
        const { tally } = readCampaign(join(folder, 'campaign.json'));
        const invalid = made.filter((each) => typeof each !== 'string').length;
        const valid = made.filter((each) => each === 'valid').length;
        expect(byVerdict(tally)).toEqual({ valid, invalid, unknown: made.length - valid - invalid });
        for (const reason of UNKNOWN_REASONS) {
          expect(countRuns(tally, (row) => row.reason === reason)).toBe(made.filter((each) => each === reason).length);
        }
        expect(record.verdict === 'invalid').toBe(invalid > 0);
        if (made.includes('harness') || valid === 0) expect(record.verdict).not.toBe('valid');
      },
    );
    await fc.assert(property, { numRuns: sized(4, 200), seed: 1 });
  });

  it('is the same on one thread, on many, and after an interruption', async () => {
    const pool = imaginaryPool(4, decide);
    const whole = await kind.start(await environment({ pool }));
    expect(outcomeOf(whole.record)).toEqual(await outcomeOfWhole());
    expect(pool.load.most).toBeGreaterThanOrEqual(4);
    for (const file of ['campaign.html', 'junit.xml']) expect(existsSync(join(whole.folder, file))).toBe(true);

    const stop = new AbortController();
    let counted = 0;
    const first = await environment({ signal: stop.signal, onCounted: () => ++counted === 4 && stop.abort() });
    const stopped = await kind.start(first);
    expect(stopped.record.finished).toBe(false);
    expect(stopped.record.verdict).not.toBe('valid');
    const resumed = await kind.resume(stopped, await environment({ store: first.store }));
    expect(outcomeOf(resumed.record)).toEqual(outcomeOf(whole.record));
  });

  it('ends when its budget is used up, and can go on from there', async () => {
    let counted = 0;
    const first = await environment({ budgetMs: 5, nowMs: () => counted, onCounted: () => counted++ });
    const short = await kind.start(first);
    const resumed = await kind.resume(short, await environment({ store: first.store }));
    expect(countRuns(short.record.tally)).toBeLessThan(countRuns(resumed.record.tally));
    expect(outcomeOf(resumed.record)).toEqual(await outcomeOfWhole());
  });

  it('starts no run after its first violation if it is to fail fast', async () => {
    let runs = 0;
    const pool = imaginaryPool(1, (_, { keeps }) => (keeps !== 'never' && ++runs === 2 ? failure('A') : 'valid'));
    const { record, folder } = await kind.start(await environment({ pool, failFast: true }));
    expect([record.verdict, runs]).toEqual(['invalid', 2]);
    expect(readFileSync(join(folder, 'junit.xml'), 'utf8')).toContain('<failure');
  });

  // Dives cannot be sharded by a number of runs, because the length of a dive is known only after its runs.
  if (name === 'exploration with dives') return;

  it('merged from 2 shards is the whole, and unknown at best without one of them', () => expectWhole(2));

  it('merged from 3 shards is too', () => expectWhole(3));

  async function expectWhole(of: number): Promise<void> {
    const shards: StoredCampaign[] = [];
    for (let index = of; index > 0; index--) shards.push(await kind.start(await environment({ shard: { index, of } })));
    const folders = shards.map(({ folder }) => folder);
    const merged = await mergeShards(folders, (await environment()).store);
    expect(outcomeOf(merged.record)).toEqual(await outcomeOfWhole());
    const part = await mergeShards(folders.slice(1), (await environment()).store);
    expect(part).toMatchObject({ missing: [of], record: { finished: false } });
    expect(part.record.verdict).not.toBe('valid');
  }
});

it('a shard of a hunt that was resumed takes the place of the earlier one in a merge', async () => {
  const part = await smallEnvironment({ pool: imaginaryPool(2, endingOf(true)) });
  const stopped = await hunt(RAFT, { ...part, runs: 5, shard: { index: 1, of: 2 } });
  await hunt(RAFT, { ...part, runs: 15, earlier: stopped.record });
  await hunt(RAFT, { ...part, runs: 20, shard: { index: 2, of: 2 } });
  const { record } = await mergeShards([part.store.path], (await smallEnvironment()).store);
  expect(outcomeOf(record)).toEqual(outcomeOf((await hunt(RAFT, { ...part, runs: 20 })).record));
  await hunt({ ...RAFT, seed: 2 }, { ...part, runs: 2, shard: { index: 2, of: 2 } });
  await expect(mergeShards([part.store.path], part.store)).rejects.toThrow('shards of different campaigns');
});

it.each([
  ['a shard was missing', [150, 0, 150]],
  ['its shards ended at different runs', [20, 140, 70]],
])('a merged hunt that is resumed makes the runs of the whole, if %s', async (_, ends) => {
  const part = await smallEnvironment({ pool: imaginaryPool(4, endingOf(true)) });
  for (const [index, runs] of ends.entries()) {
    if (runs > 0) await hunt(RAFT, { ...part, runs, shard: { index: index + 1, of: 3 } });
  }
  const merged = await mergeShards([part.store.path], part.store);
  const { record } = await KINDS.hunt.resume(merged, part);
  const { record: whole } = await KINDS.hunt.start(part);
  expect({ ...outcomeOf(record), hunt: undefined }).toEqual({ ...outcomeOf(whole), hunt: undefined });
  expect(record.command).toBe(whole.command);
});

/** A pool for a search of one run, which finds a violation and is stored. */
const failingPool = () =>
  imaginaryPool(
    1,
    () => failure('A'),
    () => ({ runId: 'failed' }),
  );

it('a hunt that is resumed in another results folder takes its failed runs with it', async () => {
  const first = await smallEnvironment({ pool: failingPool() });
  const { folder } = await hunt(RAFT, { ...first, runs: 1 });
  first.store.create('failed').write(RUN_RECORD_FILE, '{}');
  const other = await smallEnvironment();
  earlierSearch(folder, HUNT_KIND, RAFT, other);
  expect(existsSync(join(other.store.path, 'failed', RUN_RECORD_FILE))).toBe(true);
});

it('the latest hunt is found by its only record, among newer campaigns of other kinds', async () => {
  const environment = await smallEnvironment({ pool: failingPool() });
  const { store } = environment;
  const { folder, record } = await hunt(RAFT, { ...environment, runs: 1 });
  expect(existsSync(join(folder, HUNT_KIND.file))).toBe(false);
  const newer = store.create('99991231T000000-other');
  newer.write('campaign.json', JSON.stringify({ ...record, id: newer.id, profile: 'explore' }));
  expect(earlierSearch('latest', HUNT_KIND, RAFT, environment).id).toBe(record.id);
  expect(() => earlierSearch(newer.path, HUNT_KIND, RAFT, environment)).toThrow('there is no hunt');
  newer.write('campaign.json', '{');
  expect(() => earlierSearch('latest', HUNT_KIND, RAFT, environment)).toThrow('is not the record of a campaign');
});

it('a stored hunt that left out a source which is gone can be resumed, but a new one cannot name it', async () => {
  const environment = { ...(await smallEnvironment({ pool: failingPool() })), runs: 1 };
  const { folder, record } = await hunt({ ...RAFT, without: ['kill'] }, environment);
  const without = ['kill', 'faults-in-states'];
  environment.store
    .open(folder, HUNT_KIND)
    .write('campaign.json', JSON.stringify({ ...record, format: 1, search: { ...record.search, without } }));
  const earlier = earlierSearch(folder, HUNT_KIND, RAFT, environment);
  const resumed = await hunt({ ...RAFT, without: earlier.search?.without }, { ...environment, earlier });
  expect(resumed.record.search?.without).toEqual(['kill']);
  await expect(hunt({ ...RAFT, without }, environment)).rejects.toThrow('faults-in-states');
});

it('a run that a search gives up after more than a minute is a failure of the harness', async () => {
  const { catalogue, store } = await smallEnvironment();
  const pool = new RunPool(1, catalogue);
  onTestFinished(() => pool.close());
  const signal = AbortSignal.abort();
  const cutOff = () =>
    pool.perform(huntedRequest(FAILED), { catalogue, store, signal, overdue: signal, onProgress() {} });
  expect(await cutOff()).toMatchObject({ stoppedBy: 'budget', doubt: { reason: 'cut-off' } });
  const clock = vi.spyOn(performance, 'now').mockReturnValueOnce(performance.now() - 61_000);
  onTestFinished(() => clock.mockRestore());
  expect(await cutOff()).toMatchObject({ stoppedBy: 'harness', doubt: { summary: 'the run did not end within 60 s' } });
});

it('the title of a run of a proof keeps the options of each nemesis together', async () => {
  const nemeses = [
    { name: 'kill', options: { duration: '1s', interval: '2s' } },
    { name: 'pause', options: {} },
  ];
  const plan = planProof({ ...FAILURE, failed: [{ ...FAILED, nemeses }] }, { seed: 1, runs: 1 });
  const { record } = await proveFix(plan, await smallEnvironment({ pool: imaginaryPool(1, () => 'valid') }));
  expect(record.runs[0]?.title).toBe('again: register × kill:duration=1s,interval=2s + pause (sim, seed 1)');
});

it('the commands that a hunt prints find their folders anywhere, and keep a shard where it is merged from', async () => {
  const environment = await smallEnvironment({ pool: failingPool() });
  const { record } = await hunt(RAFT, { ...environment, runs: 1, shard: { index: 1, of: 2 } });
  const lines: string[] = [];
  const session = { print: (line = '') => void lines.push(line) } as Session;
  printCampaign({ record, folder: resolve('part 1', 'hunt') }, session, { verbose: true });
  expect(lines[0]).toContain('1 violation in 1 of 1 run');
  expect(lines).toContain("  Shrink: npx --no assay shrink 'part 1/failed'");
  expect(lines).toContain("Continue: npx --no assay hunt raft --resume 'part 1/hunt' --results 'part 1'");
});

it('a hunt in another folder of results is continued there', async () => {
  const { record } = await hunt(RAFT, { ...(await smallEnvironment({ pool: failingPool() })), runs: 1 });
  const lines: string[] = [];
  printCampaign(
    { record, folder: resolve('other', 'hunt') },
    {
      print: (line = '') => void lines.push(line),
    } as Session,
    { verbose: true },
  );
  expect(lines).toContain('Continue: npx --no assay hunt raft --resume other/hunt --results other');
});

it('a stored valid run is in campaign.json at once, while the pages wait for a violation or the end', async () => {
  // The pages are also written every few seconds.
  const clock = vi.spyOn(Date, 'now').mockReturnValue(Date.now());
  onTestFinished(() => clock.mockRestore());
  let runs = 0;
  const environment = await smallEnvironment({ pool: imaginaryPool(1, () => (++runs === 3 ? failure('A') : 'valid')) });
  const listed: number[] = [];
  const pages: string[] = [];
  const read = (id: string, file: string) => readFileSync(join(environment.store.path, id, file), 'utf8');
  const readPages = (id: string) =>
    [CAMPAIGN_FILES.html, CAMPAIGN_FILES.junit, CAMPAIGN_FILES.summary].map((file) => read(id, file)).join();
  const { record } = await certify(SMALL, {
    ...environment,
    onCounted({ id }) {
      listed.push(JSON.parse(read(id, CAMPAIGN_FILES.json)).runs.length);
      pages.push(readPages(id));
    },
  });
  expect(listed).toEqual([1, 2, 3, 4]);
  expect([...pages, readPages(record.id)].map((page, _, all) => all.indexOf(page))).toEqual([0, 0, 2, 2, 4]);
});

it('a certification makes its varied runs first', async () => {
  const titles: string[] = [];
  const pool = imaginaryPool(1, () => 'valid');
  await KINDS.certification.start(await smallEnvironment({ pool, onCounted: (_, { title }) => titles.push(title) }));
  expect(titles.map((title) => title.startsWith('varied run'))).toEqual([
    ...Array(8).fill(true),
    ...Array(4).fill(false),
  ]);
});

it.each([
  ['thin-evidence', 1],
  ['probe-failed', 0],
  ['node-not-back', 0],
  ['undecided', 0],
  ['harness', 0],
] as const)(
  'in the simulator, a certification repeats a run that is unknown for the reason %s %i times',
  async (reason, times) => {
    let runs = 0;
    const { record } = await certify(
      SMALL,
      await smallEnvironment({ pool: imaginaryPool(1, () => (++runs === 2 ? reason : 'valid')) }),
    );
    expect([runs, record.verdict]).toEqual([4 + times, times > 0 ? 'valid' : 'unknown']);
  },
);
