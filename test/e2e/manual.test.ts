import { cpSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { nightly } from '../support/nightly.js';
import { PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';
import { inTurn } from '../support/turns.js';
import { followTutorial } from '../support/tutorial.js';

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
  inTurn(it)('leads from a history to a failure, and past it', async () => {
    expect((await followTutorial(chapter(HISTORY))).verdicts).toEqual(['invalid', 'valid']);
  });

  nightly(it.each(others))(
    '%s has commands that give the verdicts that it announces',
    async (file) => {
      const page = chapter(file);
      expect((await followTutorial(page.includes(INSTALL) ? page : INSTALL + page)).verdicts).not.toEqual([]);
    },
    900_000,
  );
});

describe('assay docs', () => {
  const docs = (...topics: string[]) => quickAssay(temporaryFolder(), ['docs', ...topics]);

  it.each([
    [[], /^# The manual.*A history \(assay docs history\)/s],
    [['image'], /^# An image or a compose file/],
    [['stale-read'], /^- `stale-read`: a read returned an old value/],
    [['known', 'failures'], /^## Known failures/],
    [['ElectionSafety'], /`ElectionSafety` of Raft \(§5\.2\): /],
    [['elect-double-vote'], /ignores votedFor.*`raft-steps` reports `HandleRequestVoteRequest`/s],
    [['raft-mutants'], /`elect-double-vote`.*`session-no-dedup`.*cannot detect it/s],
    [['paxos-steps', 'nemesis'], /NAME-steps.*injects faults/s],
  ])('prints %j', async (topics, text) => {
    expect(await docs(...topics)).toMatchObject({ exitCode: 0, stdout: expect.stringMatching(text) });
  });

  inTurn(it)('says that the manual is missing from a stripped installation, which still prints verdicts', async () => {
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

  it('suggests a topic for a misspelt one', async () => {
    expect(await docs('stale-raed')).toMatchObject({ exitCode: 254, stderr: expect.stringContaining('"stale-read"') });
  });

  it('is named by a failed check and by an error', async () => {
    const check = (file: string) => quickAssay(temporaryFolder(), ['check', join(PACKAGE_ROOT, file)]);
    const failed = await check('test/inputs/hard-cases/answer-of-other-steps.edn');
    expect(failed.stdout).toMatch(/^Explain: npx --no assay docs transactions$/m);
    expect((await check('LICENSE')).stderr).toMatch(/^Explain: npx --no assay docs bad-file$/m);
  });
});
