import { createHash } from 'node:crypto';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { delimiter, join } from 'node:path';
import Docker from 'dockerode';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { cleanUpLeftovers } from '../../src/backends/docker/containers/leftovers.js';
import { Engine } from '../../src/backends/docker/engine/engine.js';
import { type RunRecord, runRecordSchema } from '../../src/results/store/run-record.js';
import etcd from '../../src/systems/etcd.js';
import raft from '../../src/systems/raft.js';
import { listOwn } from '../support/docker.js';
import { freePort } from '../support/net.js';
import { nightly, sized } from '../support/nightly.js';
import { assay, MAY_REPEAT, PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { type RemoteEngine, startRemoteEngine } from '../support/remote-engine.js';
import { wasUnlucky } from '../support/repeat-run.js';
import { lacksSecondEngine } from '../support/requirements.js';

/** Even a short run has a fault: the first round begins within 0.75 intervals. */
const NEMESIS = 'kill:interval=1s,duration=1s';
const SYSTEMS = sized([raft], [raft, etcd]);
const RUN = ['--backend', 'docker', '--nodes', '3', '--nemesis', NEMESIS, '--time-limit', '3', '--json'];

describe.skipIf(await lacksSecondEngine())('an engine on another machine', () => {
  let engine: RemoteEngine;
  let there: Docker;

  beforeAll(async () => {
    engine = await startRemoteEngine(SYSTEMS);
    there = new Docker({ socketPath: engine.socket });
  });
  afterAll(async () => {
    await engine?.stop();
  });

  /** Runs the systems at the same time, with environment variables that select the engine. */
  async function runAll(environment: Readonly<Record<string, string>>): Promise<void> {
    const runs = SYSTEMS.map(async ({ name }) => {
      const { stdout, stderr } = await assay(temporaryFolder(), ['run', name, ...RUN, MAY_REPEAT], environment);
      expect(stdout, stderr).not.toBe('');
      expectServed(runRecordSchema.parse(JSON.parse(stdout)));
    });
    await Promise.all(runs);
    expect(await listOwn(there)).toEqual([]);
  }

  it("runs systems if DOCKER_HOST names it, as in GitLab's docker-in-docker", async () => {
    await runAll({
      DOCKER_HOST: `tcp://${engine.address}:2376`,
      DOCKER_TLS_VERIFY: '1',
      DOCKER_CERT_PATH: engine.certificates,
    });
  });

  nightly(it)('runs systems if the current context names it, with the certificates of the context', async () => {
    const folder = temporaryFolder();
    const id = createHash('sha256').update('elsewhere').digest('hex');
    const context = join(folder, 'contexts', 'meta', id);
    mkdirSync(context, { recursive: true });
    cpSync(engine.certificates, join(folder, 'contexts', 'tls', id, 'docker'), { recursive: true });
    const Endpoints = { docker: { Host: `tcp://${engine.address}:2376`, SkipTLSVerify: false } };
    writeFileSync(join(context, 'meta.json'), JSON.stringify({ Name: 'elsewhere', Metadata: {}, Endpoints }));
    writeFileSync(join(folder, 'config.json'), JSON.stringify({ currentContext: 'elsewhere' }));
    const { stdout } = await execa('docker', ['version', '--format', '{{.Server.Os}}'], {
      env: { DOCKER_CONFIG: folder, DOCKER_HOST: '', DOCKER_CONTEXT: '' },
    });
    expect(stdout, 'the docker command itself takes the context').toBe('linux');
    await runAll({ DOCKER_CONFIG: folder, DOCKER_HOST: '', DOCKER_CONTEXT: '' });
  });

  nightly(it)(
    'publishes ports only on the address of its machine, and removes the containers if the harness exits',
    async () => {
      const harness = execa(process.execPath, ['test/support/docker-harness.mjs', 'exit'], {
        cwd: PACKAGE_ROOT,
        reject: false,
        env: { DOCKER_HOST: `tcp://${engine.address}:2375` },
      });
      const published = new Set<string>();
      let isOver = false;
      harness.finally(() => {
        isOver = true;
      });
      while (!isOver) {
        for (const { Ports } of await there.listContainers()) {
          for (const { IP, PublicPort } of Ports) if (PublicPort !== undefined) published.add(IP);
        }
      }
      expect(await harness).toMatchObject({ exitCode: 3, stdout: 'ready' });
      expect([...published]).toEqual([engine.address]);
      expect(await listOwn(there)).toEqual([]);
    },
  );

  nightly(it)('is reached through SSH, including the published ports', async () => {
    await runAll({
      DOCKER_HOST: `ssh://root@${engine.address}:2222${engine.socket}`,
      PATH: `${engine.bin}${delimiter}${process.env.PATH}`,
    });
  });

  nightly(it)(
    'works for a harness in one of its own containers, as in Jenkins, and removes the containers of a killed harness',
    async () => {
      const images = await there.listImages();
      const [image = ''] = images
        .flatMap(({ RepoTags }) => RepoTags ?? [])
        .filter((tag) => tag.startsWith('assay-node:'));
      const harness = execa('docker', [
        ...[
          '--host',
          `unix://${engine.socket}`,
          'run',
          '--rm',
          '--name',
          'harness',
          '--hostname',
          'jenkins',
          '--user',
          '0',
        ],
        ...['--volume', `${engine.socket}:/var/run/docker.sock`, '--volume', `${PACKAGE_ROOT}:${PACKAGE_ROOT}:ro`],
        ...['--env', 'ASSAY_SCOPE', image, 'node', join(PACKAGE_ROOT, 'test', 'support', 'docker-harness.mjs'), 'wait'],
      ]);
      const ended = harness.then(
        () => 'by itself',
        ({ exitCode }) => exitCode,
      );
      // This line appears once the harness has learned the leader from the published ports.
      await Promise.race([new Promise((resolve) => harness.stdout.once('data', resolve)), ended]);
      const here = new Engine({ address: `unix://${engine.socket}`, chosenBy: 'this test' });
      const { removed, foreign } = await cleanUpLeftovers(here);
      expect([removed, [...foreign.values()].map(({ host }) => host)]).toEqual([[], ['jenkins']]);
      await there.getContainer('harness').kill();
      expect(await ended).toBe(137);
      expect((await cleanUpLeftovers(here)).removed).toHaveLength(3);
      expect(await listOwn(there)).toEqual([]);
    },
  );

  nightly(it)('ends a run at once with the reason if the published ports cannot be reached', async () => {
    // A proxy that forwards the engine's API, but not the published ports.
    const server = createServer((near) => {
      const far = connect(engine.socket);
      near.on('error', () => far.destroy()).pipe(far);
      far.on('error', () => near.destroy()).pipe(near);
    });
    const port = await freePort();
    await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
    onTestFinished(() => void server.close());
    const beganMs = performance.now();
    const { exitCode, stdout } = await assay(temporaryFolder(), ['run', 'raft', ...RUN], {
      DOCKER_HOST: `tcp://127.0.0.1:${port}`,
    });
    expect(runRecordSchema.parse(JSON.parse(stdout)).error).toMatchObject({
      code: 'not-ready',
      message: expect.stringContaining('sidecar runs, but cannot be reached from here'),
      wayOut: expect.stringContaining('DOCKER_HOST=ssh://USER@HOST'),
    });
    expect(exitCode).toBe(255);
    expect(performance.now() - beganMs).toBeLessThan(30_000);
    expect(await listOwn(there)).toEqual([]);
  });
});

function expectServed(record: RunRecord): void {
  const { narrative, counts, verdict, error } = record;
  expect(error, narrative.join(' ')).toBeUndefined();
  expect(verdict === 'valid' || wasUnlucky(record), narrative.join(' ')).toBe(true);
  expect(counts.ok, narrative.join(' ')).toBeGreaterThan(0);
  expect(counts.faults.kill?.confirmed, narrative.join(' ')).toBeGreaterThan(0);
}
