import { expect, it } from 'vitest';
import { PACKAGE_ROOT } from '../../support/program.js';
import { missingIn, storedNames, valueNames } from './public-names.js';

/** Programs get these from `assay/systems`. The systems of the command line read the same steps from the messages. */
const ONLY_IN_EXPORTS = ['systems etcd: dataFiles', 'systems nats: logSteps'];

it('every export, field of a built-in plugin, option and flag of an earlier build still exists', async () => {
  const earlier = storedNames('values');
  expect(earlier['assay/systems etcd']).toContain('dataFiles');
  expect(earlier['command hunt']).toContain('--budget');
  expect(missingIn(await valueNames(PACKAGE_ROOT, 'source'), earlier)).toEqual(ONLY_IN_EXPORTS);
});
