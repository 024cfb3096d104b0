import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { Engine } from '../../src/backends/docker/engine/engine.js';
import { removeImagesOf } from '../support/docker.js';
import { PACKAGE_ROOT } from '../support/program.js';
import { lacksDocker } from '../support/requirements.js';
import { followTutorial } from '../support/tutorial.js';

const PAGE = readFileSync(join(PACKAGE_ROOT, 'src/systems/tutorial.md'), 'utf8');

describe.skipIf(await lacksDocker())('the tutorial of src/systems/tutorial.md', () => {
  afterAll(() => removeImagesOf(new Engine().docker, 'tiny-store'));

  it('leads from an empty folder to the verdicts that it announces', async () => {
    const [, tutorial = ''] = /^# Certify your own system\n(.*?)^##/ms.exec(PAGE) ?? [];
    const { folder, verdicts } = await followTutorial(tutorial);
    expect(verdicts).toEqual(['invalid', 'valid']);
    expect(existsSync(join(folder, 'node_modules/assay/package.json'))).toBe(true);
  }, 300_000);
});
