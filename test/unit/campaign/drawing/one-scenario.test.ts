import { expect, it } from 'vitest';
import { drawNamedScenario } from '../../../../src/campaign/drawing/one-scenario.js';
import { loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';

it('a scenario that child processes cannot have points to the simulator', async () => {
  const given = { system: 'maelstrom', systemOptions: { bin: '/bin/cat', durable: true }, backend: 'process' };
  await expect(drawNamedScenario('failing-disks', given, await loadCatalogue(undefined), 1)).rejects.toMatchObject({
    code: 'unsupported',
    wayOut: 'Pass --backend sim, which can do this with maelstrom.',
  });
});
