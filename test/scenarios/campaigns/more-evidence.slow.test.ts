import { describe, expect, it } from 'vitest';
import type { Backend } from '../../../src/backends/cluster.js';
import { type Pool, RunPool } from '../../../src/campaign/runs/pool/run-pool.js';
import { certify, resumeCampaign } from '../../../src/campaign/strategies/certify/certify.js';
import type { Nemesis } from '../../../src/core/contracts/nemesis.js';
import { SIMULATED_TRAITS } from '../../../src/core/contracts/traits.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { findPlugin, loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { imaginaryPool } from '../../support/campaign-runs.js';
import { ignoreMachineLoad } from '../../support/machine-load.js';
import { SMALL, smallEnvironment } from '../../support/small-campaign.js';
import { unreliable } from '../../support/unreliable-backend.js';

ignoreMachineLoad();

const calibration = { startMs: 0, restartMs: 0, electionMs: 1400, answerMs: 10 };
const HOUR_MS = 3_600_000;
const catalogue = await loadCatalogue('.');
const packet = findPlugin('nemesis', 'packet', catalogue.nemeses);

async function certified(backend: Backend, more: readonly Nemesis[] = [], systemOptions = {}) {
  const small = await smallEnvironment();
  const nemeses = new Map([...small.catalogue.nemeses, ...more.map((each) => [each.name, each] as const)]);
  const environment = {
    ...small,
    catalogue: { ...small.catalogue, nemeses, backends: new Map([[backend.name, backend]]) },
  };
  const { record } = await certify(
    { ...SMALL, rate: 15, systemOptions, backends: [backend.name], calibration, nodeClients: 0 },
    environment,
  );
  return { record, environment };
}

describe('a campaign in real time', () => {
  it('repeats a run that tested too little, and names it', async () => {
    const { record, environment } = await certified(unreliable((run) => run === 1));
    expect(record).toMatchObject({
      verdict: 'valid',
      replaced: [{ verdict: 'unknown' }],
      progress: { done: 3, of: 3 },
    });
    expect(record.evidence?.summary).toContain(record.replaced?.[0]?.runId);
    await expect(resumeCampaign(record.id, environment)).rejects.toThrow('is complete');
  });

  it('gives up after two repetitions', async () => {
    const { record } = await certified(unreliable((run) => run >= 3));
    expect(record).toMatchObject({ verdict: 'unknown', replaced: { length: 2 } });
  });

  it('keeps a run in which a node did not come back', async () => {
    const { record } = await certified(unreliable((run) => run === 1, 'undo'));
    expect([record.verdict, record.replaced]).toEqual(['unknown', undefined]);
  });

  it('repeats nothing after a violation', async () => {
    const { record } = await certified(
      unreliable(() => true),
      [],
      { mutant: 'persist-nothing' },
    );
    expect([record.verdict, record.replaced]).toEqual(['invalid', undefined]);
  });

  it('adds a run for a kind of fault that never got its turn', async () => {
    const next: Nemesis['next'] = (context) => {
      const kind =
        context.options.kind === 'any' ? ['delay', 'loss', 'reorder'][context.round % 3] : context.options.kind;
      return packet.next({ ...context, options: { ...context.options, kind } });
    };
    const { record } = await certified(
      unreliable(() => false),
      [{ ...packet, next }],
    );
    expect(record.runs.map(({ title }) => title)).toContain('register × packet:kind=duplicate (real, added run 1)');
    expect(record).toMatchObject({ verdict: 'valid', progress: { done: 4, of: 4 } });
  });
});

describe('a simulated campaign', () => {
  const BRIEF_PAUSES = { name: 'pause', options: { duration: '50ms' } };

  /** Performs the first run with only `pause` itself, with faults that do not depose the leader. */
  function withMildFaults(others: Pool, onRun = () => {}, nemesis: RunOptions['nemeses'][number] = BRIEF_PAUSES): Pool {
    const here = new RunPool(0, catalogue);
    let isFirst = true;
    return {
      width: () => 1,
      close: () => others.close(),
      perform(request, environment) {
        onRun();
        const { options } = request;
        if (!isFirst || options.nemeses.map(({ name }) => name).join() !== 'pause')
          return others.perform(request, environment);
        isFirst = false;
        return here.perform({ ...request, options: { ...options, nemeses: [nemesis] } }, { ...environment, catalogue });
      },
    };
  }

  it('repeats a run without a leader change, and names it', async () => {
    const pool = withMildFaults(new RunPool(0, catalogue));
    const { record } = await certify(SMALL, await smallEnvironment({ pool }));
    expect(record.verdict).toBe('valid');
    const replaced = record.replaced?.find(({ title }) => /^register × pause[^+]*$/.test(title));
    expect(replaced?.headline).toContain('no leader change');
    expect(record.evidence?.summary).toContain(replaced?.runId);
  });

  it('repeats a run without a leader change whose faults have all missed the leader', async () => {
    const ofFollowers = { name: 'partition', options: { shape: 'follower-minority' } };
    const pool = withMildFaults(
      imaginaryPool(1, () => 'valid'),
      undefined,
      ofFollowers,
    );
    const { record } = await certify(SMALL, await smallEnvironment({ pool }));
    expect(record.replaced).toMatchObject([{ headline: expect.stringContaining('no fault struck the leader') }]);
  });

  it('repeats a run without a leader change before further seeds use up the budget', async () => {
    let runs = 0;
    const others = imaginaryPool(1, () => 'valid');
    const pool = withMildFaults(others, () => void runs++);
    const environment = await smallEnvironment({ pool, budgetMs: 5.5 * HOUR_MS, nowMs: () => runs * HOUR_MS });
    const { record } = await certify({ ...SMALL, profile: 'standard' }, environment);
    expect(record.budget?.leftOut).not.toEqual([]);
    expect(record.replaced).toMatchObject([{ headline: expect.stringContaining('no leader change') }]);
    expect(record.runs.filter(({ verdict }) => verdict !== 'valid')).toEqual([]);
  });

  it('repeats any run that tested too little before further seeds use up the budget', async () => {
    let runs = 0;
    const pool = imaginaryPool(1, () => (++runs === 2 ? 'thin-evidence' : 'valid'));
    const environment = await smallEnvironment({ pool, budgetMs: 5.5 * HOUR_MS, nowMs: () => runs * HOUR_MS });
    const { record } = await certify({ ...SMALL, profile: 'standard' }, environment);
    expect(record.budget?.leftOut).not.toEqual([]);
    expect(record.replaced).toHaveLength(1);
    expect(record.runs.filter(({ verdict }) => verdict !== 'valid')).toEqual([]);
  });

  it.for([
    [3, 'valid', [1, 1, 2, 3]],
    [Number.POSITIVE_INFINITY, 'unknown', [1, 1, 2, 3, 4]],
  ] as const)(
    'makes a run longer that needs %d times its time limit, and is %s',
    async ([needed, verdict, lengths]) => {
      const minutes: number[] = [];
      const pool = imaginaryPool(1, (_, { options: { nemeses, timeLimitMs } }) => {
        if (nemeses.map(({ name }) => name).join() !== 'pause') return 'valid';
        minutes.push(timeLimitMs / 60_000);
        return timeLimitMs < needed * 60_000 ? 'thin-evidence' : 'valid';
      });
      const { record } = await certify(SMALL, await smallEnvironment({ pool }));
      expect([record.runs.find(({ title }) => /^register × pause[^+]*$/.test(title))?.verdict, minutes]).toEqual([
        verdict,
        lengths,
      ]);
    },
  );

  it('keeps a run whose probe failed', async () => {
    const { record } = await certified({ ...unreliable((run) => run === 2), name: 'sim', traits: SIMULATED_TRAITS });
    expect([record.verdict, record.replaced]).toEqual(['unknown', undefined]);
  });
});
