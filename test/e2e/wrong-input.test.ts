import { expect, it } from 'vitest';
import { folderWith } from '../support/plugin-folder.js';
import { assay, installAssay, temporaryFolder } from '../support/program.js';

const PICKY = `import { AssayError } from 'assay/plugin';
import { raft } from 'assay/systems';
export default {
  ...raft,
  name: 'picky',
  client() {
    throw new AssayError('bad-option', 'the nodes have no such table', 'Name another table.');
  },
};`;

it.each([['run'], ['hunt', '--runs', '20', '--jobs', '2'], ['certify', '--jobs', '2']])(
  '%s exits with 254 if an option proves wrong only after the start',
  async (command, ...flags) => {
    const folder = folderWith({ 'systems/picky.mjs': PICKY });
    installAssay(folder);
    const { exitCode, all } = await assay(folder, [command, 'picky', '--backend', 'sim', '--seed', '1', ...flags]);
    expect(all).toContain('Name another table.');
    expect(all).not.toContain('The harness stopped');
    expect(exitCode).toBe(254);
  },
);

it('a simulated run is not told to use the simulator', async () => {
  const folder = temporaryFolder();
  const noEngine = { DOCKER_HOST: `unix://${folder}/none.sock` };
  const at = await assay(folder, ['run', 'raft', '--backend', 'sim', '--nemesis', 'kill:at=vote']);
  const image = await assay(folder, ['run', 'etcd', '--backend', 'sim', '--image', 'never-seen'], noEngine);
  expect([at.all, image.all]).toEqual([
    expect.stringContaining('Try cue=ack.'),
    expect.stringContaining('DOCKER_HOST'),
  ]);
  expect(at.all + image.all).not.toContain('--backend sim');
});
