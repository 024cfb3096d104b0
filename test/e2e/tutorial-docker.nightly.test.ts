import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { Engine } from '../../src/backends/docker/engine/engine.js';
import { removeImagesOf } from '../support/docker.js';
import { PACKAGE_ROOT } from '../support/program.js';
import { lacksDocker } from '../support/requirements.js';
import { followTutorial } from '../support/tutorial.js';

const PAGE = readFileSync(join(PACKAGE_ROOT, 'src/manual/02-image.md'), 'utf8');

describe.skipIf(await lacksDocker())("the manual's path from an image", () => {
  afterAll(() => removeImagesOf(new Engine().docker, 'my-redis'));

  it('leads from an empty folder to the verdicts that it announces', async () => {
    const { folder, verdicts } = await followTutorial(PAGE);
    expect(verdicts).toEqual(['invalid', 'valid', 'valid']);
    expect(existsSync(join(folder, 'node_modules/assay/package.json'))).toBe(true);
  });
});
