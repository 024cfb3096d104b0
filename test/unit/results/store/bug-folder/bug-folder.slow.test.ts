import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { openBugFolder } from '../../../../../src/campaign/bugs/open-folder.js';
import { readBugFolder, writeBugFolder } from '../../../../../src/results/store/bug-folder.js';
import { temporaryFolder } from '../../../../support/program.js';
import { bug, folderOf, schedule } from '../../../campaign/bugs/sample-bugs.js';

const SCHEDULES = [schedule(1, []), schedule(2, [])];

function written(): string {
  const path = temporaryFolder();
  writeBugFolder(folderOf(path, [bug('a', SCHEDULES)]));
  return path;
}

it.each(['kill', 'full disk'])('a %s at any step of writing leaves a folder with all its schedules', async (HOW) => {
  const outfile = join(temporaryFolder(), 'write.cjs');
  await build({
    entryPoints: [join(import.meta.dirname, 'write-split.ts')],
    bundle: true,
    platform: 'node',
    outfile,
  });
  let stopped = 0;
  for (let step = 1; step <= 16; step++) {
    const path = written();
    const words = ['-r', join(import.meta.dirname, 'stop-at.cjs'), outfile, path];
    const { failed, stderr } = await execa(process.execPath, words, { env: { HOW, STEP: `${step}` }, reject: false });
    const { schedules, bugs } = await readBugFolder(path);
    expect([...schedules.keys()]).toEqual(expect.arrayContaining(SCHEDULES.map(({ file }) => file)));
    if (failed && HOW !== 'kill') expect(stderr).toContain(`the disk is full: cannot write ${path}`);
    if (step === 16) expect([failed, bugs.length]).toEqual([false, 2]);
    stopped += Number(failed);
  }
  expect(stopped).toBeGreaterThan(10);
});

it.each(['nights.json', 'a/bug.json', 'a/reason.txt', `a/${SCHEDULES[0]?.file}`])(
  'a merge conflict in %s is named',
  async (name) => {
    const path = written();
    writeFileSync(join(path, name), '{\r\n<<<<<<< HEAD\r\n1\r\n=======\r\n2\r\n>>>>>>> main\r\n');
    await expect(readBugFolder(path)).rejects.toThrow(`${join(path, name)} has a merge conflict, in line 2`);
  },
);

it('files that Windows has saved give the same bug, and an empty reason accepts nothing', async () => {
  const path = written();
  const [file, reason] = [join(path, 'a/bug.json'), join(path, 'a/reason.txt')];
  writeFileSync(file, `\uFEFF${readFileSync(file, 'utf8').replaceAll('\n', '\r\n')}`);
  writeFileSync(reason, '\uFEFFLater. \r\n', 'utf16le');
  expect((await readBugFolder(path)).bugs).toEqual([bug('a', SCHEDULES, { reason: 'Later.' })]);
  writeFileSync(reason, ' \n');
  expect((await readBugFolder(path)).bugs).toEqual([bug('a', SCHEDULES)]);
});

it('a folder of another system or of a newer format is refused', async () => {
  const path = written();
  await expect(openBugFolder(path, { name: 'etcd' })).rejects.toThrow('has the bugs of raft, not of etcd');
  const file = join(path, 'a/bug.json');
  writeFileSync(file, readFileSync(file, 'utf8').replace('"format": 2', '"format": 3'));
  await expect(readBugFolder(path)).rejects.toThrow(/bug\.json.*newer version/);
});
