import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { huntFileSchema } from '../../src/results/store/search-files.js';
import { nightly, sized } from '../support/nightly.js';
import { assay, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

const HUNT = ['hunt', 'raft', '--jobs', sized('1', '2'), '--json'];

it('a hunt stores a run that shows the bug, and its replay has the same events', async () => {
  const folder = temporaryFolder();
  const { exitCode, stdout } = await quickAssay(folder, [
    ...HUNT,
    '--runs',
    '4',
    '--seed',
    '1',
    '--nodes',
    '3',
    '--mutant',
    'persist-nothing',
    ...sized(['--fail-fast'], []),
  ]);
  const { failures } = huntFileSchema.parse(JSON.parse(stdout));
  expect(exitCode).toBe(1);
  const runId = failures[0]?.smallest?.runId ?? 'none';
  const replayed = await quickAssay(folder, ['replay', runId]);
  expect(replayed.exitCode).toBe(1);
  expect(replayed.stdout).toContain(`The events are the same as in ${runId}, to the byte.`);
  const { story, rule } = failures[0] ?? {};
  expect(story?.events.at(-1)).toContain(rule);
  expect((await quickAssay(folder, story?.replay.split(' ').slice(3) ?? [])).exitCode).toBe(1);
});

it('a hunt continues where an earlier one ended', async () => {
  const folder = temporaryFolder();
  const first = await quickAssay(folder, [...HUNT, '--runs', '3', '--seed', '2', '--nodes', '3', '--without-traces']);
  expect(first.exitCode).toBe(0);
  const { stdout } = await quickAssay(folder, [...HUNT, '--runs', '2', '--resume', 'latest']);
  const { runs, seed, nodes, traces } = huntFileSchema.parse(JSON.parse(stdout));
  expect({ runs: runs.valid + runs.invalid + runs.unknown, seed, nodes }).toEqual({ runs: 5, seed: 2, nodes: 3 });
  expect(traces).toBe(false);
  const other = await quickAssay(folder, ['hunt', 'raft', '--runs', '1', '--resume', 'latest', '--seed', '3']);
  expect(other.stderr).toContain('had a different value for --seed');
  expect(other.exitCode).toBe(254);
  const elsewhere = await quickAssay(folder, ['hunt', 'raft', '--resume', 'latest', '--backend', 'docker']);
  expect(elsewhere.stderr).toContain('had a different value for --backend');
});

it('a hunt has its whole budget in a process that began long before its command', async () => {
  const now = performance.now.bind(performance);
  const older = vi.spyOn(performance, 'now').mockImplementation(() => now() + 3_600_000);
  onTestFinished(() => older.mockRestore());
  const flags = ['--runs', '1', '--budget', '30m', '--seed', '2', '--nodes', '3'];
  const { stdout } = await quickAssay(temporaryFolder(), [...HUNT, ...flags]);
  expect(JSON.parse(stdout).runs).toMatchObject({ valid: 1 });
});

/** A workload whose checker never has enough evidence. */
const THIN_WORKLOAD = `import { defineWorkload, z } from 'assay/plugin';
const result = { checker: 'thin', verdict: 'unknown', reason: 'thin-evidence', summary: 'Too thin.', anomalies: [], facts: {} };
export default defineWorkload({
  name: 'thin',
  description: 'Reads.',
  options: z.object({}),
  needs: ['read'],
  create: () => ({
    next: () => ({ f: 'read', key: 'k' }),
    finalReads: () => [],
    checkers: () => [{ name: 'thin', reads: 'history', observe() {}, conclude: () => result }],
  }),
});
`;

it('a hunt in which most runs are inconclusive is unknown, says why, and how to replay one', async () => {
  const folder = temporaryFolder();
  mkdirSync(join(folder, 'workloads'));
  writeFileSync(join(folder, 'workloads/thin.ts'), THIN_WORKLOAD);
  const { stdout, exitCode } = await quickAssay(
    folder,
    'hunt raft --runs 2 --seed 3 --nodes 3 --workload thin --jobs 1 --verbose'.split(' '),
  );
  expect(stdout).toContain('2 of them were unknown (2 with too little evidence).');
  expect(stdout).toMatch(/with too little evidence .*, first in run \d\n.*\n {2}Replay: npx --no assay run raft /);
  expect(exitCode).toBe(2);
});

nightly(it)('the shards of a hunt are merged, and --shard needs a seed', async () => {
  const folder = temporaryFolder();
  const shard = (part: string) => [
    ...HUNT,
    '--runs',
    '3',
    '--nodes',
    '3',
    '--shard',
    part,
    '--results',
    part[0] as string,
  ];
  expect((await quickAssay(folder, shard('1/2'))).stderr).toContain('--shard needs --seed');
  await Promise.all(['1/2', '2/2'].map((part) => assay(folder, [...shard(part), '--seed', '3'])));
  const { stdout, exitCode } = await quickAssay(folder, ['merge', '1', '2']);
  expect([exitCode, stdout]).toEqual([0, expect.stringContaining('no violation in 3 runs of raft')]);
  expect((await quickAssay(folder, ['certify', '--resume', 'latest'])).stderr).toContain(
    'Continue it: npx --no assay hunt raft --resume',
  );
});

it('a hunt of a server says what it needs, and leaves no folder', async () => {
  const folder = temporaryFolder();
  expect((await quickAssay(folder, ['hunt', 'etcd', '--seed', '624347280'])).stderr).toMatch(/no Docker engine/i);
  expect(readdirSync(folder)).toEqual([]);
});

it('a hunt names a build once, also if other threads perform it', async () => {
  const folder = temporaryFolder();
  mkdirSync(join(folder, 'workloads'));
  const builder = `const channel = new BroadcastChannel('assay-builds');
for (const isOver of [false, false, true, true]) channel.postMessage({ doing: 'building a test', isOver });
channel.close();`;
  const atImport = `import { Worker } from 'node:worker_threads';
await new Promise((resolve) => new Worker(${JSON.stringify(builder)}, { eval: true, execArgv: [] }).on('exit', resolve));`;
  writeFileSync(join(folder, 'workloads/thin.mjs'), atImport + THIN_WORKLOAD);
  const { stderr } = await quickAssay(
    folder,
    'hunt raft --runs 1 --seed 1 --nodes 1 --nemesis none --jobs 1'.split(' '),
  );
  expect(stderr.match(/^Building a test\. /gm)).toHaveLength(1);
});
