import { appendFileSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { runRecordSchema } from '../../src/results/store/run-record.js';
import { sized } from '../support/nightly.js';
import { assay, MAY_REPEAT, sendSignal, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';
import { CERTIFY, latestId, SHORT, staleRun } from './cli.setup.js';

/** Waits until a campaign has recorded its first run. */
async function untilFirstRun(results: string): Promise<void> {
  const hasRun = (file: string) => existsSync(file) && JSON.parse(readFileSync(file, 'utf8')).runs.length > 0;
  const recorded = () =>
    existsSync(results) && readdirSync(results).some((name) => hasRun(join(results, name, 'campaign.json')));
  while (!recorded()) await setTimeout(50);
}

/** Waits until the history of the run in progress matches. A line of progress would come only after ten seconds. */
async function untilHistory(folder: string, pattern: RegExp): Promise<void> {
  const results = join(folder, 'results');
  const matches = (file: string) => existsSync(file) && pattern.test(readFileSync(file, 'utf8'));
  const isRecorded = () =>
    existsSync(results) && readdirSync(results).some((name) => matches(join(results, name, 'history.ndjson')));
  while (!isRecorded()) await setTimeout(50);
}

describe('assay run', () => {
  it('exits with 0 for a correct cluster, with a verdict, a report and a replay command', async () => {
    const folder = temporaryFolder();
    const { exitCode, stdout, stderr } = await assay(folder, ['run', 'raft', ...SHORT]);
    expect(stderr).toContain('seed 1');
    expect(stdout).toMatch(/^VALID {2}/);
    expect(stdout).toContain('Replay: npx --no assay run raft --backend sim --nodes 3 ');
    const report = /^Report: (.*)$/m.exec(stdout)?.[1] ?? 'no report';
    expect(readFileSync(join(folder, report), 'utf8')).toMatch(/^<!doctype html>/i);
    expect(exitCode).toBe(0);
  });

  it('exits with 1 and explains the stale read if followers answer reads', async () => {
    const { exitCode, stdout } = await staleRun();
    expect(stdout).toMatch(/^INVALID {2}/);
    expect(stdout).toMatch(/stale|read/);
    expect(exitCode).toBe(1);
  });

  it('exits with 2 if there is too little evidence', async () => {
    const { exitCode, stdout } = await quickAssay(temporaryFolder(), ['run', 'raft', ...SHORT, '--rate', '0.01']);
    expect(stdout).toMatch(/^UNKNOWN {2}/);
    expect(exitCode).toBe(2);
  });

  it('runs again for longer if only evidence is missing, unless --once forbids it', async () => {
    // The first fault comes after more than a second.
    const short = 'run raft --nodes 3 --rate 20 --time-limit 1s --json --nemesis kill:target=leader,interval=5s'.split(
      ' ',
    );
    const once = await quickAssay(temporaryFolder(), [...short, '--once']);
    expect([once.exitCode, JSON.parse(once.stdout).options.timeLimitMs]).toEqual([2, 1000]);

    const { exitCode, stdout, stderr } = await quickAssay(temporaryFolder(), [...short, MAY_REPEAT]);
    expect(stderr).toMatch(/kill never injected a fault\.\nRunning again with a time limit of 20/);
    expect([exitCode, JSON.parse(stdout).verdict]).toEqual([0, 'valid']);
  });

  it('does not run again if the clients cannot keep up with the rate', async () => {
    const swamped = 'run raft --nodes 3 --nemesis none --rate 20000 --concurrency 1 --time-limit 5s';
    const { exitCode, stdout, stderr } = await quickAssay(temporaryFolder(), [...swamped.split(' '), MAY_REPEAT]);
    expect([exitCode, stdout.replace(/\s+/g, ' ')]).toEqual([2, expect.stringContaining('could not keep up')]);
    expect(stderr).not.toContain('Running again');
  });

  it('stops on Ctrl-C, keeps what was recorded, and is not valid', async () => {
    const folder = temporaryFolder();
    const running = assay(folder, ['run', 'raft', '--time-limit', '100h', '--seed', '1']);
    await untilHistory(folder, /"kind":"ok"/);
    running.kill('SIGINT');
    const { exitCode, stderr } = await running;
    expect(stderr).toContain('Stopping and cleaning up');
    expect(exitCode).toBe(255);
    const record = runRecordSchema.parse(JSON.parse(readFileSync(join(folder, 'results/latest/run.json'), 'utf8')));
    expect(record).toMatchObject({ finished: true, verdict: 'unknown' });
    expect(record.counts.ok).toBeGreaterThan(0);
    expect(record.narrative.join(' ')).toMatch(/ in [\d.]+ (s|min( \d+ s)?) instead of 360000 s under /);
  });

  it('exits with 1 on Ctrl-C if a violation was found before', async () => {
    const folder = temporaryFolder();
    const running = assay(folder, ['run', 'raft', ...SHORT, '--time-limit', '100h', '--reads', 'follower']);
    // This seed has a stale read in its first ten simulated seconds.
    await untilHistory(folder, /"timeUs":\d{8}/);
    running.kill('SIGINT');
    expect((await running).exitCode).toBe(1);
  });
});

describe('a plugin that throws during a run', () => {
  it.each(sized(['nemesis'], ['workload', 'nemesis']))(
    'is a failure of the harness, not a violation: %s',
    async (kind) => {
      const folder = temporaryFolder();
      await quickAssay(folder, ['new', kind, 'throws']);
      const file = join(folder, kind === 'workload' ? 'workloads/throws.mts' : 'nemeses/throws.mts');
      const broken = readFileSync(file, 'utf8').replace(
        /(context\.)?random\.pick\(/,
        '(() => { throw new Error("bang"); })(',
      );
      writeFileSync(file, broken);
      const { exitCode, stdout } = await quickAssay(folder, ['run', 'raft', ...SHORT, `--${kind}`, 'throws']);
      // Match any whitespace, because the output may be wrapped between any two words.
      expect(stdout).toMatch(/Assay\s+stopped:\s+bang/);
      expect(exitCode).toBe(255);
    },
  );
});

describe('bad arguments: exit code 254, one message, and advice', () => {
  const cases: [string[], RegExp, RegExp][] = [
    [['rnu', 'raft'], /unknown command 'rnu'/, /Did you mean run\?/],
    [['run'], /missing required argument 'system'/, /--help/],
    [['run', 'rfat'], /there is no system "rfat"/, /Did you mean "raft"\?/],
    [['run', 'raft', '--sede', '1'], /unknown option '--sede'/, /Did you mean --seed\?/],
    [['run', 'raft', '--raeds', 'follower'], /unknown option '--raeds'/, /Did you mean --reads\?/],
    [
      ['run', 'raft', '--reads', 'folower'],
      /option "reads" of system raft cannot be "folower"/,
      /Did you mean "follower"\?/,
    ],
    [
      ['run', 'raft', '--mutant', 'elect-duble-vote'],
      /option "mutant" of system raft/,
      /Did you mean "elect-double-vote"\?/,
    ],
    [
      ['run', 'raft', '--mutant', 'fsync'],
      /cannot be "fsync"$/m,
      /The closest are persist-ack-before-fsync, .*; `assay list --verbose`/,
    ],
    [['run', 'raft', '--backend', 'dcoker'], /--backend cannot be "dcoker"/, /Did you mean "docker"\?/],
    [['run', 'raft', '--workload', 'regster'], /there is no workload "regster"/, /Did you mean "register"\?/],
    [
      ['run', 'raft', '--workload', 'register:kyes=3'],
      /workload register has no option "kyes"/,
      /Did you mean "keys"\?/,
    ],
    [['run', 'raft', '--nemesis', 'partiton'], /there is no nemesis "partiton"/, /Did you mean "partition"\?/],
    [['run', 'raft', '--nemesis', 'partition:shape=brigde'], /"shape" of nemesis partition/, /Did you mean "bridge"\?/],
    [
      ['run', 'raft', '--nemesis', 'kill:intervall=5s'],
      /nemesis kill has no option "intervall"/,
      /Did you mean "interval"\?/,
    ],
    [['run', 'raft', '--nemesis', 'kill:interval=5x'], /"interval" of nemesis kill/, /duration/],
    [['run', 'raft', '--time-limit', 'soon'], /--time-limit cannot be "soon"/, /duration above zero/],
    [['run', 'raft', '--nodes', '0'], /--nodes cannot be "0"/, /from 1 to 99/],
    [['run', 'raft', '--rate', '-5'], /--rate cannot be "-5"/, /above zero/],
    [['certify', 'raft', '--profile', 'quik'], /--profile cannot be "quik"/, /Did you mean "quick"\?/],
    [['certify', 'raft', '--backend', 'smi'], /--backend cannot be "smi"/, /Did you mean "sim"\?/],
    [
      ['certify', 'raft', '--backend', 'sim', '--mutant', 'fsync'],
      /cannot be "fsync"$/m,
      /The closest are persist-ack/,
    ],
    [['check', 'nowhere.ndjson'], /nowhere\.ndjson/, /./],
    [['report', 'nothing'], /there is no run "nothing"/, /assay run raft/],
    [['replay', 'latest'], /there is no run "latest"/, /assay run raft/],
    [['new', 'workloda', 'x'], /no kind of plugin "workloda"/, /Did you mean "workload"\?/],
    [['new', 'nemesis', 'Flaky Leader'], /cannot be called "Flaky Leader"/, /lowercase letters/],
    [['new', 'system', 'x', '--kind', 'protocoll'], /--kind cannot be "protocoll"/, /Did you mean "protocol"\?/],
    [['new', 'workload', 'x', '--kind', 'protocol'], /a workload has no --kind/, /assay new system/],
  ];
  it.each(cases)('assay %j creates no files', async (args, message, wayOut) => {
    const folder = temporaryFolder();
    const { exitCode, stdout, stderr } = await quickAssay(folder, args);
    expect(existsSync(join(folder, 'results'))).toBe(false);
    const text = stderr;
    expect(text).toMatch(message);
    expect(text).toMatch(wayOut);
    expect(text).not.toMatch(/^\s+at /m);
    expect(text.split('\n').length).toBeLessThanOrEqual(3);
    expect(stdout).toBe('');
    expect(exitCode).toBe(254);
  });

  it('the error is JSON with --json, and has a stack with ASSAY_DEBUG=1', async () => {
    const { stdout, stderr } = await quickAssay(temporaryFolder(), ['run', 'rfat', '--json'], { ASSAY_DEBUG: '1' });
    expect(JSON.parse(stdout)).toEqual({
      error: { code: 'unknown-name', message: 'there is no system "rfat"', wayOut: 'Did you mean "raft"?' },
    });
    expect(stderr).toMatch(/^\s+at /m);
  });

  it('the error names the file of a plugin that does not load', async () => {
    const folder = temporaryFolder();
    await quickAssay(folder, ['new', 'nemesis', 'broken']);
    writeFileSync(join(folder, 'nemeses/broken.mts'), 'export default 42;\n');
    const { exitCode, stderr } = await quickAssay(folder, ['run', 'raft', '--nemesis', 'broken']);
    expect(stderr).toMatch(/error: .*nemeses\/broken\.mts has no default export created with defineNemesis/);
    expect(exitCode).toBe(254);
  });
});

describe('commands over recorded runs', () => {
  it('check reports the line that is malformed', async () => {
    const folder = temporaryFolder();
    const history = join(folder, 'history.ndjson');
    writeFileSync(history, '{"kind":"invoke","timeUs":0,"process":0,"f":"read","key":"k1"}\n{"kind":"inv\n');
    appendFileSync(history, '{"kind":"ok","timeUs":9,"process":0,"f":"read","key":"k1","value":null}\n');
    const { exitCode, stderr } = await quickAssay(folder, ['check', history]);
    expect(stderr).toMatch(/history\.ndjson.*(line |:)2/);
    expect(exitCode).toBe(254);
  });

  it('report prints the verdict again, and writes the report and, on request, JUnit XML', async () => {
    const { folder } = await staleRun();
    const { exitCode, stdout } = await quickAssay(folder, ['report', latestId(folder), '--junit', 'junit.xml']);
    expect(stdout).toMatch(/^INVALID {2}/);
    expect(readFileSync(join(folder, 'junit.xml'), 'utf8')).toMatch(/<failure type="invalid"/);
    expect(exitCode).toBe(1);
  });
});

it('the help lists the commands by task, with three examples', async () => {
  const { stdout } = await quickAssay(temporaryFolder(), ['--help']);
  expect(stdout).toMatch(/^Test a system:\n {2}hunt .*\n {2}certify /m);
  expect(stdout).toMatch(/^Understand a failure:\n {2}replay /m);
  expect(stdout.match(/^ {2}assay /gm)).toHaveLength(3);
});

describe('the help of run and certify', () => {
  it('shows only the options of the chosen system', async () => {
    for (const args of [
      ['run', 'raft', '--help'],
      ['help', 'run', 'raft'],
    ]) {
      const { exitCode, stdout } = await quickAssay(temporaryFolder(), args);
      expect(stdout).toMatch(/^Options of raft:\s+--reads .*\n(.*\n)*? +--election-timeout-ms /m);
      expect(stdout).not.toMatch(/Options of (pbft|etcd)|--view-change-timeout-ms/);
      expect(exitCode).toBe(0);
    }
    const { stdout } = await quickAssay(temporaryFolder(), ['certify', 'pbft', '--help']);
    expect(stdout).toMatch(/^Options of pbft:\s+--/m);
    expect(stdout).toContain('--view-change-timeout-ms');
    expect(stdout).not.toMatch(/Options of (raft|etcd)|--election-timeout-ms/);
  });

  it('explains how to see the options of a system if none is chosen', async () => {
    const { exitCode, stdout } = await quickAssay(temporaryFolder(), ['run', '--help']);
    expect(stdout).toContain('`assay run raft --help`');
    expect(stdout).not.toContain('--election-timeout-ms');
    expect(exitCode).toBe(0);
  });
});

describe('other commands', () => {
  it('list fits two screens, and a kind has the rest', async () => {
    const list = (...words: string[]) => quickAssay(temporaryFolder(), ['list', ...words]);
    const lines = (await list()).stdout.split('\n');
    expect(lines.length).toBeLessThanOrEqual(48);
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
    expect(lines.join(' ')).toMatch(/^systems .* raft, .* register, .* partition, .* a-cut-off-leader, .* sim, /);
    const { stdout } = await list('nemeses');
    expect(stdout).toContain('majorities-ring');
    expect(stdout).not.toContain('--reads');
    expect(await list('nemisis')).toMatchObject({ exitCode: 254, stderr: expect.stringContaining('"nemeses"') });
  });

  it('list --verbose shows systems, workloads and nemeses with their options', async () => {
    const { exitCode, stdout } = await quickAssay(temporaryFolder(), ['list', '--verbose']);
    for (const part of ['Systems', 'raft', '--reads', 'register', 'partition', 'majorities-ring', 'docker']) {
      expect(stdout).toContain(part);
    }
    expect(exitCode).toBe(0);
  });

  it('list shows the same as JSON', async () => {
    const { stdout } = await quickAssay(temporaryFolder(), ['list', '--json']);
    const inventory = JSON.parse(stdout);
    expect(inventory.nemeses).toContainEqual(
      expect.objectContaining({
        name: 'power',
        support: expect.arrayContaining([expect.objectContaining({ system: 'raft', backend: 'sim', able: true })]),
      }),
    );
  });

  it('assay without arguments lists the commands', async () => {
    const { stdout } = await quickAssay(temporaryFolder(), []);
    for (const command of ['run', 'certify', 'check', 'replay', 'report', 'serve', 'list', 'new', 'doctor', 'clean']) {
      expect(stdout).toMatch(new RegExp(`^ {2}${command} `, 'm'));
    }
  });
});

describe('assay certify', () => {
  it.each(sized<NodeJS.Signals[]>(['SIGTERM'], ['SIGINT', 'SIGTERM', 'SIGHUP']))(
    'exits with 255 on %s, reports the number of finished runs, and keeps their results',
    async (signal) => {
      const folder = temporaryFolder();
      const running = assay(folder, [
        ...CERTIFY,
        '--rate',
        sized('10', '25'),
        ...sized(['--nodes', '3', '--jobs', '1'], []),
      ]);
      await untilFirstRun(join(folder, 'results'));
      sendSignal(running, signal);
      const { exitCode, stdout, stderr } = await running;
      const report = /^Report: (.*)$/m.exec(stdout)?.[1] ?? 'no report';
      const record = JSON.parse(readFileSync(join(folder, dirname(report), 'campaign.json'), 'utf8'));
      const { done, of } = record.progress;
      expect(record.finished).toBe(false);
      expect(done).toBeGreaterThanOrEqual(1);
      expect(done).toBeLessThan(of);
      const valid = record.runs.filter(({ verdict }: { verdict: string }) => verdict === 'valid');
      expect(valid.length + record.varied.length).toBe(done);
      // The output states the number of completed runs exactly once.
      const counts = stdout.match(/in \d+ runs? of raft|\d+ runs? (were|was) made|after \d+ of/g);
      expect(counts).toEqual([expect.stringMatching(/^in \d+ run/)]);
      // On a busy machine, the summary says that it does not wait for the last run of each job.
      const late = stderr.includes('This is the result so far.') ? [0, 1, 2] : [0];
      expect(late).toContain(record.runs.length + record.varied.length - Number(/in (\d+) runs? of/.exec(stdout)?.[1]));
      const remaining = /Stopped with (\d+) runs remaining\. The results are kept\./.exec(stdout)?.[1];
      expect(late).toContain(Number(remaining) - (of - done));
      expect(exitCode).toBe(255);
    },
  );

  it('exits with 1 if a run found a violation, and prints that run and its replay command', async () => {
    const args = [...CERTIFY, '--nodes', '3', '--rate', '10', '--reads', 'follower', '--shard', sized('1/20', '1/6')];
    const { exitCode, stdout } = await quickAssay(temporaryFolder(), [
      ...args,
      ...sized(['--fail-fast', '--jobs', '1'], []),
    ]);
    expect(stdout).toMatch(/^ {2}Replay: npx --no assay replay \S+$/m);
    expect(exitCode).toBe(1);
  });
});

describe('assay new', () => {
  it('never overwrites a file', async () => {
    const folder = temporaryFolder();
    await quickAssay(folder, ['new', 'workload', 'mine']);
    writeFileSync(join(folder, 'workloads/mine.mts'), '// precious\n');
    const { exitCode, stderr } = await quickAssay(folder, ['new', 'workload', 'mine']);
    expect(stderr).toMatch(/would overwrite/);
    expect(readFileSync(join(folder, 'workloads/mine.mts'), 'utf8')).toBe('// precious\n');
    expect(exitCode).toBe(254);
  });
});
