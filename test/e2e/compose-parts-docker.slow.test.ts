import { randomInt } from 'node:crypto';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execaSync } from 'execa';
import { afterAll, describe, expect, it } from 'vitest';
import { baseImage } from '../../src/backends/docker/containers/images.js';
import { labelsOf, thisProcessAsOwner } from '../../src/backends/docker/containers/labels.js';
import { createNetwork, GATEWAY_NAME } from '../../src/backends/docker/containers/network.js';
import { Engine } from '../../src/backends/docker/engine/engine.js';
import type { RunRecord } from '../../src/results/store/run-record.js';
import { copyPrograms } from '../support/copy-programs.js';
import { removeImagesOf } from '../support/docker.js';
import { lacksSupervisor } from '../support/native.js';
import { assay, MAY_REPEAT, PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';
import { lacksDocker } from '../support/requirements.js';

const KILL_ALL = ['--nemesis', 'kill:target=all,interval=1s,duration=5s,rounds=1'];

describe.skipIf((await lacksDocker()) || (await lacksSupervisor()))('a compose file with many parts', () => {
  afterAll(() => removeImagesOf(new Engine().docker, 'compose-parts'));

  /** @param services override those of the file */
  async function run(
    flags: readonly string[],
    services: object = {},
  ): Promise<RunRecord & { said: string; folder: string }> {
    const folder = temporaryFolder();
    const root = join(folder, 'image/root');
    cpSync(join(PACKAGE_ROOT, 'test/support/compose-parts'), folder, { recursive: true });
    copyPrograms(['bash', 'sleep', 'mv'], root);
    execaSync('cc', ['-o', join(root, 'bin/through-library'), join(folder, 'through-library.c')]);
    mkdirSync(join(root, 'usr/lib'), { recursive: true });
    writeFileSync(join(root, 'usr/lib/libvoidstar.so'), 'silent');
    writeFileSync(join(folder, '.env'), `BASE=${(await baseImage(new Engine())).name}\nNET=213`);
    writeFileSync(join(folder, 'compose.override.yml'), JSON.stringify({ services }));
    const words = ['run', '--compose', '.', '--json', '--seed', '1', '--time-limit', '12s', ...flags];
    const { stdout, stderr } = await quickAssay(folder, words);
    expect(stdout, stderr).not.toBe('');
    const record = JSON.parse(stdout) as RunRecord;
    return {
      ...record,
      folder,
      said: [stderr, record.error?.message, ...record.checks.map(({ summary }) => summary)].join('\n'),
    };
  }

  it.each(['sim', 'docker'])('runs as in Compose, and all its assertions are heard: %s', async (backend) => {
    const { verdict, assertions, said } = await run(['--backend', backend, ...KILL_ALL, MAY_REPEAT]);
    expect(verdict, said).toBe('valid');
    const messages = ['by address', 'by name', 'healed', 'health of the image', 'job', 'shared', 'timeout'];
    expect(assertions?.map(({ message }) => message).sort(), said).toEqual(messages);
    expect(said).toContain('n4 is gateway, n5 is buckets, n6 is metrics.\nJobs: setup.\nClients: workload.');
    expect(said).toContain('workload went on without n6');
    expect(said).not.toContain('could not be read');
  });

  it.each([
    [
      'again and again after it has listened',
      'mkdir /tmp/once && exec perl /serve.pl; timeout 1 perl /serve.pl; echo connection refused; exit 3',
      KILL_ALL,
    ],
    ['once it is up', 'timeout 9 perl /serve.pl; exit 3', ['--nemesis', 'none']],
    ['at each start after a kill', 'mkdir /tmp/once || exit 3; exec perl /serve.pl', KILL_ALL],
  ])('has a crash if a server with `restart` ends %s', async (_, script, flags) => {
    const { verdict, said } = await run(flags, { db2: { command: ['sh', '-c', script] } });
    expect([verdict, said]).toEqual(['invalid', expect.stringContaining('n2 exited by itself with code 3')]);
  });

  it('restarts a server that listens first, and then misses its peer', async () => {
    const command = ['bash', '-c', 'perl /serve.pl & sleep 0.5; read -r < /dev/tcp/db1/7000 && wait'];
    const { verdict, said } = await run(KILL_ALL, { db2: { command } });
    expect(verdict, said).toBe('valid');
  });

  it('does not start if a service with a port fails', async () => {
    expect((await run(KILL_ALL, { buckets: { command: ['false'] } })).said).toContain(
      'n5 ended before the cluster was up',
    );
  });

  it('knows a job among chosen services, and warns if faults strike only that', async () => {
    const workload = {
      command: ['bash', '-c', `echo '{"antithesis_setup":{"status":"complete"}}' > $$ANTITHESIS_OUTPUT_DIR/sdk.jsonl`],
    };
    const { said } = await run(['--services', 'buckets,db1', '--nemesis', 'partition:interval=1s,rounds=1'], {
      workload,
    });
    expect(said).toContain('The faults affected only auxiliary machines');
  });

  it('has a crash if a service that has listened ends like a job', async () => {
    const { verdict, said } = await run(['--nemesis', 'none'], {
      buckets: { command: ['sh', '-c', 'timeout 9 perl /serve.pl; true'] },
    });
    expect([verdict, said]).toEqual(['invalid', expect.stringContaining('n5 exited by itself')]);
  });

  it.each([
    ['begins late', 'sleep 20; while :; do ask; sleep 1; done', 'valid'],
    ['sleeps through all faults', 'ask; sleep 14; ask', 'unknown'],
  ])('whose workload %s is judged by what met the faults', async (_, script, expected) => {
    const begin = `ask() { read < /dev/tcp/db1/7000; }; echo '{"antithesis_setup":{"status":"complete"}}' > $$ANTITHESIS_OUTPUT_DIR/sdk.jsonl`;
    const { verdict, said } = await run(KILL_ALL, {
      workload: { command: ['bash', '-c', `${begin}; sleep 1; ${script}`] },
    });
    expect(verdict, said).toBe(expected);
  });

  it('replays from an archive, with the tools that it was lent', async () => {
    const { folder } = await run(KILL_ALL);
    await assay(folder, ['replay', 'latest', '--pack', 'run.tar.gz']);
    const replay = ['replay', join(folder, 'run.tar.gz'), '--trust', '--secrets', folder];
    expect((await assay(temporaryFolder(), replay)).all).toContain('to the byte');
  });

  it('keeps the nodes of a command line from before faults struck all servers', async () => {
    const { verdict, said } = await run(['--nodes', '3', ...KILL_ALL]);
    expect([verdict, said]).toEqual(['valid', expect.stringContaining('Other servers: gateway, buckets, metrics.')]);
  });

  it("waits for another run that has its addresses, but not for the user's network", async () => {
    const engine = new Engine();
    const [run, addresses] = [
      `assay-${crypto.randomUUID()}`,
      new Map([[GATEWAY_NAME, `10.${randomInt(214, 250)}.${randomInt(256)}.1`]]),
    ];
    const remove = (name: string) => engine.docker.getNetwork(name).remove();
    const create = (name: string, labels = {}, onProgress = () => {}) =>
      createNetwork(engine, { run: name, labels, addresses }, { signal: new AbortController().signal, onProgress });
    await create(run, labelsOf(run, thisProcessAsOwner(), new Date()));
    let removal: Promise<unknown> | undefined;
    await create(`${run}-own`, {}, () => {
      removal ??= remove(run);
    });
    await removal;
    await expect(create(run).finally(() => remove(`${run}-own`))).rejects.toThrow(
      `which the network ${run}-own already uses`,
    );
  });
});
