import { describe, expect, it, onTestFinished } from 'vitest';
import type { CampaignEnvironment } from '../../../../../src/campaign/runs/environment.js';
import { type Pool, RunPool } from '../../../../../src/campaign/runs/pool/run-pool.js';
import { certify } from '../../../../../src/campaign/strategies/certify/certify.js';
import { runOptions } from '../../../../../src/run/plan/defaults.js';
import { huntedRequest, imaginaryPool, inMemory } from '../../../../support/campaign-runs.js';
import { SMALL, smallCatalogue, smallEnvironment } from '../../../../support/small-campaign.js';
import { unreliable } from '../../../../support/unreliable-backend.js';

const small = await smallCatalogue();
const catalogue = { ...small, backends: new Map([...small.backends, ['real', unreliable(() => false)]]) };
const SIMULATED_RUNS = 5;

/** Certifies in the simulator and on servers, whose run lasts until all simulated runs are counted. */
async function eventsOf(more: Partial<CampaignEnvironment>): Promise<string[]> {
  const events: string[] = [];
  const imaginary = imaginaryPool(2, () => 'valid');
  let release = () => {};
  const simulated = new Promise<void>((resolve) => {
    release = resolve;
  });
  const pool: Pool = {
    ...imaginary,
    width: ({ options }) => (options.backend === 'real' ? 1 : 2),
    async perform(request, environment) {
      const name = request.observes ?? request.options.backend;
      events.push(`begin ${name}`);
      if (name === 'real') await simulated;
      return imaginary.perform(request, environment);
    },
  };
  const onCounted: CampaignEnvironment['onCounted'] = (_, { backend, title }) => {
    events.push(`count ${title.startsWith('calibration') ? 'calibration' : backend}`);
    if (events.filter((event) => event === 'count sim').length === SIMULATED_RUNS) release();
  };
  const environment = await smallEnvironment({ catalogue, pool, onCounted, jobs: 2, ...more });
  const { record } = await certify({ ...SMALL, backends: ['sim', 'real'] }, environment);
  expect(record.verdict).toBe('valid');
  return events;
}

const times = (length: number, ...events: string[]) => Array.from({ length }, () => events).flat();

describe('a certification in the simulator and on servers', () => {
  it('measures the servers alone, and then makes and counts the simulated runs while theirs goes on', async () => {
    expect(await eventsOf({})).toEqual([
      'begin calibration',
      'count calibration',
      'begin real',
      ...times(SIMULATED_RUNS, 'begin sim', 'count sim'),
      'count real',
    ]);
  });

  it.each([{ jobs: 1 }, { failFast: true }])('makes the simulated runs first with %j', async (limits) => {
    expect((await eventsOf(limits)).slice(-4)).toEqual([
      'begin calibration',
      'count calibration',
      'begin real',
      'count real',
    ]);
  });
});

it('no simulated run begins beside a run in real time that needs the machine', async () => {
  const pool = new RunPool(2, catalogue);
  onTestFinished(() => pool.close());
  const options = runOptions({ system: 'raft', nodes: 1, timeLimitMs: 100 });
  const running = pool.perform(huntedRequest({ ...options, backend: 'real' }), inMemory(catalogue));
  const width = () => pool.width({ title: '', options, keeps: 'never' });
  expect(width()).toBe(1);
  await running;
  expect(width()).toBe(2);
});
