import { mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { writeNewFiles } from '../../src/cli/write-new-files.js';
import { sized } from '../support/nightly.js';
import { folderWith } from '../support/plugin-folder.js';
import { temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';
import { lacksGo } from '../support/requirements.js';
import { inTurn } from '../support/turns.js';

const ANNOUNCED = /```sh\n(?<commands>[^`]*)\n```\n\nThe verdict is _\w+_, with exit code (?<code>\d)/g;

describe('assay new node', async () => {
  for (const language of ['python', 'javascript', 'go']) {
    const test = it.skipIf(language === 'go' && (await lacksGo()));
    (language === 'python' ? test : inTurn(test))(
      `writes a node in ${language} that passes alone and fails with three, as its README says`,
      async () => {
        const folder = folderWith({ 'package.json': '{ "type": "commonjs" }' });
        expect((await quickAssay(folder, ['new', 'node', 'json', '--language', language])).exitCode).toBe(0);
        const own = join(folder, 'json');
        const codes: unknown[] = [];
        for (const { groups } of readFileSync(join(own, 'README.md'), 'utf8').matchAll(ANNOUNCED)) {
          const commands = groups?.commands?.split('\n') ?? [];
          const [, , , ...words] = commands.pop()?.split(' ') ?? [];
          for (const build of commands) await execa('sh', ['-c', build], { cwd: own });
          const shorter = sized(['--time-limit', '0.5', '--rate', '300'], []);
          const { exitCode, stdout, stderr } = await quickAssay(own, [...words, ...shorter, '--seed', '1']);
          expect(exitCode, stdout + stderr).toBe(Number(groups?.code));
          expect(stdout).toMatch(exitCode === 0 ? /✓ linearizability/ : /✗ linearizability.*✓ protocol/s);
          codes.push(exitCode);
        }
        expect(codes).toEqual([0, 1]);
      },
    );
  }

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
