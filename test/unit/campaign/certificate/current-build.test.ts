import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { hashOfHarness } from '../../../../src/campaign/certificate/current-build.js';
import { loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import { temporaryFolder } from '../../../support/program.js';

const catalogue = await loadCatalogue(undefined);

it.each(['mapping.json', 'my mapping.json', 'größen.json'])('the harness changes with the file %s', async (name) => {
  const mapping = join(temporaryFolder(), name);
  const hashWith = (ignore: string[]) => {
    writeFileSync(mapping, JSON.stringify({ ignore }));
    return hashOfHarness({ system: 'maelstrom', systemOptions: { bin: '/bin/cat', mapping } }, catalogue);
  };
  const first = await hashWith(['ping']);
  expect(await hashWith(['ping', 'pong'])).not.toBe(first);
  expect(await hashWith(['ping'])).toBe(first);
});
