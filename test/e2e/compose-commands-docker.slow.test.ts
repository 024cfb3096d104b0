import {
  appendFileSync,
  chmodSync,
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { execaSync } from 'execa';
import { afterAll, describe, expect, it } from 'vitest';
import { ensureImage } from '../../src/backends/docker/containers/images.js';
import { Engine } from '../../src/backends/docker/engine/engine.js';
import type { RunRecord } from '../../src/results/store/run-record.js';
import { copyPrograms } from '../support/copy-programs.js';
import { removeImagesOf } from '../support/docker.js';
import { lacksSupervisor } from '../support/native.js';
import { sized } from '../support/nightly.js';
import { assay, MAY_REPEAT, PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';
import { repeatIfUnlucky } from '../support/repeat-run.js';
import { lacksDocker } from '../support/requirements.js';

const KILL = ['--nemesis', 'kill:target=all,interval=0.2s,duration=0.1s,rounds=1', '--seed', '1'];

/** A copy of the project, whose image gets this machine's shell, and whose data folder has a file of the user's. */
function project(): string {
  const folder = temporaryFolder();
  cpSync(join(PACKAGE_ROOT, 'test/support/compose-commands'), folder, { recursive: true });
  copyPrograms(['sh', 'sleep', 'rm', 'chmod'], join(folder, 'image/root'));
  for (const path of ['image/root/tmp', 'data']) mkdirSync(join(folder, path));
  writeFileSync(join(folder, 'data/mine'), 'kept');
  return folder;
}

describe.skipIf((await lacksDocker()) || (await lacksSupervisor()))('--compose', () => {
  afterAll(() => removeImagesOf(new Engine().docker, 'compose'));

  async function run(folder: string, flags: readonly string[], shell = {}) {
    const { stdout, stderr } = await quickAssay(folder, ['run', '--compose', 'compose.yml', '--json', ...flags], shell);
    expect(stdout, stderr).not.toBe('');
    return { record: JSON.parse(stdout) as RunRecord, stderr };
  }

  it("runs the images' test commands in the simulator, and stores no password and touches no folder of the user's", async () => {
    const folder = project();
    const { record, stderr } = await run(folder, KILL, { PASSWORD: 'open-sesame' });
    expect([record.verdict, record.options.backend, record.counts.ok], record.narrative.join(' ')).toEqual([
      'valid',
      'sim',
      2,
    ]);
    expect(stderr).toContain('Nodes: n1 is store.\nJobs: init.\nClients: client.');
    expect(stderr).toContain("The services get your shell's PASSWORD");
    expect(execaSync('grep', ['-rl', 'open-sesame', 'results'], { cwd: folder, reject: false }).exitCode).toBe(1);
    expect(readdirSync(join(folder, 'data'))).toEqual(['mine']);
  });

  it('packs such a run with the files of its images, so that it replays without the project and the engine', async () => {
    const [folder, home, shell] = [project(), temporaryFolder(), { PASSWORD: 'open-sesame' }];
    await run(folder, KILL, shell);
    execaSync('sh', ['-c', 'git init -q && git add compose.yml tests'], { cwd: folder });
    const packing = await assay(folder, ['replay', 'latest', '--pack', join(home, 'run.tgz')], shell);
    expect(packing.stdout).toMatch(/image \w+: \/bin\/sh\n/);
    expect(gunzipSync(readFileSync(join(home, 'run.tgz'))).includes(shell.PASSWORD)).toBe(false);
    for (const name of readdirSync(folder)) rmSync(join(folder, name), { recursive: true });
    const variables = { ...shell, DOCKER_HOST: `unix://${home}/none` };
    expect((await assay(home, ['replay', 'run.tgz', '--trust'], variables)).stdout).toContain('to the byte.');
  });

  it('runs them in Docker too', async () => {
    const folder = project();
    const flags = ['--backend', 'docker', '--nemesis', 'none', MAY_REPEAT, '--seed'];
    const record = await repeatIfUnlucky(async (seed) => (await run(folder, [...flags, String(seed)])).record);
    expect([record.verdict, record.counts.ok], record.narrative.join(' ')).toEqual(['valid', 2]);
    expect(readdirSync(join(folder, 'data'))).toEqual(['mine']);
  });

  it.each(['sim', 'docker'])(
    'finds the crash of a companion, and an assertion that it would keep to itself: %s',
    async (backend) => {
      const folder = project();
      const line = JSON.stringify({ antithesis_assert: { display_type: 'Unreachable', message: 'lost' } });
      const gateway = {
        image: 'shell-commands',
        environment: { ANTITHESIS_SDK_LOCAL_OUTPUT: '/tmp/own' },
        command: ['sh', '-c', `echo '${line}' >> $$ANTITHESIS_SDK_LOCAL_OUTPUT; kill -SEGV $$$$`],
      };
      appendFileSync(join(folder, 'compose.yml'), `  gateway: ${JSON.stringify(gateway)}\n`);
      const { record } = await run(folder, [
        '--services',
        'store',
        '--backend',
        backend,
        '--nemesis',
        'none',
        '--seed',
        '1',
      ]);
      expect(record.checks.flatMap(({ anomalies }) => anomalies.map(({ place }) => place)).sort()).toEqual([
        'an unknown cause (SIGSEGV)',
        'lost',
      ]);
    },
  );

  it('refuses a command that is not executable in Docker', async () => {
    const folder = project();
    chmodSync(join(folder, 'tests/finally_compare'), 0o644);
    const { all } = await assay(folder, [
      'run',
      '--compose',
      'compose.yml',
      '--backend',
      'docker',
      '--nemesis',
      'none',
    ]);
    expect(all).toMatch(/finally_compare\s+on\s+client\s+is\s+not\s+executable/);
  });

  it('replays from another folder, and says when the compose file has changed', async () => {
    const folder = project();
    const { record } = await run(folder, KILL);
    const replay = async () => (await assay(temporaryFolder(), ['replay', join(folder, 'results', record.id)])).all;
    appendFileSync(join(folder, 'compose.yml'), '# A comment changes nothing.\n');
    expect(await replay()).toContain('The events are the same');
    const text = readFileSync(join(folder, 'compose.yml'), 'utf8');
    writeFileSync(join(folder, 'compose.yml'), text.replace('echo seed', 'echo other'));
    expect(await replay()).toMatch(/has changed \(its hash was .*compose file/);
  });

  it('hunts on threads, tells which service a node is, and resumes from another folder', async () => {
    const folder = project();
    const shell = { FORGETS: 'yes' };
    const flags = ['--runs', '8', '--jobs', '2', '--seed', '1', '--results', join(folder, 'results')];
    const { stdout, exitCode } = await quickAssay(folder, ['hunt', '--compose', '.', ...flags, '--verbose'], shell);
    expect(exitCode, stdout).toBe(1);
    expect(stdout).toMatch(/n1 \(keeper\).*finally_compare/s);
    const resumed = await quickAssay(temporaryFolder(), ['hunt', 'compose', '--resume', 'latest', ...flags], shell);
    expect(resumed.stdout).toContain('of 16 runs');
  });

  it('is tried by the doctor, whose advice keeps the file', async () => {
    const folder = project();
    const { stdout } = await quickAssay(folder, ['doctor', '--compose=compose.yml']);
    expect(stdout).toContain('words/finally_compare: it exited with 0 on client');
    expect(stdout).toMatch(/Next: npx --no assay hunt compose --compose \S+compose\.yml/);
  });

  it.each(sized(['sim'], ['sim', 'docker']))(
    'names `assay new system` if the images have no test commands, and the client idles: %s',
    async (backend) => {
      const folder = project();
      writeFileSync(join(folder, 'bare.yml'), 'services: { client: { volumes: !reset [] } }');
      const { stdout, stderr, exitCode } = await quickAssay(folder, [
        'run',
        '--compose',
        'compose.yml,bare.yml',
        '--backend',
        backend,
        ...(backend === 'docker' ? ['--time-limit', '2s', '--recovery', '1s'] : []),
        ...KILL,
        MAY_REPEAT,
      ]);
      expect(stdout.replace(/\s+/g, ' ')).toContain('assay new system NAME --compose');
      expect(stdout + stderr).not.toContain('Running again');
      expect(exitCode).toBe(2);
    },
  );

  it.each([
    ['goes on', 'while :; do ask; sleep 0.1; done', 'valid'],
    ['ends before the first fault', 'until ask; do sleep 0.1; done; sleep 1000', 'unknown'],
  ])('sees in Docker whether a workload without assertions runs: it %s', async (_, workload, verdict) => {
    const folder = temporaryFolder();
    const { tag: image } = await ensureImage(new Engine(), 'tools', () => undefined);
    const client = [
      `echo '{"antithesis_setup":{"status":"complete"}}' >> $$ANTITHESIS_OUTPUT_DIR/sdk.jsonl`,
      // Assay starts to count after the set-up.
      'sleep 3',
      'ask() { (read line < /dev/tcp/store/8080) 2>/dev/null; }',
      workload,
    ];
    const server = "require('net').createServer((peer) => peer.on('error', () => {}).end('hi\\n')).listen(8080)";
    const services = {
      store: { image, command: ['node', '-e', server], expose: [8080] },
      client: { image, command: ['bash', '-c', client.join('\n')] },
    };
    writeFileSync(join(folder, 'compose.yml'), JSON.stringify({ services }));
    const pause = ['--nemesis', 'pause:target=all,interval=0.2s,duration=0.2s', '--seed', '1', '--once'];
    const { record } = await run(folder, ['--backend', 'docker', '--time-limit', '3s', '--recovery', '1s', ...pause]);
    expect(record.verdict, record.narrative.join(' ')).toBe(verdict);
  });
});
