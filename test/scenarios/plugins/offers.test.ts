import { etcd } from 'assay/systems';
import { describe, expect, it } from 'vitest';
import { RunDrawer } from '../../../src/campaign/drawing/draw-run.js';
import { planCampaign } from '../../../src/campaign/strategies/certify/plan-campaign.js';
import { hunt } from '../../../src/campaign/strategies/hunt/hunt.js';
import type { System } from '../../../src/core/contracts/system.js';
import { type Catalogue, findSystem } from '../../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { imaginaryPool } from '../../support/campaign-runs.js';
import { SMALL, smallEnvironment } from '../../support/small-campaign.js';
import { CATALOGUE, played } from '../runs/played.js';
import backups from './pulling-backups.js';

const system = backups.name;
const ALL = { deletes: '0.2', large: '0.08' };

function catalogueWith(changes: Partial<System> = {}): Catalogue {
  return { ...CATALOGUE, systems: new Map([[system, { ...(backups as System), ...changes }]]) };
}

const OLDER = catalogueWith({ offers: ['read', 'write'] });

/** Ordinary clients stay with n1, so only the data-loss check reads at a backup. Short-lived keys crowd its reads. */
async function afterPartitions(bug: string, catalogue = catalogueWith()) {
  const nemeses = ['1', '2'].map((episode) => ({
    name: 'partition',
    options: { shape: 'isolate-one', interval: '2s', duration: '2s', episode },
  }));
  const load = {
    rate: 40,
    timeLimitMs: 3000,
    workloadOptions: { ...ALL, uses: bug === 'merges-snapshot' ? '1' : '24' },
  };
  const options = runOptions({ system, systemOptions: { bug }, nodes: 3, nemeses, audits: true, ...load });
  const { record, events } = await played(options, undefined, catalogue);
  return { record, events, anomaly: record.checks.flatMap(({ anomalies }) => anomalies)[0] };
}

describe('the data-loss check', () => {
  it('finds a deleted key that a snapshot has left in place', async () => {
    const { anomaly } = await afterPartitions('merges-snapshot');
    expect(anomaly?.title).toMatch(/read d\d+ = \d+ at .*, but .* deleted at/);
    expect(anomaly?.story.join('\n')).toMatch(/wrote \d+ to (d\d+), acknowledged.* deleted \1, acknowledged/s);
  });

  it('finds a large value that a snapshot has cut off', async () => {
    const { anomaly } = await afterPartitions('cuts-values');
    expect(anomaly?.title).toMatch(/read large\d = "\d+ \(\d+ bytes, cut off after 4096\)"/);
  });

  it.each(['linearizable', 'eventual'] as const)(
    'passes a correct %s server, and keeps events small',
    async (consistency) => {
      const { record, events } = await afterPartitions('none', catalogueWith({ promises: consistency }));
      expect(record.verdict, record.narrative.join(' ')).toBe('valid');
      expect(events).toContainEqual(
        expect.objectContaining({ f: 'read', value: expect.stringMatching(/\(1\d{4} bytes\)/) }),
      );
      expect(Math.max(...events.map((event) => JSON.stringify(event).length))).toBeLessThan(1000);
    },
  );
});

describe('an adapter with the offers', () => {
  it('gets deletes in each drawn run, and large values in some', async () => {
    const drawer = new RunDrawer({ system, systemOptions: {} }, catalogueWith());
    const runs = await Promise.all(Array.from({ length: 20 }, (_, seed) => drawer.draw(seed)));
    expect(new Set(runs.map(({ workloadOptions }) => workloadOptions.deletes))).toEqual(new Set([ALL.deletes]));
    expect(new Set(runs.map(({ workloadOptions }) => workloadOptions.large))).toEqual(new Set([ALL.large, undefined]));
  });

  it('gets both in a certification', async () => {
    const options = { ...SMALL, system, variedRuns: 0 };
    expect((await planCampaign(options, catalogueWith())).steps[0]?.options.workloadOptions).toEqual(ALL);
  });
});

describe('an adapter without the offers', () => {
  it('gets neither, even if the options ask for them', async () => {
    const { record, events } = await afterPartitions('none', OLDER);
    expect(events.filter((event) => event.kind === 'invoke' && !event.key?.startsWith('k'))).toEqual([]);
    expect(record.facts.notUsed).toMatch(/does not offer delete.*does not offer large-values/);
  });

  it('is told by a hunt and a certification what they would add', async () => {
    const environment = await smallEnvironment({ catalogue: OLDER, pool: imaginaryPool(1, () => 'valid'), runs: 1 });
    const { record } = await hunt({ system, systemOptions: {}, seed: 1 }, environment);
    const planned = await planCampaign({ ...SMALL, system, variedRuns: 0 }, OLDER);
    for (const { leftOut } of [record, planned])
      expect(leftOut).toContain("whether deleted keys return (add 'delete' to the adapter's `offers`)");
  });

  it('does not inherit them from the built-in adapter that it builds on', () => {
    const added = CATALOGUE.systems.get('etcd')?.offers.filter((offer) => !etcd.offers.includes(offer));
    expect(added).toEqual(['delete', 'large-values', 'ended-leases']);
  });
});

it.each([
  ['3.6.4', true],
  ['3.7.4', false],
])('whether etcd %s must refuse a revoked lease is %s', (release, must) => {
  const { offers } = findSystem({ system: 'etcd', systemOptions: { release } }, CATALOGUE);
  expect(offers.includes('ended-leases')).toBe(must);
});
