import { cpSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { nightly } from '../support/nightly.js';
import { PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { followTutorial, shell } from '../support/tutorial.js';

const FOLDER = join(PACKAGE_ROOT, 'src/manual');
const chapter = (file: string) => readFileSync(join(FOLDER, file), 'utf8');
/** Chapters whose commands `tutorial-*.test.ts` run. */
const FOLLOWED_ELSEWHERE = ['01-guide.md', '02-image.md', '05-specification.md', '06-own-client.md', '29-languages.md'];
const HISTORY = '04-history.md';
const INSTALL = '```sh\nnpm install ../assay/assay-*.tgz\n```\n';
const others = readdirSync(FOLDER)
  .filter((file) => file.endsWith('.md') && /^npx /m.test(chapter(file)))
  .filter((file) => ![...FOLLOWED_ELSEWHERE, HISTORY].includes(file));

describe('the manual, followed with the installed package', () => {
  it('leads from a history to a failure, and past it', async () => {
    expect((await followTutorial(chapter(HISTORY))).verdicts).toEqual(['invalid', 'invalid', 'valid']);
  });

  it('leads to a checker that finds a bug, to a scenario, and to a flapping link', async () => {
    const page = chapter('14-plugins.md');
    const section = (heading: string) => new RegExp(`^${heading}\\n.*?(?=^## )`, 'ms').exec(page)?.[0] ?? '';
    const steps = [
      section('# Write a workload or a nemesis'),
      section('## A checker of your own'),
      section('## A scenario'),
      // The output is that of the last command.
      section('### A flapping link'),
    ];
    const { folder, verdicts, output } = await followTutorial(steps.join(''));
    expect(verdicts).toEqual(['invalid', 'valid', 'valid']);
    expect(output).toMatch(/faults confirmed (\d\d) of \1/);
    const run = 'npx --no assay run raft --workload growing --nemesis none --time-limit 2s --seed 1';
    expect(await shell(folder, run)).toMatch(/^VALID /m);
    const file = join(folder, 'nemeses/flap.ts');
    writeFileSync(file, readFileSync(file, 'utf8').replace("'cut', links", "'cut', links: [['n1', 'n2']]"));
    expect(await shell(folder, 'npx --no assay run raft --nemesis flap')).toMatch(
      /nemeses\/flap\.ts\) returned a\s+malformed/,
    );
  });

  nightly(it.each(others))('%s has commands that give the verdicts that it announces', async (file) => {
    const page = chapter(file);
    expect((await followTutorial(page.includes(INSTALL) ? page : INSTALL + page)).verdicts).not.toEqual([]);
  });
});

describe('assay docs', () => {
  it('says that the manual is missing from a stripped installation, which still prints verdicts', async () => {
    const cwd = temporaryFolder();
    for (const name of ['dist', 'package.json']) cpSync(join(PACKAGE_ROOT, name), join(cwd, name), { recursive: true });
    symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(cwd, 'node_modules'));
    const stripped = (args: string) =>
      execa(process.execPath, ['dist/src/cli/main.js', ...args.split(' ')], { cwd, reject: false });
    expect(await stripped('docs')).toMatchObject({
      exitCode: 254,
      stderr: expect.stringContaining('manual is missing'),
    });
    const failed = await stripped('run raft --nodes 3 --time-limit 2s --seed 1 --reads follower');
    expect(failed).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('Replay:') });
  });
});
