import { afterAll, describe, expect, it, vi } from 'vitest';
import { dockerBackend } from '../../src/backends/docker/backend.js';
import { Engine } from '../../src/backends/docker/engine/engine.js';
import type { System } from '../../src/core/contracts/system.js';
import { Random } from '../../src/core/kernel/random.js';
import { simBackend } from '../../src/guests/sim-backend.js';
import etcd from '../../src/systems/etcd.js';
import { listOwn, ownContainers } from '../support/docker.js';
import { start } from '../support/machines.js';
import { answerOf, removeTheirImages, startWith, systemOf, theirImage, under } from '../support/named-images.js';
import { lacksSupervisor } from '../support/native.js';
import { lacksDocker } from '../support/requirements.js';
import { runInSimulator } from '../support/run-in-docker.js';

/** `/synced` and `/unsynced` append their name to a file. Other paths describe the server. */
const SERVER = `
const fs = require('node:fs');
const file = fs.openSync('/data/log', 'a');
require('node:http').createServer(({ url }, response) => {
  const began = performance.now();
  let error;
  try {
    if (url.endsWith('synced')) fs.writeSync(file, url);
    if (url === '/synced') fs.fsyncSync(file);
    if (url === '/large') fs.writeFileSync('/data/large', Buffer.alloc(1e6));
  } catch ({ code }) {
    error = code;
  }
  const log = fs.readFileSync('/data/log', 'utf8');
  let mayMount;
  try {
    mayMount = (BigInt('0x' + /CapBnd:\\s*(\\w+)/.exec(fs.readFileSync('/proc/self/status'))[1]) >> 21n & 1n) === 1n;
  } catch {} // The simulator has no such file.
  const facts = { log, error, mayMount, uid: process.getuid(), env: process.env, now: Date.now(), tookMs: performance.now() - began };
  response.setHeader('content-type', 'application/json').end(JSON.stringify(facts));
}).listen(8080);
`;

/**
 * An image like the official ones of databases: root takes ownership of the volume, then switches to the server's user.
 */
const DATABASE = `FROM $BASE
COPY server.js entrypoint /
RUN useradd -u 999 db && mkdir /data && printf 'from the image' >/data/log
ENV discovery.type=single LD_PRELOAD=libm.so.6
VOLUME /data
WORKDIR /data
ENTRYPOINT ["/entrypoint"]
CMD ["node", "/server.js"]`;
const ENTRYPOINT = `#!/bin/bash
set -e
chown -R db /data
chmod 700 /data
exec setpriv --reuid=db --regid=db --clear-groups "$@"`;

/** An image like etcd's official one, without a shell. It also has its own user, and its server is not on the PATH. */
const DISTROLESS = `FROM $BASE AS debian
RUN command -v etcd || { apt-get update -q && apt-get install -q -y --no-install-recommends etcd-server; }
RUN mkdir -p /image/etc && cp /usr/bin/etcd /image && ldd /usr/bin/etcd | grep -o '/[^ ]*' | xargs cp --parents -t /image \\
  && echo nonroot:x:65532:65532::/home/nonroot:/no >/image/etc/passwd && echo extra:x:77:other,nonroot >/image/etc/group
FROM scratch
COPY --from=debian /image /
USER nonroot
ENTRYPOINT ["/etcd"]`;

const nodes = ['n1'];

const noSupervisor = await lacksSupervisor();

describe.skipIf(await lacksDocker())('an unmodified image that an adapter names', () => {
  const engine = new Engine();

  afterAll(removeTheirImages);

  it('loses unsynced writes under power, and gets the faults of disks and clocks', async () => {
    const name = await theirImage(DATABASE, { 'server.js': SERVER, entrypoint: ENTRYPOINT });
    const volumes = new Set<string | undefined>();
    {
      await using cluster = await startWith(systemOf(name, { checksummedFiles: '/data/log' }));
      // The engine gives an image's volumes no label.
      for (const { Mounts } of await ownContainers(engine.docker)) for (const { Name } of Mounts) volumes.add(Name);
      const ask = async (path = '/') => (await answerOf(cluster, path)) as { now: number; tookMs: number; log: string };
      const env = { 'discovery.type': 'single', HOME: '/root', LD_PRELOAD: expect.stringMatching(/:libm.so.6$/) };
      expect(await ask('/synced')).toMatchObject({ uid: 999, mayMount: false, env });
      expect(await ask('/unsynced')).toMatchObject({ log: 'from the image/synced/unsynced' });
      const power = under(cluster, { kind: 'power', nodes });
      expect(await start(cluster, 'n1', ['sleep', '900']).ended).toEqual({ kind: 'killed' });
      // The first program after the restart must already see the disk.
      const read = async () => {
        const { ended, output } = start(cluster, 'n1', ['cat', 'log']);
        return (await ended).kind === 'killed' ? undefined : output.stdout;
      };
      expect(await vi.waitUntil(read, { timeout: 60_000, interval: 1 })).toBe('from the image/synced');
      await power;
      expect(await ask()).toMatchObject({ log: 'from the image/synced' });

      await under(cluster, { kind: 'clock-jump', nodes, byMs: 3_600_000 }, async () => {
        expect((await ask()).now - Date.now()).toBeGreaterThan(3_500_000);
      });
      await under(cluster, { kind: 'disk-slow', nodes, byMs: 200 }, async () => {
        expect((await ask('/synced')).tookMs).toBeGreaterThanOrEqual(200);
      });
      const overlapping = [400, 200].map((byMs) => under(cluster, { kind: 'disk-slow', nodes, byMs }));
      await Promise.all(overlapping);
      await under(cluster, { kind: 'disk-full', nodes }, async () => {
        expect(await ask('/large')).toMatchObject({ error: 'ENOSPC' });
      });
      await under(cluster, { kind: 'disk-unreadable', nodes }, (detail) => {
        expect(detail).toMatch(/Permission denied; the server has ended/);
      });
      const log = 'from the image/synced/synced';
      await under(cluster, { kind: 'bit-flip', nodes }, async () => {
        expect(await ask()).toMatchObject({ log: expect.not.stringContaining(log) });
      });
      expect(await ask()).toMatchObject({ log });
    }
    expect(await listOwn(engine.docker)).toEqual([]);
    expect(volumes.size).toBe(2);
    expect((await engine.docker.listVolumes()).Volumes.filter(({ Name }) => volumes.has(Name))).toEqual([]);
  });

  it.skipIf(noSupervisor)('runs in the simulator, although its entry point changes the user', async () => {
    const name = await theirImage(DATABASE, { 'server.js': SERVER, entrypoint: ENTRYPOINT });
    await using cluster = await startWith(systemOf(name), {}, simBackend);
    await cluster.run(async () => {
      expect(await answerOf(cluster, '/synced')).toMatchObject({ uid: 1000, env: { 'discovery.type': 'single' } });
      await under(cluster, { kind: 'power', nodes });
      expect(await answerOf(cluster, '/')).toMatchObject({ log: 'from the image/synced' });
    });
  });

  it.skipIf(noSupervisor)('needs no shell in the simulator, where etcd gets a new member', async () => {
    const faults = ['--nemesis', 'membership:interval=1s,rounds=1', '--time-limit', '8s', '--rate', '10'];
    const { counts, checks } = await runInSimulator(['etcd', '--image', await theirImage(DISTROLESS), ...faults]);
    expect(Object.values(counts.faults)).toContainEqual(expect.objectContaining({ confirmed: 1 }));
    expect(checks.find(({ checker }) => checker === 'linearizability')?.verdict).toBe('valid');
  });

  it('needs no shell, keeps its user, and gets no clock jump that its server would not see', async () => {
    const systemOptions = etcd.options.parse({ image: await theirImage(DISTROLESS), election: '500ms' });
    const system = { ...etcd, defaultNodes: 1, node: { ...etcd.node, immune: {} } } as System;
    const abilities = await dockerBackend.abilities(system, ['clock-jump', 'power'], systemOptions);
    const inVain = { able: false, reason: expect.stringContaining('/etcd is a Go program') };
    expect(abilities).toMatchObject({ power: { able: true }, 'clock-jump': inVain, 'disk-slow': inVain });

    await using cluster = await startWith(system, { systemOptions });
    const { requests, address, clock } = cluster;
    const context = { nodes, requests, address, clock, random: new Random(1), id: 'c0', timeoutMs: 20_000 };
    const client = system.client({ ...context, options: systemOptions });
    expect(await client.invoke({ f: 'write', key: 'k', value: 1 })).toMatchObject({ type: 'ok' });
    await under(cluster, { kind: 'power', nodes });
    await expect.poll(() => client.invoke({ f: 'read', key: 'k' }), { timeout: 60_000 }).toMatchObject({ value: 1 });
    const { probe } = await cluster.faults.inject({ kind: 'clock-jump', nodes, byMs: 1000 });
    expect(probe).toMatchObject({ confirmed: false, detail: inVain.reason });

    const [container] = await engine.docker.listContainers({ filters: { ancestor: [systemOptions.image ?? ''] } });
    const { Processes } = await engine.docker
      .getContainer(container?.Id ?? '')
      .top({ ps_args: '-o pid,uid,supgid,comm' });
    expect(Processes).toContainEqual([expect.any(String), '65532', '77,65532', 'etcd']);
  });
});
