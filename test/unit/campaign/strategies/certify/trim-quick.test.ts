import { describe, expect, it } from 'vitest';
import type { CertifyOptions } from '../../../../../src/campaign/strategies/certify/options.js';
import { planCampaign } from '../../../../../src/campaign/strategies/certify/plan-campaign.js';
import { LOAD_OPTIONS } from '../../../../../src/results/store/campaign-record.js';
import { findPlugin, loadCatalogue } from '../../../../../src/run/catalogue/catalogue.js';
import { workloadsFor } from '../../../../../src/run/plan/plan-run.js';
import { DURABLE_RAFT } from '../../../../support/durable-raft.js';
import { SMALL } from '../../../../support/small-campaign.js';
import { unreliable } from '../../../../support/unreliable-backend.js';

const own = await loadCatalogue('.');
const catalogue = { ...own, backends: new Map([...own.backends, ['real', unreliable(() => false)]]) };
const QUICK: CertifyOptions = { ...SMALL, rate: 200, drawnLoad: LOAD_OPTIONS };

async function plan(given: Partial<CertifyOptions>) {
  const planned = await planCampaign({ ...QUICK, ...given }, catalogue);
  const runsOf = (name: string) => planned.steps.filter(({ options }) => options.workload === name);
  return { ...planned, runsOf, rates: new Set(planned.steps.map(({ options }) => options.rate)) };
}

describe('the profile quick', () => {
  it('gives each nemesis a run with the main workload, and each other workload one with all, at a low rate', async () => {
    const { runsOf, rates } = await plan({});
    const main = 'register';
    const others = workloadsFor(findPlugin('system', 'raft', own.systems), own).filter(({ name }) => name !== main);
    const all = Math.max(...runsOf(main).map(({ options }) => options.nemeses.length));
    expect(runsOf(main).filter(({ title }) => title.includes('duration=any'))).toHaveLength(all);
    for (const { name } of others) expect(runsOf(name)).toMatchObject([{ options: { nemeses: { length: all } } }]);
    expect(rates).toEqual(new Set([40]));
  });

  it("halves the main workload's rate and the others' time for a system that tolerates traitors", async () => {
    const { runsOf } = await plan({ system: 'pbft', nodes: 4, systemOptions: {} });
    expect(runsOf('register')[0]?.options).toMatchObject({ rate: 20, timeLimitMs: 60_000 });
    const faster = runsOf('register').filter(({ options }) => options.rate === 40);
    expect(faster.map(({ options }) => options.nemeses.map(({ name }) => name))).toEqual([
      expect.arrayContaining(['byzantine', 'clock', 'kill', 'partition']),
    ]);
    expect(runsOf('append')).toMatchObject([{ options: { rate: 40, timeLimitMs: 30_000 } }]);
  });

  it('keeps the rate that the user gave', async () => {
    expect((await plan({ drawnLoad: [] })).rates).toEqual(new Set([200]));
  });

  it('has every kind of fault in one run on servers beside the simulator, and names the runs that it leaves out', async () => {
    const [both, alone] = [await plan({ backends: ['sim', 'real'] }), await plan({ backends: ['real'] })];
    expect(both.steps.filter(({ paced }) => paced)).toHaveLength(1);
    expect(both.faults[1]).toEqual(alone.faults[0]);
    expect(both.leftOut).toEqual(
      expect.arrayContaining(
        ['highest rate', 'standard fault scenarios'].map(
          (run) => `${run} on real (to include this run, pass only --backend real)`,
        ),
      ),
    );
  });

  it("keeps all runs of a user's program", async () => {
    const { runsOf, rates } = await plan({ system: 'maelstrom', systemOptions: { bin: DURABLE_RAFT } });
    expect(rates).toEqual(new Set([200]));
    expect(runsOf('lin-kv').length).toBeGreaterThan(4);
  });
});
