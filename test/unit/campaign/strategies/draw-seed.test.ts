import { expect, it, onTestFinished, vi } from 'vitest';
import type { CampaignEnvironment } from '../../../../src/campaign/runs/environment.js';
import { certify } from '../../../../src/campaign/strategies/certify/certify.js';
import { drawSeedOf } from '../../../../src/campaign/strategies/draw-seed.js';
import { explore } from '../../../../src/campaign/strategies/explore/explore.js';
import { hunt } from '../../../../src/campaign/strategies/hunt/hunt.js';
import { imaginaryPool } from '../../../support/campaign-runs.js';
import { SMALL, smallEnvironment } from '../../../support/small-campaign.js';

const RAFT = { system: 'raft', systemOptions: {}, nodes: 3, seed: 7 };

function shiftBy(shift: string | undefined): void {
  vi.stubEnv('ASSAY_TEST_SEED_SHIFT', shift);
  onTestFinished(() => void vi.unstubAllEnvs());
}

it('a campaign draws from its own seed, unless the tests shift it', () => {
  shiftBy(undefined);
  expect(drawSeedOf({ seed: 2 ** 40 })).toBe(2 ** 40);
});

it.each(
  Object.entries({
    'a hunt': (environment: CampaignEnvironment) => hunt(RAFT, { ...environment, runs: 2 }),
    'an exploration': (environment: CampaignEnvironment) => explore(RAFT, { ...environment, runs: 1 }),
    'a certification': (environment: CampaignEnvironment) => certify(SMALL, environment),
  }),
)('%s draws other runs with a shift, and records the given seed', async (_, start) => {
  const lastSeedWith = async (shift: string | undefined) => {
    shiftBy(shift);
    const seeds: number[] = [];
    const onCounted: CampaignEnvironment['onCounted'] = (_, { options }) => void seeds.push(options.seed);
    const { record } = await start(await smallEnvironment({ pool: imaginaryPool(1, () => 'valid'), onCounted }));
    expect(record.seed).toBe(7);
    return seeds.at(-1);
  };
  expect(await lastSeedWith('1')).not.toBe(await lastSeedWith(undefined));
});
