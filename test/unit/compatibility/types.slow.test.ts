import { expect, it } from 'vitest';
import { PACKAGE_ROOT } from '../../support/program.js';
import { missingIn, storedNames } from './public-names.js';
import { typeNames } from './type-names.js';

it('every exported type of an earlier build still exists, with all its fields', () => {
  const earlier = storedNames('types');
  expect(earlier['assay/plugin System']).toContain('logSteps');
  expect(missingIn(typeNames(PACKAGE_ROOT), earlier)).toEqual([]);
});
