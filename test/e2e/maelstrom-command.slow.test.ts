import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { IS_NIGHTLY, nightly } from '../support/nightly.js';
import { folderWith } from '../support/plugin-folder.js';
import { assay, PACKAGE_ROOT, sendSignal, temporaryFolder, untilOutput } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

const node = (name: string) => join(PACKAGE_ROOT, 'test/nodes/python', `${name}.py`);

/** Runs `assay maelstrom test` for half a second, with the test node that implements the workload. */
function test(folder: string, workload: string, flags: string) {
  const bin = node(workload.replace(/:.*/, ''));
  return quickAssay(folder, [
    'maelstrom',
    'test',
    '-w',
    workload,
    '--bin',
    bin,
    '--time-limit',
    '0.5',
    ...flags.split(' '),
  ]);
}

const runsIn = (folder: string) => readdirSync(join(folder, 'results')).filter((name) => name.includes('-maelstrom-'));

describe('assay maelstrom test', () => {
  it("does not pass a run without requests, prints the logs, and ignores the user's system of its name", async () => {
    const folder = folderWith({ 'systems/maelstrom.mjs': "throw new Error('loaded');" });
    const flags = '--node-count 2 --rate 0 --nemesis partition --log-net-send --log-net-recv --log-stderr --seed 1';
    const bin = join(PACKAGE_ROOT, 'src/cli/templates/nodes/python/main.py');
    const { exitCode, stdout, stderr } = await test(folder, 'lin-kv', `${flags} --verbose --bin ${bin} -- --json`);
    expect(stdout).toMatch(/ crashes +No node crashed by itself/);
    expect(stdout).not.toMatch(/^Replay: .*--verbose/m);
    expect(stdout).toMatch(/^UNKNOWN {2}No violation was found, but there is too little evidence/);
    expect(stdout).toMatch(/operations 0 .* faults\s+confirmed\s+1\s+of\s+1/s);
    expect(stdout).toMatch(/^Replay: npx --no assay maelstrom test --workload lin-kv .* --seed 1 -- --json$/m);
    for (const line of [/ send .*"init_ok"/, / recv .*"node_ids":\["n0","n1"\]/, /^n1 stderr: n1 is one of/m]) {
      expect(stderr).toMatch(line);
    }
    expect([exitCode, runsIn(folder).length]).toEqual([2, 1]);
  });

  it('repeats a valid test with the next seed, and prints the last run as JSON', async () => {
    const folder = temporaryFolder();
    const { exitCode, stdout } = await test(folder, 'echo', '--node-count 1 --rate 200 --test-count 2 --seed 7 --json');
    expect(JSON.parse(stdout)).toMatchObject({ verdict: 'valid', options: { seed: 8 } });
    expect([exitCode, runsIn(folder).length]).toEqual([0, 2]);
  });

  it('runs again for longer if too few requests were sent', async () => {
    const flags = ['--bin', node('echo'), ...'-w echo --time-limit 0.5 --node-count 1'.split(' ')];
    const running = assay(temporaryFolder(), ['maelstrom', 'test', ...flags]);
    expect(await untilOutput(running, /Running again.*\nRunning maelstrom/)).toMatch(/with a time limit of 20\b/);
    sendSignal(running, 'SIGINT');
    expect((await running).exitCode).toBe(255);
  });

  nightly(it)('takes the verdict of that longer run', async () => {
    const folder = temporaryFolder();
    const { exitCode, stdout } = await test(folder, 'echo', '--node-count 1 --json');
    expect(JSON.parse(stdout)).toMatchObject({ verdict: 'valid', options: { timeLimitMs: 20_000 } });
    expect([exitCode, runsIn(folder).length]).toEqual([0, 2]);
  });

  it('stops at the first test that exceeds a limit, and ends with the figures', async () => {
    const folder = temporaryFolder();
    const flags = '--node-count 2 --rate 100 --max-msgs-per-op 0 --test-count 3 --seed 1';
    const { exitCode, stdout } = await test(folder, 'broadcast:rest=1s', flags);
    expect(stdout).toContain('✗ figures');
    expect(stdout).toMatch(
      /\nmsgs-per-op: servers \d.*\navailability: ok-fraction \d.*\nstable-latencies \(ms\): min \d.*$/,
    );
    expect([exitCode, runsIn(folder).length]).toEqual([1, 1]);
    if (IS_NIGHTLY) expect((await quickAssay(folder, ['replay', 'latest'])).stdout).toContain('✗ figures');
  });
});

describe('assay maelstrom serve', () => {
  it("has Maelstrom's port and flags, but listens at 127.0.0.1 only", async () => {
    const folder = temporaryFolder();
    expect((await quickAssay(folder, ['maelstrom', 'serve', '--help'])).stdout).toMatch(/default:\s+8080/);
    const serving = assay(folder, ['maelstrom', 'serve', '-p', '0', '-b', '0.0.0.0']);
    await untilOutput(serving, /http:\/\/127\.0\.0\.1:\d+/);
    sendSignal(serving, 'SIGINT');
    expect((await serving).stderr).toContain('Not used: --host 0.0.0.0');
  });
});
