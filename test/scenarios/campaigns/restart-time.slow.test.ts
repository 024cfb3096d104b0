import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runOptions } from 'assay';
import { afterEach, expect, it, vi } from 'vitest';
import { describeRestarts } from '../../../src/results/store/time-spent.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { performHunted } from '../../support/campaign-runs.js';
import { buildFolder, lacksSupervisor } from '../../support/native.js';

it('a summary mentions restarts only if they mattered', () => {
  expect(describeRestarts({ load: 30_000, restarts: 20_000 })).toMatch(/^Restarts of nodes took 40 % of the time \(20/);
  expect(describeRestarts({ load: 300_000, restarts: 20_000 })).toBeUndefined();
  expect(describeRestarts({ load: 300, restarts: 200 })).toBeUndefined();
});

const folder = buildFolder();
afterEach(() => void vi.unstubAllEnvs());

it.skipIf(await lacksSupervisor())('a run counts the time of restarts, but not that of first starts', async () => {
  writeFileSync(join(folder, 'greeting'), 'hello');
  vi.stubEnv('SETTINGS', folder);
  const catalogue = await loadCatalogue('test/guests/image');
  const spentWith = async (name: string) => {
    const nemeses = [{ name, options: { interval: '200ms', duration: '100ms', rounds: '1' } }];
    const options = runOptions({
      system: 'forgetful',
      backend: 'sim',
      nodes: 1,
      seed: 1,
      timeLimitMs: 1500,
      rate: 10,
      nemeses,
    });
    return (await performHunted(options, catalogue)).spentMs;
  };
  expect((await spentWith('kill'))?.restarts).toBeGreaterThan(0);
  expect(await spentWith('pause')).not.toHaveProperty('restarts');
});
