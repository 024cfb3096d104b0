import { describe, expect, it } from 'vitest';
import { sized } from '../support/nightly.js';
import { folderWith } from '../support/plugin-folder.js';
import { assay, installAssay, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

const PICKY = `import { AssayError } from 'assay/plugin';
import { raft } from 'assay/systems';
export default {
  ...raft,
  name: 'picky',
  client() {
    throw new AssayError('bad-option', 'the nodes have no such table', 'Name another table.');
  },
};`;

async function expectRefusal(command: string, ...flags: string[]) {
  const folder = folderWith({ 'systems/picky.mjs': PICKY });
  installAssay(folder);
  const { exitCode, all } = await assay(folder, [command, 'picky', '--backend', 'sim', '--seed', '1', ...flags]);
  expect(all).toContain('Name another table.');
  expect(all).not.toContain('Assay stopped');
  expect(exitCode).toBe(254);
}

describe('if an option proves wrong only after the start', () => {
  it('run exits with 254', () => expectRefusal('run'));
  it('hunt exits with 254', () => expectRefusal('hunt', '--runs', '20', '--jobs', sized('1', '2')));
  it('certify exits with 254', () => expectRefusal('certify', '--jobs', '2'));
});

it('a simulated run is not told to use the simulator', async () => {
  const folder = temporaryFolder();
  const noEngine = { DOCKER_HOST: `unix://${folder}/none.sock` };
  const at = await quickAssay(folder, ['run', 'raft', '--backend', 'sim', '--nemesis', 'kill:at=vote']);
  const image = await quickAssay(folder, ['run', 'etcd', '--backend', 'sim', '--image', 'never-seen'], noEngine);
  expect([at.stderr, image.stderr]).toEqual([
    expect.stringContaining('Try cue=ack.'),
    expect.stringContaining('DOCKER_HOST'),
  ]);
  expect(at.stdout + at.stderr + image.stdout + image.stderr).not.toContain('--backend sim');
});
