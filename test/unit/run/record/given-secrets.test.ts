import { expect, it, onTestFinished } from 'vitest';
import { hideSecrets } from '../../../../src/core/secrets/hide-secrets.js';
import { rememberSecretsOf } from '../../../../src/run/record/given-secrets.js';
import { defineSystem } from '../../../../src/systems/plugin/index.js';
import { folderWith } from '../../../support/plugin-folder.js';
import { REGISTERS } from '../../../support/short-adapters.js';

it("a node's settings are read although a linter's name a thousand sources", () => {
  const folders = ['a', 'b', 'c', 'd', 'e'].map((name) => `src/${name}`);
  const sources = folders.flatMap((folder) => Array.from({ length: 200 }, (_, at) => [`${folder}/${at}.js`, '']));
  const before = process.cwd();
  onTestFinished(() => process.chdir(before));
  process.chdir(
    folderWith({
      ...Object.fromEntries(sources),
      'biome.json': JSON.stringify({ files: { includes: folders } }),
      'config/node.yaml': 'password: made-up-2718x\n',
    }),
  );
  rememberSecretsOf(defineSystem(REGISTERS), {});
  expect(hideSecrets('tried made-up-2718x')).toBe('tried ***');
});
