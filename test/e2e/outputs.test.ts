import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { quickAssay, sharedAssay } from '../support/quick-assay.js';

const RUN = 'run raft --nodes 1 --time-limit 1s --nemesis none --seed 1';
const stored = sharedAssay(RUN.split(' '));

it("no source uses Node's recursive mkdir, which spins there", () => {
  const src = join(PACKAGE_ROOT, 'src');
  const files = readdirSync(src, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.ts'));
  expect(files.filter((name) => /mkdirSync\(.*recursive/.test(readFileSync(join(src, name), 'utf8')))).toEqual([]);
});

it.each(['debug latest --at 0.5s --pcap', 'report latest --junit'])("`%s` leaves a user's file", async (command) => {
  const { folder } = await stored();
  writeFileSync(join(folder, 'notes'), 'mine');
  const { exitCode, stderr } = await quickAssay(folder, [...command.split(' '), 'notes']);
  expect([exitCode, stderr]).toEqual([254, expect.stringContaining('would overwrite notes')]);
  expect(readFileSync(join(folder, 'notes'), 'utf8')).toBe('mine');
});

it.each(['replay', 'report'])('`%s` lists every check only with --verbose', async (command) => {
  const { folder } = await stored();
  const line = /✓ crashes +No node crashed by itself/;
  expect((await quickAssay(folder, [command, 'latest'])).stdout).not.toMatch(line);
  expect((await quickAssay(folder, [command, 'latest', '--verbose'])).stdout).toMatch(line);
});

it.each([
  ['1', 1],
  ['', 0],
])('a campaign with ASSAY_TEST_SEED_SHIFT="%s" names that variable %i times', async (shift, times) => {
  const environment = { ASSAY_TEST_SEED_SHIFT: shift, ASSAY_TEST_QUIET_SHIFT: '' };
  const explore = 'explore raft --nodes 1 --runs 1 --jobs 1 --seed 1'.split(' ');
  const { stdout, stderr } = await quickAssay(temporaryFolder(), explore, environment);
  expect(stdout).toContain('Report:');
  expect(stderr.match(/ASSAY_TEST_SEED_SHIFT/g) ?? []).toHaveLength(times);
});

it('--junit replaces an earlier report', async () => {
  const { folder } = await stored();
  writeFileSync(join(folder, 'junit.xml'), '<testsuites/>');
  await quickAssay(folder, ['report', 'latest', '--junit', 'junit.xml']);
  expect(readFileSync(join(folder, 'junit.xml'), 'utf8')).toContain('name="assay"');
});

it("--results leaves a user's file with the name latest", async () => {
  const folder = temporaryFolder();
  mkdirSync(join(folder, 'results'));
  writeFileSync(join(folder, 'results/latest'), 'mine');
  await quickAssay(folder, RUN.split(' '));
  expect(readFileSync(join(folder, 'results/latest'), 'utf8')).toBe('mine');
});

it('stdout, stderr and JSON have no control code, and no command to a CI system', async () => {
  const { folder } = await stored();
  const file = join(folder, 'results/latest/run.json');
  const text = '\x1b[2J\x9b\n::error::forged';
  const error = { code: 'harness', message: 'it ended', wayOut: text };
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, 'utf8')), replay: text, error }));
  const { stdout, stderr } = await quickAssay(folder, ['report', 'latest']);
  for (const output of [stdout, stderr]) expect(output).toContain('\\x1b[2J\\x9b\n\\x3a:error::forged');
  expect((await quickAssay(folder, ['report', 'latest', '--json'])).stdout).toContain('\\u001b[2J\\u009b');
});
