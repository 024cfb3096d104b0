import { expect, it } from 'vitest';
import { findSystem, loadCatalogue, originOf } from '../../../src/run/catalogue/catalogue.js';
import { PACKAGE_ROOT } from '../../support/program.js';
import { missingIn, storedNames, valueNames } from './public-names.js';

it('every export, field of a built-in plugin, option and flag of an earlier build still exists', async () => {
  const earlier = storedNames('values');
  expect(earlier['assay/systems etcd']).toContain('dataFiles');
  expect(earlier['command hunt']).toContain('--budget');
  expect(missingIn(await valueNames(PACKAGE_ROOT, 'source'), earlier)).toEqual([]);
});

it.each([
  ['etcd', 'dataFiles'],
  ['nats', 'logSteps'],
] as const)('runs of %s do without %s, but those of a copy have it', async (system, field) => {
  const catalogue = await loadCatalogue(undefined);
  for (const systemOptions of [{}, { bin: './server' }]) {
    const own = findSystem({ system, systemOptions }, catalogue);
    expect([own[field], originOf(own)]).toEqual([undefined, 'assay']);
  }
  const copies = new Map([...catalogue.systems].map(([name, each]) => [name, { ...each }]));
  expect(findSystem({ system }, { systems: copies })[field]).toBeDefined();
});
