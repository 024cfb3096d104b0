import { describe, expect, it } from 'vitest';
import type { SearchEnvironment } from '../../../../../src/campaign/loop/search.js';
import { withoutTraceCheckers } from '../../../../../src/campaign/runs/perform-request.js';
import type { Pool } from '../../../../../src/campaign/runs/pool/run-pool.js';
import { hunt } from '../../../../../src/campaign/strategies/hunt/hunt.js';
import { mergeShards } from '../../../../../src/campaign/strategies/merge-shards.js';
import { describeEstimate } from '../../../../../src/cli/output/describe-estimate.js';
import { episodeNumbers, episodeOf } from '../../../../../src/results/store/run-record.js';
import { describeUnplayedScenarios } from '../../../../../src/results/words/describe-unplayed-scenarios.js';
import { loadCatalogue } from '../../../../../src/run/catalogue/catalogue.js';
import { episodeReserveMs } from '../../../../../src/run/context/episode-stop-rule.js';
import { STANDARD_SCENARIOS } from '../../../../../src/scenarios/standard.js';
import { imaginaryPool, withImaginaryServers } from '../../../../support/campaign-runs.js';
import { smallEnvironment } from '../../../../support/small-campaign.js';
import { readAsFormat1 } from '../../../results/report/sample-campaign.js';
import { campaignWith } from '../../../results/verdict/sample-runs.js';

const catalogue = await loadCatalogue('.');
const ETCD = { system: 'etcd', backend: 'sim', nodes: 3, workload: { name: 'register', options: {} } };
const KINDS = STANDARD_SCENARIOS.flatMap(({ confirmedBy }) => confirmedBy);

/** The seconds that the parts of a hunt take. A system without episodes has only `run`. */
type Pace = Partial<Record<'build' | 'start' | 'end' | 'first' | 'usual' | 'sweep' | 'run', number>>;

const SERVER: Pace = { start: 3, end: 3, first: 1, usual: 4, sweep: 30 };
const STEADY_SERVER: Pace = { start: 3, end: 3, first: 4, usual: 4, sweep: 4 };
const REFERENCE: Pace = { run: 6 };

/** Hunts on a clock of its own. The runs are imaginary, but leave episodes out and are cut off as real ones are. */
async function hunted(pace: Pace, limits: Partial<SearchEnvironment>, idleKind?: string) {
  const { build = 0, start = 0, end = 0, first = 0, usual = 0, sweep = 0, run = 0 } = pace;
  let nowMs = 1000 * build;
  const faults = Object.fromEntries(KINDS.map((kind) => [kind, { injected: 1, confirmed: Number(kind !== idleKind) }]));
  const imagined = imaginaryPool(1, () => 'valid');
  const perform: Pool['perform'] = async (request, environment) => {
    const { leftMs = () => Number.POSITIVE_INFINITY, onProgress } = environment;
    const { nemeses } = request.options;
    const episodes = episodeNumbers(request.options);
    const beganMs = nowMs;
    let begun = 0;
    const spend = (phase: 'starting' | 'load' | 'heal', seconds: number): void => {
      const steps = episodes.length > 0 && { steps: { begun, of: episodes.length } };
      for (let tenth = 0; tenth < 10 && leftMs() > 0; tenth++, nowMs += 100 * seconds)
        onProgress?.({
          phase,
          ...steps,
          elapsedUs: phase === 'load' ? tenth : 0,
          totalUs: 10,
          ok: 0,
          fail: 0,
          info: 0,
          faults: [],
        });
    };
    spend('starting', start);
    if (episodes.length === 0) spend('load', run);
    let longest = 0;
    for (const episode of episodes) {
      if (begun > 0 && leftMs() <= episodeReserveMs(1000 * longest)) break;
      const isSweep = nemeses.some((each) => episodeOf(each) === episode && each.options.at === 'own-code');
      const seconds = request.measures ? first : isSweep ? sweep : usual;
      begun++;
      spend('load', seconds);
      longest = Math.max(longest, seconds);
    }
    spend('heal', end);
    const summary = await imagined.perform(request, environment);
    return {
      ...summary,
      options: { ...request.options, nemeses: nemeses.filter((each) => episodeOf(each) <= begun) },
      counts: { ...summary.counts, faults },
      wallMs: nowMs - beganMs,
      spentMs: { starts: 1000 * start, load: nowMs - beganMs - 1000 * (start + end), rest: 1000 * end },
      ...(request.measures && { calibration: { answerMs: 7, electionMs: 400 } }),
      ...(leftMs() <= 0 && { verdict: 'unknown', stoppedBy: 'budget', doubt: { reason: 'cut-off', summary: 'Late.' } }),
    };
  };
  const told: string[] = [];
  const environment = await smallEnvironment({
    catalogue: run ? catalogue : withoutTraceCheckers(withImaginaryServers(catalogue)),
    pool: { ...imagined, perform },
    nowMs: () => nowMs,
    startedMs: 0,
    onEstimate: (estimate) => told.push(describeEstimate(estimate)),
    ...limits,
  });
  const campaign = await hunt({ system: 'raft', systemOptions: {}, seed: 1, ...(!run && ETCD) }, environment);
  return { ...campaign, told };
}

function advisedMs(text = ''): number {
  const [, amount, unit] = /--budget (\d+)([sm])/.exec(text) ?? [];
  expect(amount, text).toBeDefined();
  return Number(amount) * (unit === 'm' ? 60_000 : 1000);
}

describe.each<[string, Pace, number]>([
  ['a server with a steady pace', STEADY_SERVER, 20],
  ['a server with a slow start', { ...STEADY_SERVER, start: 12 }, 30],
  ['a system without episodes', REFERENCE, 15],
])('the budget that a hunt of %s advises', (_, pace, seconds) => {
  it('gives a verdict, and a third of it gives none', async () => {
    const { record } = await hunted(pace, { budgetMs: 1000 * seconds });
    expect(record.evidence?.wayOut).toContain('a verdict needs about');
    const budgetMs = advisedMs(record.evidence?.wayOut);
    expect((await hunted(pace, { budgetMs })).record.verdict).toBe('valid');
    expect((await hunted(pace, { budgetMs: budgetMs / 3 })).record.verdict).toBe('unknown');
  });

  it('plays all standard scenarios, and a third of it does not', async () => {
    const { record } = await hunted(pace, { budgetMs: 1000 * seconds });
    const budgetMs = advisedMs(describeUnplayedScenarios(record));
    expect((await hunted(pace, { budgetMs })).record.hunt?.classics?.completed).toBeDefined();
    expect(describeUnplayedScenarios((await hunted(pace, { budgetMs: budgetMs / 3 })).record)).toBeDefined();
  });
});

it('if later episodes are much slower, the advice grows until it gives a verdict', async () => {
  for (let budgetMs = 20_000; ; ) {
    const { record } = await hunted(SERVER, { budgetMs });
    if (record.verdict === 'valid') return;
    expect(advisedMs(record.evidence?.wayOut)).toBeGreaterThan(budgetMs);
    budgetMs = advisedMs(record.evidence?.wayOut);
    expect(budgetMs).toBeLessThan(300_000);
  }
});

it('a server whose messages are read gets its verdict before the long episode of thread pauses', async () => {
  const limits = { budgetMs: 45_000, catalogue: withImaginaryServers(catalogue) };
  const { record } = await hunted(SERVER, limits);
  expect(record.verdict).toBe('valid');
  expect(record.hunt?.classics?.unplayed).not.toContain('a leader with a minority');
  expect(record.hunt?.classics?.unplayed).toContain('held threads');
});

it('the advice leaves out the time of a build, which the next hunt does not repeat', async () => {
  const adviceAfter = async (build: number) =>
    (await hunted({ ...SERVER, build }, { budgetMs: 1000 * (build + 20) })).record.evidence?.wayOut;
  // A longer budget lets the last run go on for longer, so the two hunts differ a little.
  expect(advisedMs(await adviceAfter(300))).toBeLessThan(2 * advisedMs(await adviceAfter(5)));
});

it('a hunt that ends during the start of its cluster does not pretend to know its speed', async () => {
  const { record } = await hunted({ ...SERVER, start: 60 }, { budgetMs: 10_000 });
  expect(record.evidence?.wayOut).toBe('The hunt ended before its speed was known. Try --budget 80s.');
});

it.each([
  [40, 'So the budget of 40 s is too short for a verdict. Pass --budget', 'unknown'],
  [300, 'So the budget of 5 min should be enough.', 'valid'],
])('a hunt with %d s says early what its budget is enough for', async (seconds, sentence, verdict) => {
  const { told, record } = await hunted(STEADY_SERVER, { budgetMs: 1000 * seconds });
  expect(told[0]).toMatch(
    /^At the pace so far, this hunt needs roughly \d+ s for a verdict and .* for all standard scenarios\. /,
  );
  expect([told[0], record.verdict]).toEqual([expect.stringContaining(sentence), verdict]);
});

it('a hunt takes its word back if an episode lasts much longer than expected', async () => {
  const { told, record } = await hunted({ ...SERVER, usual: 6, sweep: 300 }, { budgetMs: 240_000 });
  expect(told[0]).toContain('should be enough');
  expect([told.at(-1), record.verdict]).toEqual([expect.stringContaining('too short for a verdict'), 'unknown']);
});

it('a budget that is too short for all of --runs is not called too short for a verdict', async () => {
  const { told, record } = await hunted({ run: 1 }, { budgetMs: 30_000, runs: 200 });
  expect(told[0]).toMatch(/ It has run enough for a verdict\. .* is too short for all its runs\./);
  expect(record.verdict).toBe('valid');
});

describe('the line about standard scenarios that never ran', () => {
  it.each([
    [SERVER, 1],
    [REFERENCE, 5],
  ])('advises enough --runs if that has ended the hunt', async (pace, runs) => {
    const line = describeUnplayedScenarios((await hunted(pace, { runs })).record) ?? '';
    const [, advised] =
      /^\d+ of \d+ standard scenarios never ran\. All of them need about --runs (\d+)\.$/.exec(line) ?? [];
    expect(advised, line).toBeDefined();
    expect(describeUnplayedScenarios((await hunted(pace, { runs: Number(advised) })).record)).toBeUndefined();
  });

  it.each([
    [SERVER, 2],
    [REFERENCE, 12],
  ])('is absent if their faults had no effect, because no budget would help', async (pace, runs) => {
    const { record } = await hunted(pace, { runs }, 'delay');
    expect(record.hunt?.classics?.unplayed).toContain('late messages');
    expect(describeUnplayedScenarios(record)).toBeUndefined();
  });

  it('is absent for one shard, and present for merged shards that both ended early', async () => {
    const shards = [];
    for (const index of [1, 2]) shards.push(await hunted(REFERENCE, { budgetMs: 13_000, shard: { index, of: 2 } }));
    expect(shards.map(({ record }) => describeUnplayedScenarios(record))).toEqual([undefined, undefined]);
    const folders = shards.map(({ folder }) => folder);
    const { record } = await mergeShards(folders, (await smallEnvironment()).store);
    expect(describeUnplayedScenarios(record)).toBe(
      '8 of 12 standard scenarios never ran. All of them need about --budget 1m.',
    );
  });

  it.each([
    [3, '2 standard scenarios never ran. Hunt with a larger --budget.'],
    [300, undefined],
  ])('says what the record of an older version with %d runs tells', (runs, line) => {
    const classics = { unplayed: ['held threads', 'late messages', 'failed writes'], impossible: ['held threads'] };
    const record = readAsFormat1(
      campaignWith({
        tally: [{ verdict: 'valid', role: 'drawn', runs }],
        search: { systemOptions: {}, operations: 0, faults: 0 },
        hunt: { classics, lastRun: runs, reached: [], leads: [] },
      }),
    );
    expect(describeUnplayedScenarios(record)).toBe(line);
  });
});
