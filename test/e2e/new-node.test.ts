import { mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { writeNewFiles } from '../../src/cli/write-new-files.js';
import { folderWith } from '../support/plugin-folder.js';
import { temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

describe('assay new node', async () => {
  it.each([
    [['node', 'x', '--language', 'pyton'], /Did you mean "python"/],
    [['workload', 'x', '--language', 'go'], /a workload has no --language/],
    [['node', '../x'], /a node cannot be called "..\/x"/],
    [['node', 'workloads'], /Assay reserves the folder of that name/],
  ])('refuses %j', async (words, message) => {
    const folder = temporaryFolder();
    expect(await quickAssay(folder, ['new', ...words])).toMatchObject({
      exitCode: 254,
      stderr: expect.stringMatching(message),
    });
    expect(readdirSync(folder)).toEqual([]);
  });

  it('writes nothing if one of its files is there, even as a link that leads nowhere', async () => {
    const folder = temporaryFolder();
    mkdirSync(join(folder, 'mine'));
    symlinkSync('elsewhere', join(folder, 'mine/README.md'));
    const { exitCode, stderr } = await quickAssay(folder, ['new', 'node', 'mine']);
    expect([exitCode, stderr]).toEqual([254, expect.stringContaining('would overwrite')]);
    expect(readdirSync(join(folder, 'mine'))).toEqual(['README.md']);
  });

  it('takes back what it wrote if a later file cannot be written', () => {
    const folder = folderWith({ 'old/precious': '', file: '' });
    const files = ['new/a', 'old/b', 'file/c'].map((path) => ({ path, text: 'text' }));
    expect(() => writeNewFiles(folder, files)).toThrow(/cannot write .*file\/c/);
    expect(readdirSync(folder, { recursive: true }).sort()).toEqual(['file', 'old', 'old/precious']);
  });
});
