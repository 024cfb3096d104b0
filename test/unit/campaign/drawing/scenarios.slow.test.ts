import { describe, expect, it } from 'vitest';
import { RunDrawer } from '../../../../src/campaign/drawing/draw-run.js';
import { firstRun } from '../../../../src/campaign/drawing/first-run.js';
import { optionMsOf } from '../../../../src/campaign/drawing/option-space.js';
import type { RunSummary } from '../../../../src/campaign/runs/run-summary.js';
import { hunt } from '../../../../src/campaign/strategies/hunt/hunt.js';
import { Random } from '../../../../src/core/kernel/random.js';
import type { RunOptions } from '../../../../src/results/store/run-record.js';
import { findPlugin, loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import { BUILT_IN_SCENARIOS } from '../../../../src/scenarios/index.js';
import { imaginaryPool, withImaginaryServers } from '../../../support/campaign-runs.js';
import { smallEnvironment } from '../../../support/small-campaign.js';

const catalogue = await loadCatalogue('.');
const RAFT = { system: 'raft', systemOptions: {} };

const has = ({ nemeses }: RunOptions, name: string): boolean => nemeses.some((each) => each.name === name);

describe('the table of scenarios', () => {
  it('gives each run a few scenarios, and often brings a snapshot and a change of members together', async () => {
    const drawer = new RunDrawer(RAFT, catalogue);
    const drawn = await Promise.all(Array.from({ length: 100 }, (_, seed) => drawer.firstPossible(seed)));
    expect(new Set(drawn.map(({ scenarios = [] }) => scenarios.length))).toEqual(new Set([1, 2, 3, 4]));
    const alone = BUILT_IN_SCENARIOS.filter(({ mixes }) => !mixes).map(({ name }) => name);
    const mixed = drawn.filter(({ scenarios = [] }) => scenarios.length > 1).flatMap(({ scenarios = [] }) => scenarios);
    expect(mixed.filter((name) => alone.includes(name))).toEqual([]);
    const meetings = drawn.filter(
      ({ run }) => has(run, 'membership') && Number(run.systemOptions.snapshotEntries) <= 16,
    );
    expect(meetings.length).toBeGreaterThan(15);
    expect(drawn.filter(({ run }) => run.heal === 'majority-first').length).toBeGreaterThan(20);
  });
});

describe('the runs of a server', () => {
  it('change the leader under reads alone, and draw long lives for watches and leases', async () => {
    const givenOptions = { system: 'etcd', systemOptions: {}, backend: 'sim', episodes: true };
    const drawer = new RunDrawer(givenOptions, withImaginaryServers(catalogue));
    const { run: first } = await firstRun(await drawer.possible(), 1);
    expect(first.nemeses.filter(({ options }) => options.load === 'reads')).toHaveLength(1);

    for (const [name, option] of Object.entries({ watch: 'life', lock: 'ttl', registry: 'ttl' })) {
      const outline = { nodes: 3, workload: findPlugin('workload', name, catalogue.workloads) };
      const drawn = await Promise.all(
        Array.from({ length: 12 }, (_, seed) => drawer.fresh(new Random(seed), { outline })),
      );
      expect(
        Math.max(...drawn.map(({ run }) => optionMsOf(run.workloadOptions[`${name}.${option}`]) || 0)),
      ).toBeGreaterThan(4000);
    }
  });
});

describe('a hunt', () => {
  /** The share of the runs after the first `from` that have the nemesis. */
  async function shareOf(name: string, from: number, result: (run: RunOptions, hash: number) => Partial<RunSummary>) {
    const late: RunOptions[] = [];
    const pool = imaginaryPool(
      1,
      () => 'valid',
      (hash, { options, number = 0 }) => {
        if (number > from) late.push(options);
        return { situations: [], ...result(options, hash) };
      },
    );
    // One lane learns as much from 120 runs as a whole hunt does from 960.
    const shard = { index: 1, of: 8 };
    for (const seed of [1, 2, 3])
      await hunt({ ...RAFT, seed }, await smallEnvironment({ catalogue, pool, runs: from + 960, shard }));
    return late.filter((run) => has(run, name)).length / late.length;
  }

  const reaching = (hash: number) => ({ situations: [`${hash}`] });

  it('draws more of what reaches new coverage, and less of what causes a failure', async () => {
    const usual = await shareOf('membership', 240, () => ({}));
    const failed = { verdict: 'invalid', failures: [{ rule: 'lost-write', checker: 'linearizability' }] } as const;
    const covering = await shareOf('membership', 240, (run, hash) => (has(run, 'membership') ? reaching(hash) : {}));
    expect(covering).toBeGreaterThan(1.4 * usual);
    // Half of the runs vary runs without the failure, which alone would halve the share.
    const failing = await shareOf('membership', 240, (run, hash) => (has(run, 'membership') ? failed : reaching(hash)));
    expect(failing).toBeLessThan(0.35 * usual);
    expect(failing).toBeGreaterThan(0);
    const known = { verdict: 'invalid', known: [0], isKnown: true } as const;
    const knowing = await shareOf('membership', 240, (run, hash) => (has(run, 'membership') ? known : reaching(hash)));
    // Half of the runs keep what a known failure needs.
    expect(knowing).toBeLessThan(0.45 * usual);
  });
});
