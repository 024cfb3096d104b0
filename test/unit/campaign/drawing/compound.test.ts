import { expect, it } from 'vitest';
import { RunDrawer } from '../../../../src/campaign/drawing/draw-run.js';
import { singleFamilyTable } from '../../../../src/campaign/drawing/families.js';
import { COMPOUND_SCENARIOS } from '../../../../src/campaign/drawing/schedules/compound.js';
import { loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import { planRun } from '../../../../src/run/plan/plan-run.js';

it.each(Object.entries(COMPOUND_SCENARIOS))(
  'a hunt of three nodes draws no impossible run for "%s"',
  async (_, steps) => {
    const catalogue = await loadCatalogue('.');
    const drawer = new RunDrawer({ system: 'raft', systemOptions: {}, nodes: 3 }, catalogue);
    await expect(planRun(await drawer.draw(1, singleFamilyTable([steps])), catalogue)).resolves.toBeDefined();
  },
);
