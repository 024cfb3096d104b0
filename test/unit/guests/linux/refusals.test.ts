import { expect, it } from 'vitest';
import { simulatorLimitIn } from '../../../../src/guests/linux/refusals.js';

it.each([
  ['Exception in thread "main" java.lang.NoClassDefFoundError: assay/Probe', true],
  ['java.lang.ClassNotFoundException: assay.Probe', true],
  ['java.lang.NoClassDefFoundError: com/acme/Probe', false],
])("a JVM that ends with %s has met a limit of Assay's: %s", (line, isLimit) => {
  expect(simulatorLimitIn(line, [])?.wayOut.includes('`packages: []`') ?? false).toBe(isLimit);
});
