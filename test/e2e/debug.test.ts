import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { lacksSupervisor, lacksTool } from '../support/native.js';
import { PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';
import { keeperRun, latestIn, staleRun } from './debug.setup.js';

describe('assay debug', () => {
  it('refuses a run in real time, and points to the simulator', async () => {
    const { folder } = await staleRun();
    const { file, record } = latestIn(folder);
    writeFileSync(file, JSON.stringify({ ...record, options: { ...record.options, backend: 'docker' } }));
    expect(await quickAssay(folder, ['debug', 'latest'])).toMatchObject({
      exitCode: 254,
      stderr: expect.stringMatching(/this run was in docker.*\n.*assay hunt raft --reads follower --backend sim/),
    });
  });

  it.each([
    ['--at 3', 'Pass a time (1.25s), a step'],
    ['--at step:99', 'is beyond the story'],
    ['--at violation:lost-update', 'It has stale-read'],
    ['--at 1s --nth 2', '--nth needs a function or a log line'],
    ['--node n4', 'The nodes are n1, n2 and n3.'],
    ['--files results', '--files would overwrite'],
    ['--exec n1 ls -l', '--exec needs a Linux program'],
    ['--at log:became leader', '"leader" follows it'],
  ])('refuses %s', async (flags, message) => {
    const { exitCode, stderr } = await quickAssay((await staleRun()).folder, ['debug', 'latest', ...flags.split(' ')]);
    expect(stderr).toContain(message);
    expect(exitCode).toBe(254);
  });

  it.each(['--gdb n3', '--stacks', '--at function:step'])(
    'refuses %s for Go in WebAssembly before it builds or plays anything, and names the flag for Linux',
    async (flags) => {
      const schedule = join(PACKAGE_ROOT, 'src/systems/libraries/finds/joint-left-twice.json');
      const args = ['debug', schedule, '--source', 'no-such-checkout', ...flags.split(' ')];
      const { exitCode, stderr } = await quickAssay(temporaryFolder(), args);
      expect(stderr).toContain('needs a Linux program, and these nodes are Go, compiled to WebAssembly');
      expect(stderr).toMatch(/assay replay \S+joint-left-twice.json'? --source no-such-checkout --native/);
      expect(exitCode).toBe(254);
    },
  );
});

describe.skipIf((await lacksSupervisor()) || lacksTool('cc'))('assay debug of a Linux program', () => {
  it('gives a command its own flags, stdout and the exit code, at the end of a valid run', async () => {
    const { assay, results } = await keeperRun('never');
    const files = join(results, 'files');
    const ended = await assay(
      'debug',
      'latest',
      '--files',
      files,
      '--exec',
      'n1',
      'sh',
      '-c',
      'echo "$0"; exit 9',
      '--help',
    );
    expect(ended).toMatchObject({
      exitCode: 9,
      stdout: '--help',
      stderr: expect.stringContaining('which has no violation'),
    });
    expect(existsSync(join(files, 'n1/assay/data/journal'))).toBe(true);
  });
});
