import { describe, expect, it } from 'vitest';
import { run } from '../../../src/library.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import lines from '../../guests/javascript/systems/lines.js';
import { lacksSupervisor } from '../../support/native.js';
import { catalogueOf } from '../../support/short-adapters.js';

const RUN = { system: 'lines', seed: 1, timeLimitMs: 2000, rate: 40, operationTimeoutMs: 100 };
const TIMES = { interval: '400ms', duration: '300ms' };

/** An adapter without a file cannot get a second process. */
async function runUnder(nemesis: RunOptions['nemeses'][number]) {
  const { setUp: _, ...adapter } = lines;
  return run({ ...RUN, nemeses: [nemesis] }, { catalogue: await catalogueOf(adapter) });
}

describe('a client for lines in the simulator', () => {
  it.each([
    { name: 'pause', options: { ...TIMES, target: 'all' } },
    { name: 'packet', options: { ...TIMES, kind: 'late-requests', delay: '200ms', probability: '0.8' } },
  ])('times out under $name, gives no operation a late answer, and replays', async (nemesis) => {
    const { checks, counts, streamHash } = await runUnder(nemesis);
    expect(checks.find(({ checker }) => checker === 'linearizability')?.verdict).toBe('valid');
    expect(counts.info).toBeGreaterThan(0);
    expect(counts.ok).toBeGreaterThan(20);
    expect((await runUnder(nemesis)).streamHash).toBe(streamHash);
  });

  it.each(['kill', 'power'])(
    'loses no request on a connection that a %s has broken, and sees the lost data',
    async (name) => {
      const { checks, counts } = await runUnder({ name, options: { ...TIMES, target: 'all' } });
      expect(checks.find(({ checker }) => checker === 'linearizability')?.verdict).toBe('invalid');
      expect(counts.info).toBe(0);
    },
  );
});

it.skipIf(await lacksSupervisor())("a client for lines also works in the clients' process", async () => {
  const record = await run({ ...RUN, nemeses: [] }, { catalogue: await loadCatalogue('test/guests/javascript') });
  expect([record.verdict, record.counts.info, record.counts.fail]).toEqual(['valid', 0, 0]);
});
