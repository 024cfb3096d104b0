import { join } from 'node:path';
import { expect, it } from 'vitest';
import { nightly } from '../support/nightly.js';
import { MAY_REPEAT, PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

/** Runs a node of `test/nodes`. `check` judges the stored run again. */
async function run(node: string, workload: string, flags: string) {
  const folder = temporaryFolder();
  const bin = join(PACKAGE_ROOT, 'test/nodes', node);
  const ended = await quickAssay(folder, [
    'run',
    'maelstrom',
    '--bin',
    bin,
    '--workload',
    workload,
    MAY_REPEAT,
    ...`--operation-timeout 60s --seed 1 ${flags}`.split(' '),
  ]);
  return { ...ended, check: (...more: string[]) => quickAssay(folder, ['check', 'latest', ...more]) };
}

const WRONG = '--nemesis none --time-limit 2 --args=--wrong';

it('a node that lacks an element in the end is named, also by assay check', async () => {
  const { check, ...first } = await run('python/broadcast.py', 'broadcast:rest=0s', `${WRONG} --nodes 1`);
  for (const ended of [first, await check()]) {
    expect(ended).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('The final read on n0 is wrong') });
  }
});

it("assay check takes another isolation level than the workload's", async () => {
  const workload = 'txn-rw-register:isolation=read-committed';
  const { check } = await run('python/txn-rw-register.py', workload, '--nemesis none --time-limit 1 --nodes 1');
  expect((await check()).stdout).toMatch(/contradicts\s+read\s+committed/);
  expect((await check('--isolation', 'serializable')).stdout).toMatch(/contradicts\s+serializable/);
});

it('the first line names only the faults that a run gets', async () => {
  const { stderr } = await run('python/echo.py', 'echo', '--time-limit 0.2 --nodes 1 --once');
  expect(stderr).toContain('workload echo, faults pause, seed');
});

nightly(
  it.each([
    ['python/echo.py', 'echo'],
    ['python/unique-ids.py', 'unique-ids'],
    ['python/lin-kv.py', 'lin-kv'],
    ['python/broadcast.py', 'broadcast'],
    ['python/g-set.py', 'g-set'],
    ['python/g-counter.py', 'g-counter'],
    ['python/pn-counter.py', 'pn-counter'],
    ['python/txn-list-append.py', 'txn-list-append'],
    ['python/txn-rw-register.py', 'txn-rw-register:isolation=read-committed'],
    ['python/kafka.py', 'kafka'],
    ['javascript/echo.mjs', 'echo'],
    ['javascript/unique-ids.mjs', 'unique-ids'],
    ['javascript/lin-kv.mjs', 'lin-kv'],
    ['javascript/broadcast.mjs', 'broadcast'],
  ]),
)('%s passes %s under partitions, and fails with --wrong', async (node, workload) => {
  const correct = await run(node, workload, '--nemesis partition:interval=1s,duration=1s --time-limit 5');
  expect([correct.exitCode, (await correct.check()).exitCode], correct.stdout).toEqual([0, 0]);
  const wrong = await run(node, workload, WRONG);
  expect([wrong.exitCode, (await wrong.check()).exitCode], wrong.stdout).toEqual([1, 1]);
});

nightly(
  it.each([
    ['--skips', 'poll-skip'],
    ['--repeats', 'nonmonotonic-poll'],
    ['--appends-twice', 'duplicate'],
    ['--holds-back', 'unseen'],
    ['--denies', 'aborted-read'],
    ['--commits-on-send', 'committed-too-far'],
  ]),
)('kafka.py %s shows %s, also to assay check', async (bug, kind) => {
  const flags = `--nemesis none --time-limit 4 --nodes 2 --concurrency 4 --args=${bug}`;
  const { exitCode, check } = await run('python/kafka.py', 'kafka:rest=0s', flags);
  expect([exitCode, await check()]).toMatchObject([1, { exitCode: 1, stdout: expect.stringContaining(`${kind}: `) }]);
});
