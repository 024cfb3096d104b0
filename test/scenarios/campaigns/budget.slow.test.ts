import { describe, expect, it } from 'vitest';
import type { Backend } from '../../../src/backends/cluster.js';
import type { CampaignEnvironment } from '../../../src/campaign/runs/environment.js';
import { type Pool, RunPool } from '../../../src/campaign/runs/pool/run-pool.js';
import type { RunSummary } from '../../../src/campaign/runs/run-summary.js';
import { certify, resumeCampaign } from '../../../src/campaign/strategies/certify/certify.js';
import { explore } from '../../../src/campaign/strategies/explore/explore.js';
import { hunt } from '../../../src/campaign/strategies/hunt/hunt.js';
import { SIMULATED_TRAITS } from '../../../src/core/contracts/traits.js';
import { simBackend } from '../../../src/guests/sim-backend.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { BUILT_IN_SCENARIOS } from '../../../src/scenarios/index.js';
import { imaginaryPool } from '../../support/campaign-runs.js';
import { DURABLE_RAFT } from '../../support/durable-raft.js';
import { SMALL, smallEnvironment } from '../../support/small-campaign.js';

const all = await loadCatalogue('.');
const GUESTS = { system: 'maelstrom', backend: 'sim', systemOptions: { bin: DURABLE_RAFT }, nodes: 3, seed: 1 };
const BUDGET_MS = 60_000;

/** An environment whose clock advances only when a node sends a message, as if the nodes were that slow. */
async function slowNodes(messageMs: number, overrides: Partial<CampaignEnvironment> = {}) {
  const clock = { ms: 0, clusters: 0 };
  const slow: Backend = {
    ...simBackend,
    traits: SIMULATED_TRAITS,
    start(options) {
      clock.clusters++;
      return simBackend.start({
        ...options,
        onSend(...sent) {
          clock.ms += messageMs;
          options.onSend?.(...sent);
        },
      });
    },
  };
  const catalogue = { ...(overrides.catalogue ?? all), backends: new Map([['sim', slow]]) };
  const here = new RunPool(0, catalogue);
  const runs: RunSummary[] = [];
  const pool: Pool = {
    width: () => 1,
    close: () => here.close(),
    async perform(request, environment) {
      const fromMs = clock.ms;
      return { ...(await here.perform(request, environment)), wallMs: clock.ms - fromMs };
    },
  };
  const environment = await smallEnvironment({
    pool,
    budgetMs: BUDGET_MS,
    nowMs: () => clock.ms,
    onCounted: (_, run) => runs.push(run),
    ...overrides,
    catalogue,
  });
  return { clock, runs, environment };
}

describe('with slow guests', () => {
  const CAMPAIGNS = {
    'a hunt': (environment: CampaignEnvironment) => hunt(GUESTS, environment),
    'an exploration': (environment: CampaignEnvironment) => explore(GUESTS, environment),
    'a certification': (environment: CampaignEnvironment) =>
      certify({ ...SMALL, ...GUESTS, variedRuns: 3 }, environment),
  };

  it.each(Object.entries(CAMPAIGNS))(
    '%s ends within its budget, of which measuring would take all',
    async (_, start) => {
      const titles = new Set<string>();
      const { clock, environment } = await slowNodes(200, { onProgress: (_, { title }) => titles.add(title) });
      const { record } = await start(environment);
      expect(clock.ms).toBeGreaterThan(0.8 * BUDGET_MS);
      expect(clock.ms).toBeLessThan(1.1 * BUDGET_MS);
      expect(record).toMatchObject({ finished: true, wallMs: clock.ms });
      expect(record.tally?.filter(({ reason, verdict }) => reason === 'harness' || verdict === 'invalid')).toEqual([]);
      expect(titles).toContain('measuring the nodes');
    },
  );

  it('a hunt that learns how costly they are makes its next run as short and as light as it may', async () => {
    const made: RunOptions[] = [];
    const pool = imaginaryPool(
      1,
      () => 'valid',
      (_, { options }) => {
        made.push(options);
        // Whatever was drawn, a few operations have taken half of the budget.
        return { wallMs: BUDGET_MS / 2, options: { ...options, timeLimitMs: 3000, rate: 1 } };
      },
    );
    const limits = { budgetMs: BUDGET_MS, nowMs: () => 0, runs: 2 };
    await hunt(GUESTS, await smallEnvironment({ catalogue: all, pool, ...limits }));
    // A run keeps two seconds and 25 operations.
    expect(made[0]?.timeLimitMs).toBeGreaterThan(2000);
    expect(made[1]).toMatchObject({ timeLimitMs: 2000, rate: 13 });
  });

  it('a hunt makes shorter runs than without a budget, and so more of them', async () => {
    // Real time decides where a run is cut off. These nodes are fast enough to be measured in full.
    const { clock, runs, environment } = await slowNodes(7);
    // With a table of its own, a hunt plays no standard scenarios, the first of which is short already.
    const table = [...BUILT_IN_SCENARIOS];
    const { record } = await hunt(GUESTS, environment, table);
    expect(clock.ms).toBeLessThan(1.1 * BUDGET_MS);
    expect(record.failures).toBeUndefined();
    // Drawn runs differ much in size, so the yardstick is the mean of many, at the pace of the real ones.
    const drawn = await slowNodes(7, { budgetMs: undefined, runs: 60, pool: imaginaryPool(1, () => 'valid') });
    await hunt(GUESTS, drawn.environment, table);
    const sizeOf = (some: readonly RunSummary[]) =>
      some.reduce((sum, { options }) => sum + options.rate * options.timeLimitMs, 0);
    const pace = runs.reduce((sum, { wallMs }) => sum + wallMs, 0) / sizeOf(runs);
    const wholeMs = (pace * sizeOf(drawn.runs)) / drawn.runs.length;
    expect(runs[0]?.options.timeLimitMs).toBeLessThan(drawn.runs[0]?.options.timeLimitMs ?? 0);
    expect(runs.filter(({ wallMs }) => wallMs < wholeMs / 2).length).toBeGreaterThan(runs.length / 2);
    expect(runs.length).toBeGreaterThan(BUDGET_MS / wholeMs + 1);
  });
});

it('a run of a certification that the budget cuts off counts as left out, and is made again', async () => {
  const { clock, environment } = await slowNodes(100, { catalogue: (await smallEnvironment()).catalogue });
  const { record, folder } = await certify(SMALL, environment);
  expect(clock.ms).toBeLessThan(1.1 * BUDGET_MS);
  expect(record).toMatchObject({ finished: true, verdict: 'unknown', runs: [{ stoppedBy: 'budget' }] });
  expect(record.runs[0]?.counts.ok).toBeGreaterThan(0);
  expect(record.budget?.leftOut).toHaveLength(4);
  expect((await resumeCampaign(folder, await smallEnvironment())).record.verdict).toBe('valid');
});

it('a hunt tells of a violation before it repeats the run, and shrinks only within its budget', async () => {
  const clusters: number[] = [];
  // At this pace, shrinking to the end would take several budgets.
  const { clock, environment } = await slowNodes(100, {
    shrinks: true,
    failFast: true,
    onFound: () => clusters.push(clock.clusters),
  });
  const { record } = await hunt(
    { system: 'raft', systemOptions: { mutant: 'persist-ack-before-fsync' }, seed: 1 },
    environment,
  );
  expect(record.verdict).toBe('invalid');
  expect(clusters[0]).toBe(record.failures?.[0]?.firstRun);
  expect(clock.ms).toBeGreaterThan(0.9 * BUDGET_MS);
  expect(clock.ms).toBeLessThan(1.1 * BUDGET_MS);
});

describe('a hunt that goes on after a failure', () => {
  const BUG = { system: 'raft', systemOptions: { mutant: 'persist-ack-before-fsync' }, nodes: 3, seed: 1 };

  /** Only the first run is real, and fails. Each other takes a fiftieth of the budget. */
  async function withOneFailure(messageMs: number, overrides: Partial<CampaignEnvironment> = {}) {
    const { clock, environment } = await slowNodes(messageMs, { shrinks: true, ...overrides });
    const real = environment.pool as Pool;
    const imaginary = imaginaryPool(1, () => {
      clock.ms += BUDGET_MS / 50;
      return 'valid';
    });
    const perform: Pool['perform'] = (request, given) =>
      (request.number === 1 ? real : imaginary).perform(request, given);
    const shrunkAtMs: number[] = [];
    const onProgress: CampaignEnvironment['onProgress'] = (_, { title }) => {
      if (title.startsWith('shrinking')) shrunkAtMs.push(clock.ms);
    };
    return { clock, shrunkAtMs, environment: { ...environment, pool: { ...real, perform }, onProgress } };
  }

  it('stores its run at once, and shrinks it in the last fifth of the budget', async () => {
    const { clock, shrunkAtMs, environment } = await withOneFailure(4);
    const stored: [number, string[]][] = [];
    const onFailure = () => stored.push([clock.ms, environment.store.named('')]);
    const { record } = await hunt(BUG, { ...environment, onFailure });
    expect(stored).toEqual([[expect.toSatisfy((ms) => ms < BUDGET_MS / 2), [expect.any(String)]]]);
    expect(shrunkAtMs[0]).toBeGreaterThanOrEqual(0.78 * BUDGET_MS);
    expect(record.search?.spentMs?.shrinking).toBeLessThanOrEqual(0.22 * BUDGET_MS);
    expect(record.failures?.[0]?.story).toBeDefined();
  });

  it('searches on if shrinking leaves time', async () => {
    const { clock, shrunkAtMs, environment } = await withOneFailure(0);
    await hunt(BUG, environment);
    expect(shrunkAtMs.at(-1)).toBeLessThan(0.95 * BUDGET_MS);
    expect(clock.ms).toBe(BUDGET_MS);
  });

  it('shrinks it when it is resumed after Ctrl-C, and keeps the run of the earlier hunt', async () => {
    const stop = new AbortController();
    const { environment } = await withOneFailure(0);
    const first = await hunt(BUG, { ...environment, signal: stop.signal, onFailure: () => stop.abort() });
    const [found] = first.record.failures ?? [];
    expect(found).toMatchObject({ awaitsShrinking: true, story: { runId: found?.smallest?.runId } });
    const { record } = await hunt(BUG, { ...environment, earlier: first.record, runs: 1 });
    expect(record.failures?.[0]?.awaitsShrinking).toBeUndefined();
    expect(record.failures?.[0]?.story?.replay).toContain('schedule.json');
    expect(environment.store.names()).toContain(found?.smallest?.runId);
  });

  it('has the whole budget for its search as long as it has no failure', async () => {
    let nowMs = 0;
    const pool = imaginaryPool(1, () => {
      nowMs += BUDGET_MS / 10;
      return 'valid';
    });
    await hunt(BUG, await smallEnvironment({ pool, shrinks: true, budgetMs: BUDGET_MS, nowMs: () => nowMs }));
    expect(nowMs).toBe(BUDGET_MS);
  });
});
