import { expect, it } from 'vitest';
import { RunDrawer } from '../../../../src/campaign/drawing/draw-run.js';
import { tableOf } from '../../../../src/campaign/drawing/scenario-table.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';

const catalogue = await loadCatalogue('.');

it('the last resort of a draw has enough replicas, though its scenario prefers three', async () => {
  const drawer = new RunDrawer({ system: 'pbft', systemOptions: {} }, catalogue);
  const table = tableOf([[{ name: 'kill', options: {}, lastsMs: [100, 200], pausesMs: [100, 200], nodes: 3 }]]);
  const { run } = await drawer.fresh(new Random(1), { table, hasDefaults: true });
  expect(run).toMatchObject({ nodes: 4, nemeses: [{ name: 'kill' }] });
});
