import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { runRecordSchema } from '../../src/results/store/run-record.js';
import { nightly, sized } from '../support/nightly.js';
import {
  assay,
  installAssay,
  MAY_REPEAT,
  NODE_TEST,
  PACKAGE_ROOT,
  temporaryFolder,
  untilOutput,
} from '../support/program.js';
import { quickAssay, sharedAssay } from '../support/quick-assay.js';
import { readRecorded } from '../support/read-recorded.js';
import { CERTIFY, latestId, SHORT, staleRun } from './cli.setup.js';

async function recordedRun(folder: string, ...flags: string[]) {
  const { stdout } = await quickAssay(folder, ['run', 'raft', ...SHORT, '--json', ...flags]);
  return runRecordSchema.parse(JSON.parse(stdout));
}

const validRun = sharedAssay(['run', 'raft', ...SHORT, '--json']);

describe('assay run', () => {
  it('goes on past 80 s while a low rate gains operations under faults, but not for a fault that never comes', async () => {
    const slow = `run raft ${MAY_REPEAT} --nodes 3 --rate 0.2 --time-limit 80s --seed 1 --json --nemesis`.split(' ');
    const gaining = await quickAssay(temporaryFolder(), [...slow, 'pause:interval=10s,duration=4s']);
    expect(gaining.stderr).toMatch(/while a fault was active.*\nRunning again/);
    expect(gaining.exitCode).toBe(0);

    const idle = await quickAssay(temporaryFolder(), [...slow, 'pause:interval=10h']);
    expect([idle.exitCode, JSON.parse(idle.stdout).options.timeLimitMs]).toEqual([2, 80_000]);
  });

  it('prints one JSON document with --json, and everything else on stderr', async () => {
    const { stdout, stderr } = await validRun();
    const record = runRecordSchema.parse(JSON.parse(stdout));
    expect(record).toMatchObject({ verdict: 'valid', finished: true, options: { seed: 1, nodes: 3 } });
    expect(stderr).toContain('seed 1');
  });

  it('chooses a random seed if none is given, and prints it', async () => {
    const folder = temporaryFolder();
    const { stdout, stderr } = await quickAssay(folder, [
      'run',
      'raft',
      '--time-limit',
      '2',
      '--nemesis',
      'none',
      '--json',
    ]);
    const { options } = runRecordSchema.parse(JSON.parse(stdout));
    expect(stderr).toContain(`seed ${options.seed}`);
  });

  it('takes options of nemeses, workloads and systems', async () => {
    const record = await recordedRun(
      temporaryFolder(),
      ...['--nemesis', 'partition:shape=bridge,interval=2s,kill', '--workload', 'register:keys=2,reads=0.8'],
      ...['--pre-vote', 'false'],
    );
    expect(record.options).toMatchObject({
      nemeses: [
        { name: 'partition', options: { shape: 'bridge', interval: '2s' } },
        { name: 'kill', options: {} },
      ],
      workloadOptions: { keys: '2', reads: '0.8' },
      systemOptions: { preVote: 'false' },
    });
  });
});

describe('commands over recorded runs', () => {
  it('replay produces the same events, byte for byte', async () => {
    const { folder } = await validRun();
    const { exitCode, stdout } = await quickAssay(folder, ['replay', 'latest']);
    expect(stdout).toMatch(/The events are the same as in .*, to the byte/);
    expect(exitCode).toBe(0);
  });

  it('the printed replay command produces the same options and events', async () => {
    const folder = temporaryFolder();
    const flags = ['--nemesis', 'partition:shape=bridge,kill', '--pre-vote', 'false', '--holds-threads'];
    const first = await recordedRun(folder, ...flags);
    expect(first.options.holdsThreads).toBe(true);
    const args = first.replay.replace(/^npx --no assay /, '').split(' ');
    const { stdout } = await quickAssay(folder, [...args, '--json']);
    const again = runRecordSchema.parse(JSON.parse(stdout));
    expect(again.options).toEqual(first.options);
    expect(again.streamHash).toBe(first.streamHash);
  });

  it('check gives the folder of a run, and its history alone, the verdict of the run', async () => {
    const { folder } = await staleRun();
    for (const target of ['results/latest', 'results/latest/history.ndjson']) {
      const { exitCode, stdout } = await quickAssay(folder, ['check', target]);
      expect(stdout).toMatch(/^invalid: [\d,]+ operations/);
      expect(exitCode).toBe(1);
    }
  });

  it('check accepts a history whose harness was killed while it wrote a line', async () => {
    const { folder } = await validRun();
    // Store the history uncompressed, as it is while a run is in progress.
    const history = join(folder, 'results/latest/history.ndjson');
    writeFileSync(history, readRecorded(history).slice(0, -20));
    rmSync(`${history}.gz`);
    const { exitCode, stderr } = await quickAssay(folder, ['check', history, '--model', 'cas-register']);
    expect(stderr).toMatch(/the last line of .* \(line \d+\) is cut off/);
    expect(exitCode).toBe(0);
  });

  it('serve lists runs and opens their reports on 127.0.0.1, until Ctrl-C', async () => {
    const { folder } = await validRun();
    const serving = assay(folder, ['serve', '--port', '0']);
    const url = /http:\/\/127\.0\.0\.1:\d+\/?/.exec(await untilOutput(serving, /http:\S+/))?.[0] ?? 'no address';
    expect(await (await fetch(url)).text()).toContain(latestId(folder));
    const taken = await quickAssay(folder, ['serve', '--port', new URL(url).port]);
    expect(String(taken.stderr)).toMatch(/port \d+/);
    expect(taken.exitCode).toBe(255);
    serving.kill('SIGINT');
    expect((await serving).exitCode).toBe(0);
  });
});

describe('the help of run and certify', () => {
  it("shows the options of a user's own system", async () => {
    const folder = temporaryFolder();
    const plugin = readFileSync(join(PACKAGE_ROOT, 'test/scenarios/plugins/careless-primary.ts'), 'utf8');
    mkdirSync(join(folder, 'systems'));
    writeFileSync(
      join(folder, 'systems/careless-primary.ts'),
      plugin.replace('options: z.object({})', "options: z.object({ hurry: z.string().default('great') })"),
    );
    const { exitCode, stdout } = await quickAssay(folder, ['run', 'careless-primary', '--help']);
    expect(stdout).toMatch(/^Options of careless-primary:\s+--hurry <text> +\(default: great\)/m);
    expect(stdout).not.toMatch(/Options of (raft|pbft|etcd)/);
    expect(exitCode).toBe(0);
  });
});

describe('other commands', () => {
  it('a closed output pipe causes no error', async () => {
    const { exitCode, stderr } = await execa(
      'bash',
      ['-c', `set -o pipefail; "${process.execPath}" "${PACKAGE_ROOT}dist/src/cli/main.js" list | head -n 1`],
      { reject: false, cwd: temporaryFolder() },
    );
    expect(stderr).toBe('');
    expect(exitCode).toBe(0);
  });

  it('without a Docker engine, doctor still reports on the machine, and clean reports that it cannot look for containers', async () => {
    const doctor = await quickAssay(temporaryFolder(), ['doctor', '--json']);
    expect([JSON.parse(doctor.stdout), doctor.exitCode]).toEqual([
      { simulator: true, process: true, docker: false, findings: expect.any(Array) },
      0,
    ]);
    const clean = await quickAssay(temporaryFolder(), ['clean', '--json']);
    expect([JSON.parse(clean.stdout), clean.exitCode]).toEqual([{ removed: [] }, 0]);
    expect(clean.stderr).toMatch(/^Nothing was removed: no Docker engine answers at/);
  });
});

nightly(describe)('assay certify', () => {
  it('runs a matrix, gives one verdict, and writes JSON, HTML and JUnit XML', async () => {
    const folder = temporaryFolder();
    const { exitCode, stdout } = await assay(folder, [...CERTIFY, '--rate', '25', '--verbose']);
    const all = Number(/valid: no violation in (\d+) runs of raft \(sim; profile quick, seed 7\)/.exec(stdout)?.[1]);
    const unknown = Number(/^(\d+) of them w\w+ unknown/m.exec(stdout)?.[1] ?? 0);
    expect(stdout).toMatch(
      /^Tested: [\d,]+ operations, .* Assay checked [\d,]+ steps of the nodes against the specification\.$/m,
    );
    expect(stdout).toMatch(/^The runs reached \d+ of \d+ actions, outcomes and states/m);
    expect(stdout).toContain('4 short randomized runs found nothing');
    const report = /^Report: (.*)$/m.exec(stdout)?.[1] ?? 'no report';
    for (const file of ['campaign.html', 'campaign.json', 'junit.xml']) {
      expect(existsSync(join(folder, dirname(report), file)), file).toBe(true);
    }
    const { totals } = JSON.parse(readFileSync(join(folder, dirname(report), 'certificate.json'), 'utf8'));
    expect(totals).toMatchObject({ runs: all, valid: all - unknown, invalid: 0 });
    expect(exitCode).toBe(0);
  });
});

describe('assay new', () => {
  const KINDS = sized(['workload'], ['workload', 'nemesis']);

  it.each(KINDS)('writes a %s that works without changes, and its test', async (kind) => {
    const folder = temporaryFolder();
    const { stdout } = await quickAssay(folder, ['new', kind, 'my-own', '--json']);
    const { written, tryIt } = JSON.parse(stdout);
    expect(written).toEqual([`${kind === 'workload' ? 'workloads' : 'nemeses'}/my-own.mts`, 'test/my-own.test.mts']);

    const run = await quickAssay(folder, [
      ...tryIt.split(' ').slice(3),
      '--time-limit',
      '20',
      ...sized(['--rate', '30'], []),
      '--seed',
      '1',
    ]);
    expect(String(run.stdout)).toMatch(/^VALID {2}.*my-own/s);
    expect(run.exitCode).toBe(0);
  });

  it.each(KINDS)('writes a test of the %s that passes', async (kind) => {
    const folder = temporaryFolder();
    await quickAssay(folder, ['new', kind, 'my-own']);
    installAssay(folder);
    const test = await execa(process.execPath, [...NODE_TEST, 'test/my-own.test.mts'], {
      cwd: folder,
      reject: false,
    });
    expect(test.stdout).toMatch(/# fail 0/);
    expect(test.exitCode).toBe(0);
  });

  nightly(it)(
    'writes a protocol for the simulator and its test, which pass the type checker and work at once',
    async () => {
      const folder = temporaryFolder();
      const { stdout } = await assay(folder, ['new', 'system', 'my-own', '--kind', 'protocol', '--json']);
      const { written, tryIt } = JSON.parse(stdout);
      expect(written).toEqual(['systems/my-own.mts', 'test/my-own.test.mts']);
      const run = [...tryIt.split(' ').slice(3), '--time-limit', '20', ...sized(['--rate', '30'], []), '--seed', '1'];
      expect((await assay(folder, run)).stdout).toMatch(/^VALID /);

      installAssay(folder);
      mkdirSync(join(folder, 'node_modules/@types'));
      symlinkSync(join(PACKAGE_ROOT, 'node_modules/@types/node'), join(folder, 'node_modules/@types/node'));
      const tsc = join(PACKAGE_ROOT, 'node_modules/typescript/bin/tsc');
      const flags = ['--noEmit', '--strict', '--skipLibCheck', '--module', 'nodenext', '--types', 'node'];
      const types = await execa(process.execPath, [tsc, ...flags, ...written], { cwd: folder, reject: false });
      expect(types.stdout).toBe('');
      const test = await execa(process.execPath, [...NODE_TEST, written[1]], {
        cwd: folder,
        reject: false,
      });
      expect(test.stdout).toMatch(/# pass 2\n# fail 0/);

      const file = join(folder, written[0]);
      const source = readFileSync(file, 'utf8');
      const withBug = source.replace("// if (f === 'read')", "if (f === 'read')");
      expect(withBug).not.toBe(source);
      writeFileSync(file, withBug);
      expect((await assay(folder, run)).stdout).toMatch(/^INVALID /);
    },
  );
});
