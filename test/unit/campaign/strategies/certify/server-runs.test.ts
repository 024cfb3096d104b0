import { describe, expect, it } from 'vitest';
import type { CertifyOptions } from '../../../../../src/campaign/strategies/certify/options.js';
import { planCampaign } from '../../../../../src/campaign/strategies/certify/plan-campaign.js';
import type { System } from '../../../../../src/core/contracts/system.js';
import { REAL_TIME_TRAITS } from '../../../../../src/core/contracts/traits.js';
import { simBackend } from '../../../../../src/guests/sim-backend.js';
import type { Calibration } from '../../../../../src/results/store/calibration.js';
import { LOAD_OPTIONS } from '../../../../../src/results/store/campaign-record.js';
import { findPlugin, loadCatalogue } from '../../../../../src/run/catalogue/catalogue.js';
import { planRun, workloadsFor } from '../../../../../src/run/plan/plan-run.js';
import { SMALL } from '../../../../support/small-campaign.js';

const own = await loadCatalogue('.');
const raft = findPlugin('system', 'raft', own.systems);
const SLOW: Calibration = { startMs: 40_000, restartMs: 20_000, electionMs: 7000, answerMs: 800, rate: 180 };

async function plan(given: Partial<CertifyOptions> = {}, changes: Partial<System> = {}) {
  const catalogue = {
    ...own,
    systems: new Map([['raft', { ...raft, ...changes }]]),
    backends: new Map([...own.backends, ['real', { ...simBackend, name: 'real', traits: REAL_TIME_TRAITS }]]),
  };
  const options = { ...SMALL, rate: 200, backends: ['real'], drawnLoad: LOAD_OPTIONS, ...given };
  const planned = await planCampaign(options, catalogue);
  const runs = (calibration: Calibration) => planned.steps.flatMap(({ paced }) => paced?.optionsFor(calibration) ?? []);
  return { ...planned, catalogue, runs, titles: planned.steps.map(({ title }) => title) };
}

describe('the runs of a certification on servers', () => {
  it('have every workload, and transactions and registers at the highest rate', async () => {
    const { runs, catalogue } = await plan();
    const all = runs(SLOW);
    expect(new Set(all.map(({ workload }) => workload))).toEqual(
      new Set(workloadsFor(raft, own).map(({ name }) => name)),
    );
    const fast = all.filter(({ rate }) => rate >= 180).map(({ workload }) => workload);
    expect(fast).toEqual(['register', 'list-append', 'long-fork', 'rw-register']);
    expect(all.find(({ workload }) => workload === 'long-fork')?.workloadOptions).toMatchObject({ bursts: 'true' });
    for (const run of all) await expect(planRun(run, catalogue)).resolves.toBeDefined();
  });

  it('follow the calibration in their limits, their rates and the durations of their faults', async () => {
    const { runs } = await plan({ onlyWorkload: { name: 'register', options: {} } });
    const [, slow] = runs(SLOW);
    const [, fast] = runs({ startMs: 900, restartMs: 300, electionMs: 700, answerMs: 5, rate: 3000 });
    expect(slow).toMatchObject({
      rate: 90,
      startTimeoutMs: 160_000,
      operationTimeoutMs: 8000,
      recoveryMs: 56_000,
      nodeClients: 6,
    });
    expect(fast).toMatchObject({ rate: 200, startTimeoutMs: 60_000, operationTimeoutMs: 5000, recoveryMs: 23_000 });
    const durationsMs = slow?.nemeses.map(({ options }) => Number.parseInt(String(options.duration), 10)) ?? [];
    expect(Math.min(...durationsMs)).toBeLessThan(7000 / 4);
    expect(Math.max(...durationsMs)).toBeGreaterThanOrEqual(2 * 7000);
  });

  it('keep what the user chose', async () => {
    const chosen = { rate: 33, operationTimeoutMs: 900, recoveryMs: 9000, startTimeoutMs: 5000, nodeClients: 0 };
    const { runs, command } = await plan({ ...chosen, drawnLoad: [] });
    for (const run of runs(SLOW)) expect(run).toMatchObject(chosen);
    expect(command).toContain('--node-clients 0 --start-timeout 5000ms');
  });

  it('inject every kind of fault for which evidence is demanded, also without reads and writes', async () => {
    const { faults, runs, catalogue } = await plan({}, { offers: ['enqueue', 'dequeue'], leaderless: true });
    const plans = await Promise.all(runs(SLOW).map((run) => planRun(run, catalogue)));
    const steps = plans.flatMap(({ nemeses }) => nemeses);
    expect(faults[0]?.kinds).toEqual(expect.arrayContaining(['cut', 'kill', 'pause', 'power', 'loss']));
    expect(new Set(steps.flatMap(({ kinds }) => kinds))).toEqual(new Set(faults[0]?.kinds));
    expect(steps.filter(({ until, after }) => until === 'served' || after === 'election')).toEqual([]);
  });

  it('have no fault of links in a cluster of one node, and say so', async () => {
    const { faults, leftOut } = await plan({ nodes: 1 });
    expect(faults[0]?.kinds).not.toContain('cut');
    expect(leftOut).toContain('cut on real (it needs 2 nodes)');
  });

  it('leave the other workloads and most restarts to the simulator, if it takes part', async () => {
    const { titles } = await plan({ backends: ['sim', 'real'] });
    expect(titles.filter((title) => title.includes(' stays '))).toHaveLength(7);
    expect(titles.filter((title) => !/ stays .*\(sim\)/.test(title)).slice(-2)).toEqual([
      'register × every fault meets every other (sim)',
      'register × faults pile up on the leader (real)',
    ]);
  });
});
