import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { CONTINUATIONS } from '../../../src/campaign/planner/follow-ups/continuations.js';
import { coverageObserver } from '../../../src/campaign/runs/observers/coverage.js';
import type { RunSummary } from '../../../src/campaign/runs/run-summary.js';
import { hunt } from '../../../src/campaign/strategies/hunt/hunt.js';
import { Random } from '../../../src/core/kernel/random.js';
import type { RunRecord } from '../../../src/results/store/run-record.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { imaginaryPool, ON_THIS_THREAD } from '../../support/campaign-runs.js';
import { DURABLE_RAFT } from '../../support/durable-raft.js';
import { lacksSupervisor } from '../../support/native.js';
import { PYTHON_RAFT } from '../../support/python-raft.js';
import { smallEnvironment } from '../../support/small-campaign.js';

const catalogue = await loadCatalogue('.');

// A copy of the node that commits with two copies of an entry.
const folder = mkdtempSync(join(tmpdir(), 'assay-two-commit-'));
afterAll(() => rmSync(folder, { recursive: true }));
cpSync(dirname(PYTHON_RAFT), folder, { recursive: true });
const bin = join(folder, 'raft.py');
writeFileSync(bin, readFileSync(bin, 'utf8').replace('[-self.majority()]', '[-2]'));
const systemOptions = { bin, args: '--election-ms 300' };
const GIVEN_OPTIONS = { system: 'maelstrom', backend: 'sim', systemOptions, nodes: 4, seed: 1 };

/** A run without faults. A leader that commits with two of four nodes then gets a warning, but loses no data. */
const CALM = runOptions({
  ...GIVEN_OPTIONS,
  workload: 'lin-kv',
  nemeses: [],
  timeLimitMs: 2000,
  rate: 15,
  concurrency: 10,
});

describe.skipIf(await lacksSupervisor())('with a Raft in Python', () => {
  it('a hunt goes on from the step at which a checker warned', async () => {
    const runs: RunSummary[] = [];
    const environment = await smallEnvironment({
      catalogue,
      runs: 2,
      onCounted: (_, run) => runs.push(run),
      pool: {
        ...ON_THIS_THREAD,
        perform: (request, given) =>
          ON_THIS_THREAD.perform({ ...request, ...(request.title === 'run 1' && { options: CALM }) }, given),
      },
    });
    await hunt(GIVEN_OPTIONS, environment);
    const [calm, continued] = runs as [RunSummary, RunSummary];
    expect(calm.verdict).not.toBe('invalid');
    expect(continued.title).toBe('run 1, continuation 1');
    expect(continued.options.schedule?.faults[0]).toMatchObject({
      fromUs: (calm.warned?.[0]?.atUs ?? Number.NaN) + 1,
      fault: { kind: 'cut' },
    });
    expect(continued.counts.faults.cut?.injected, continued.headline).toBeGreaterThan(0);
    // The continuation repeats the step that caused the warning. With the new fault, that step may now cause a violation.
    expect(continued.verdict === 'invalid' || continued.warned?.[0]?.atUs === calm.warned?.[0]?.atUs).toBe(true);
  });
});

it('a hunt of guests continues a run from its warning until a continuation fails, or four have not', async () => {
  const checks = [{ checker: 'messages', verdict: 'valid', summary: '', suspect: { timeUs: 7, node: 'n1' } }];
  const runs: RunSummary[] = [];
  const pool = imaginaryPool(
    1,
    (_, { title }) => (title === 'run 1, continuation 2' ? { rule: 'lost-write', checker: 'any' } : 'valid'),
    (_, request) => {
      const record = { verdict: 'valid', checks, options: request.options, counts: { leaderChanges: 0 } };
      return coverageObserver(request, catalogue).conclude(record as unknown as RunRecord);
    },
  );
  const environment = await smallEnvironment({ catalogue, pool, runs: 9, onCounted: (_, run) => runs.push(run) });
  await hunt({ ...GIVEN_OPTIONS, systemOptions: { bin: DURABLE_RAFT }, nodes: 3 }, environment);
  const turn = (run: number, length: number) => [
    `run ${run}`,
    ...Array.from({ length }, (_, index) => `run ${run}, continuation ${index + 1}`),
  ];
  expect(runs.map(({ title }) => title)).toEqual([...turn(1, 2), ...turn(2, 4), 'run 3']);
  expect(runs[1]?.options.schedule?.faults[0]).toMatchObject({ fromUs: 8, fault: { kind: 'cut' } });
});

it('every second continuation silences the warned node from before its step, and lets it hear the others', () => {
  const pause = { nemesis: 'pause', fault: { kind: 'pause', nodes: ['n2'] } } as const;
  const faults = [1e6, 6e6].map((fromUs) => ({ ...pause, fromUs, untilUs: 9e6 }));
  const warned = {
    run: { ...CALM, schedule: { faults } },
    nodes: ['n0', 'n1', 'n2'],
    kind: 'any',
    atUs: 5e6,
    node: 'n1',
  };
  const [earlier, silence, ...later] = CONTINUATIONS[1]?.(warned, 1000, new Random(1)).schedule.faults ?? [];
  expect(earlier).toMatchObject({ fromUs: 1e6, untilUs: 5e6 + 1 });
  expect(silence?.fault).toEqual({ kind: 'cut', links: ['n0', 'n2'].map((to) => ({ from: 'n1', to })) });
  expect(silence?.fromUs).toBeLessThan(5e6);
  expect(silence?.untilUs).toBeGreaterThanOrEqual(7e6);
  expect(later).toEqual([]);
});
