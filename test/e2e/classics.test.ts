import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { RunRecord } from '../../src/results/store/run-record.js';
import { BUGS, type ClassicBug } from '../bench/classics/bugs.js';
import { buildServer, CLASSICS } from '../bench/classics/build.js';
import { lacksRaftLibraries } from '../support/libraries.js';
import { lacksSupervisor } from '../support/native.js';
import { nightly } from '../support/nightly.js';
import { assay, temporaryFolder } from '../support/program.js';

/** Another release of Go leads to other events, so no single seed is sure to show a bug. */
const MOST_SEEDS = 20;

it('the table of classic bugs, their README and the server have the same twelve switches', () => {
  const read = (...path: string[]) => readFileSync(join(CLASSICS, ...path), 'utf8');
  const sources = readdirSync(join(CLASSICS, 'server')).map((file) => read('server', file));
  const namesIn = (text: string, pattern: RegExp) => new Set([...text.matchAll(pattern)].map(([, name]) => name));
  const names = new Set(BUGS.map(({ name }) => name));
  expect(names.size).toBe(12);
  expect(namesIn(sources.join(''), /\bbug [!=]= "(.+?)"/g)).toEqual(names);
  expect(namesIn(read('README.md'), /^\| `([a-z-]+)` \|/gm)).toEqual(names);
});

const lacksTools = (await lacksRaftLibraries()) || (await lacksSupervisor());

nightly(describe.skipIf(lacksTools))('the server with classic bugs', () => {
  it.each(BUGS)('shows $name to a client, in a run that is valid without the bug', async (bug) => {
    const folder = temporaryFolder();
    const [broken, correct] = [await buildServer(bug, folder), await buildServer(undefined, folder)];
    const run = async (bin: string, seed: number): Promise<RunRecord> => {
      const flags = ['--bin', bin, '--seed', `${seed}`, '--recovery', '10s', '--results', folder, '--json'];
      const { stdout, stderr } = await assay(CLASSICS, ['run', 'classics', ...flags, ...bug.directedRun.split(' ')]);
      expect(stdout, stderr).not.toBe('');
      return JSON.parse(stdout);
    };
    const isSeen = ({ checks }: RunRecord) =>
      checks.some(({ checker, verdict }) => checker === (bug.seenBy ?? 'linearizability') && verdict === 'invalid');

    let seed = 1;
    while (!isSeen(await run(broken, seed))) expect(seed++, 'seeds that showed nothing').toBeLessThan(MOST_SEEDS);
    const { verdict, narrative } = await run(correct, seed);
    expect(verdict, `seed ${seed}: ${narrative.join(' ')}`).toBe('valid');
  });
});

nightly(describe.skipIf(lacksTools))('a quick certification of that server', () => {
  async function certify(bug: ClassicBug | undefined, folder: string) {
    const flags = ['--bin', await buildServer(bug, folder), '--backend', 'sim', '--seed', '1', '--results', folder];
    return assay(CLASSICS, ['certify', 'classics', ...flags, '--fail-fast', '--verbose']);
  }

  it('is valid without a bug, and its certificate can be verified', { timeout: 1_800_000 }, async () => {
    const folder = temporaryFolder();
    const { exitCode, stdout, stderr } = await certify(undefined, folder);
    expect(exitCode, stdout).toBe(0);
    expect(stdout).toMatch(/The valid runs completed \d+ episodes/);
    expect(stderr).toContain('this campaign needs');
    const verified = await assay(CLASSICS, ['verify', 'latest', '--results', folder]);
    expect(verified.exitCode).toBe(0);
    expect(verified.stdout).toMatch(/No violation in \d+ runs \(\d+ episodes\)/);
  });

  it('is invalid if followers do not sync their logs', { timeout: 1_800_000 }, async () => {
    const bug = BUGS.find(({ name }) => name === 'log-unsynced');
    expect((await certify(bug, temporaryFolder())).exitCode).toBe(1);
  });
});
