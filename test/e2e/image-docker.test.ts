import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { Engine } from '../../src/backends/docker/engine/engine.js';
import type { RunRecord } from '../../src/results/store/run-record.js';
import { removeImagesOf } from '../support/docker.js';
import { emptyCache } from '../support/empty-cache.js';
import { lacksSupervisor } from '../support/native.js';
import { assay, PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { lacksDocker } from '../support/requirements.js';

const NO_ENGINE = { DOCKER_HOST: 'unix:///no/docker.sock' };
const RUN = [
  ...['run', 'forgetful', '--backend', 'sim', '--workload', 'register:cas=0,keys=20', '--rate', '60', '--seed', '1'],
  ...['--nemesis', 'kill:target=all,interval=1s,duration=0.2s,rounds=1', '--time-limit', '3s', '--json'],
];

describe.skipIf((await lacksDocker()) || (await lacksSupervisor()))('an adapter of containers in the simulator', () => {
  afterAll(() => removeImagesOf(new Engine().docker, 'forgetful'));

  it('runs from its image, replays without an engine and in Docker, and needs no image if the machine has its program', async () => {
    const folder = temporaryFolder();
    cpSync(join(PACKAGE_ROOT, 'test/guests/image'), folder, { recursive: true });
    const machine = { TMPDIR: await emptyCache(), SETTINGS: temporaryFolder() };
    writeFileSync(join(machine.SETTINGS, 'greeting'), 'hello');
    const run = async (flags: string[], env = {}): Promise<RunRecord> => {
      const { stdout, stderr } = await assay(folder, [...RUN, ...flags], { ...machine, ...env });
      expect(stdout, stderr).not.toBe('');
      return JSON.parse(stdout);
    };

    const { id, verdict, facts, streamHash } = await run([]);
    expect([verdict, facts.program]).toEqual(['invalid', expect.stringMatching(/^assay-forgetful:\w+ \(an image/)]);
    const log = readFileSync(join(folder, 'results', id, 'nodes/n1.log'), 'utf8');
    expect(log).toMatch(/^hello from n1\nhelper: set up: true 4 GREETING="hello from n1"\n/);

    // Replay from another folder. The clients' Node process then makes other system calls, which must not change the
    // run.
    const elsewhere = join(temporaryFolder(), 'a/longer/path');
    cpSync(folder, elsewhere, { recursive: true });
    const again = await assay(elsewhere, ['replay', id, '--json'], { ...machine, ...NO_ENGINE });
    expect(JSON.parse(again.stdout).streamHash).toBe(streamHash);

    const real = await assay(folder, ['replay', id, '--backend', 'docker', '--times', '1', '--json'], machine);
    const { options, cameBack, counts } = JSON.parse(real.stdout);
    expect([options.backend, cameBack.runs, Object.keys(counts.faults)]).toEqual(['docker', 1, ['kill']]);

    expect(real.stderr).not.toContain('With --backend sim');
    const hinted = await assay(folder, ['run', 'forgetful', '--nemesis', 'none', '--time-limit', '1s'], machine);
    expect(hinted.stderr).toContain('With --backend sim, forgetful runs from the same image');

    const hunt = ['hunt', 'forgetful', '--backend', 'sim', '--trouble', 'crash', '--runs=50', '--jobs=1', '--seed=1'];
    const { all } = await assay(folder, hunt, machine);
    // A fourth run may already have started when the third is counted.
    expect(all).toMatch(/^unknown: no violation in [34] runs/m);
    expect(all).toMatch(/n\d ended before the cluster was up/);
    const wrote = await run(['--trouble', 'write']);
    expect([wrote.verdict, wrote.error?.message]).toEqual(['unknown', expect.stringMatching(/read-only in the sim/)]);

    const cleaned = await assay(folder, ['clean', '--images'], machine);
    expect(cleaned.stdout).toMatch(/^Removed 1:\n {2}assay-forgetful:/);
    const bare = await run([], NO_ENGINE);
    expect([bare.verdict, bare.facts.program]).toEqual(['invalid', expect.stringContaining("this machine's files")]);
    const named = await assay(folder, ['run', 'etcd', '--backend', 'sim', '--image', 'etcd:0'], {
      ...machine,
      ...NO_ENGINE,
    });
    expect(named.stderr).toMatch(/the image of etcd needs a Docker engine once/);
  }, 300_000);
});
