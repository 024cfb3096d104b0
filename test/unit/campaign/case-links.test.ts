import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { certify } from '../../../src/campaign/strategies/certify/certify.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { SMALL, smallEnvironment } from '../../support/small-campaign.js';

it('a certification stores its runs of cases, and each played case links to its row in that report', async () => {
  const stop = new AbortController();
  const { store } = await smallEnvironment();
  const catalogue = await loadCatalogue(process.cwd());
  const environment = { catalogue, store, signal: stop.signal, jobs: 1, onCounted: () => stop.abort() };
  const { record, folder } = await certify(SMALL, environment);
  const played = record.conformance?.cases.filter(({ tries }) => tries) ?? [];
  expect(played).not.toEqual([]);
  const page = readFileSync(join(folder, 'campaign.html'), 'utf8');
  for (const { name, runId = '' } of played) {
    expect(page.includes(`href="../${runId}/report.html#case-${name}"`), name).toBe(true);
    expect(readFileSync(join(store.path, runId, 'report.html'), 'utf8').includes(` id="case-${name}"`), name).toBe(
      true,
    );
  }
});
