import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { hashOfHarness } from '../../../../src/campaign/certificate/current-build.js';
import { loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import { temporaryFolder } from '../../../support/program.js';

const catalogue = await loadCatalogue(undefined);

it("the harness changes with the file that maps a node's messages", async () => {
  const mapping = join(temporaryFolder(), 'mapping.json');
  const hashWith = (ignore: string[]) => {
    writeFileSync(mapping, JSON.stringify({ ignore }));
    return hashOfHarness({ system: 'maelstrom', systemOptions: { bin: '/bin/cat', mapping } }, catalogue);
  };
  const first = await hashWith(['ping']);
  expect(await hashWith(['ping', 'pong'])).not.toBe(first);
  expect(await hashWith(['ping'])).toBe(first);
});
