import { expect, it } from 'vitest';
import { loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';
import { planRun } from '../../../../src/run/plan/plan-run.js';

it.each([
  ['no nemesis', []],
  ['the default nemeses', [{ name: 'kill', options: {}, ifPossible: true }]],
])('a system that the backend cannot run is an error before the run, with %s', async (_, nemeses) => {
  const options = runOptions({ system: 'etcd', backend: 'process', nemeses });
  await expect(planRun(options, await loadCatalogue('.'))).rejects.toMatchObject({
    code: 'unsupported',
    message: expect.stringMatching(/^backend process cannot run etcd: .*--backend docker/),
  });
});
