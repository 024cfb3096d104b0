import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { lacksSupervisor } from '../support/native.js';
import { assay, PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { lacksPackages } from '../support/requirements.js';

const readme = readFileSync(join(PACKAGE_ROOT, 'README.md'), 'utf8');

it.skipIf(lacksPackages() || (await lacksSupervisor()))(
  'the README has a find that its command shows',
  async () => {
    const [, command = 'no command'] = /^npx --no assay (certify .*)/m.exec(readme) ?? [];
    const { exitCode, stdout } = await assay(temporaryFolder(), command.split(' '));
    expect([exitCode, stdout.replace(/\s+/g, ' ')]).toEqual([
      1,
      expect.stringMatching(/lost the rename to \S+\/snap\/db /),
    ]);
  },
  1_500_000,
);
