import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runRecordSchema } from '../../src/results/store/run-record.js';
import { nightly } from '../support/nightly.js';
import { assay, SLOW_CLOCK, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';
import { replayed } from './shrink.setup.js';

it('a failed run shrinks to a story, a report and a file that repeats it anywhere', async () => {
  const folder = temporaryFolder();
  await quickAssay(folder, 'run raft --nodes 3 --time-limit 2s --seed 1 --reads follower'.split(' '));
  const { stdout, exitCode } = await assay(folder, ['shrink', 'latest', '--budget', '70ms', '--json'], SLOW_CLOCK);
  expect(exitCode).toBe(1);
  const { id, story } = runRecordSchema.parse(JSON.parse(stdout).smallest);
  const file = (name: string) => readFileSync(join(folder, 'results', id, name), 'utf8');
  expect(story?.join('\n')).toMatch(/becomes leader.*read .*invoked at/s);
  expect(file('story.txt')).toContain(story?.at(-1));
  expect(file('report.html')).toContain('How it happened');
  expect(await replayed(file('schedule.json'))).toMatchObject({ exitCode: 1 });
  const unfixed = await quickAssay(folder, ['prove-fix', id, '--jobs', '1']);
  expect(unfixed).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('is still there') });
});

it('shrinking that cannot repeat a failure says that it gave up, and leaves the schedule', async () => {
  const folder = temporaryFolder();
  await quickAssay(folder, 'run raft --nodes 3 --time-limit 2s --rate 100 --seed 1 --reads follower'.split(' '));
  const { stdout, exitCode } = await quickAssay(folder, 'shrink latest --reads log --budget 1ms'.split(' '));
  expect(stdout).toMatch(/Shrinking gave up: .*The verdict of \S+ is unchanged/s);
  expect(exitCode).toBe(2);
  const [, command = ''] = /Its schedule: npx --no assay (.*)/.exec(stdout) ?? [];
  expect((await quickAssay(folder, [...command.split(' '), '--reads', 'follower'])).exitCode).toBe(1);
});

nightly(it)('an exploration prints the story of each violation, with a command that repeats it', async () => {
  const folder = temporaryFolder();
  const { stdout, exitCode } = await quickAssay(
    folder,
    'explore raft --mutant persist-nothing --faults 1 --runs 4 --seed 1 --jobs 2'.split(' '),
  );
  expect(stdout).toMatch(/asks for votes.*before the vote was durable/s);
  expect(exitCode).toBe(1);
  const [, command = ''] = /Replay: npx --no assay (.*)/.exec(stdout) ?? [];
  expect((await quickAssay(folder, command.split(' '))).exitCode).toBe(1);
  const resumed = await quickAssay(folder, 'explore raft --resume latest --runs 1 --jobs 1'.split(' '));
  expect(resumed.stdout).toContain(command);
  expect(resumed.stdout).toContain('in 5 of 5 runs of raft (sim; explore, seed 1)');
  expect(resumed.exitCode).toBe(1);
});
