import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createConnection, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { execa } from 'execa';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { Cluster, ClusterOptions } from '../../src/backends/cluster.js';
import { dockerBackend } from '../../src/backends/docker/backend.js';
import { imagesOf } from '../../src/backends/docker/containers/images.js';
import { LABEL_KEYS } from '../../src/backends/docker/containers/labels.js';
import { removeLeftovers, removeRun } from '../../src/backends/docker/containers/leftovers.js';
import { Engine } from '../../src/backends/docker/engine/engine.js';
import type { RequirementStatus } from '../../src/backends/requirement.js';
import type { System } from '../../src/core/contracts/system.js';
import type { CrashEvent } from '../../src/core/history/events.js';
import type { TraceEvent } from '../../src/core/history/trace.js';
import { nodeIds } from '../../src/core/kernel/ids.js';
import { Random } from '../../src/core/kernel/random.js';
import { sleep } from '../../src/core/ports/clock.js';
import etcd from '../../src/systems/etcd.js';
import raft from '../../src/systems/raft.js';
import { containerOf, listOwn, ownContainers } from '../support/docker.js';
import { until } from '../support/net.js';
import { nightly, sized } from '../support/nightly.js';
import { assay, temporaryFolder, untilOutput } from '../support/program.js';
import { lacksDocker } from '../support/requirements.js';

const SECOND_US = 1_000_000;

/** The cheapest cluster: one node, which needs no disk of its own. */
const PLAIN = { nodes: ['n1'], kinds: ['kill', 'pause'] } as const;

function optionsFor(system: System, more: Partial<ClusterOptions> = {}): ClusterOptions {
  return {
    system,
    systemOptions: system.options.parse({}),
    nodes: ['n1', 'n2', 'n3'],
    random: new Random(1),
    onNote: () => {},
    onProgress: () => {},
    signal: new AbortController().signal,
    ...more,
  };
}

async function write(cluster: Cluster, system: System, value: number): Promise<string> {
  const { nodes, requests, address, clock } = cluster;
  const options = system.options.parse({});
  const random = new Random(value);
  const client = system.client({ options, nodes, requests, address, clock, random, id: `c${value}`, timeoutMs: 2000 });
  return (await client.invoke({ f: 'write', key: 'k', value })).type;
}

async function read(cluster: Cluster, system: System): Promise<unknown> {
  const { nodes, requests, address, clock } = cluster;
  const options = system.options.parse({});
  const client = system.client({
    options,
    nodes,
    requests,
    address,
    clock,
    random: new Random(9),
    id: 'r',
    timeoutMs: 2000,
  });
  return await client.invoke({ f: 'read', key: 'k' });
}

describe.skipIf(await lacksDocker())('the docker backend', () => {
  const { docker } = new Engine();

  // Build the images first. A build may have to pull a base image, which must not count against a test's timeout.
  beforeAll(async () => {
    for (const system of [etcd, raft]) await imagesOf(new Engine(), system, () => undefined);
  });
  /** No test may leave anything behind in the engine, whether it passed or failed. */
  afterEach(async () => {
    expect(await listOwn(docker)).toEqual([]);
  });

  it('runs a server from any image, with the faults that need nothing inside the image', async () => {
    const name = (await imagesOf(new Engine(), etcd, () => undefined)).server.tag;
    if (etcd.node.kind !== 'container') throw new Error('etcd runs in containers');
    const named: System = { ...etcd, name: 'named', node: { ...etcd.node, image: { name } } };
    expect((await dockerBackend.abilities(named))['clock-jump']).toMatchObject({ able: false });
    await using cluster = await dockerBackend.start(optionsFor(named, { nodes: nodeIds(2) }));
    expect(await write(cluster, named, 1)).toBe('ok');
    for (const kind of ['cut', 'delay'] as const) {
      const links = [{ from: 'n1', to: 'n2' }];
      const fault = kind === 'cut' ? ({ kind, links } as const) : ({ kind, links, meanMs: 100, jitterMs: 10 } as const);
      const injected = await cluster.faults.inject(fault);
      expect(injected.probe, injected.probe.detail).toMatchObject({ confirmed: true });
      expect(await injected.undo()).toMatchObject({ confirmed: true });
    }
  });

  nightly(it)('starts five nodes that serve clients as soon as they are ready', async () => {
    await using cluster = await dockerBackend.start(optionsFor(raft, { nodes: nodeIds(5) }));
    expect(await write(cluster, raft, 1)).toBe('ok');
  });

  nightly(it)('runs two clusters at once, each with its own data', async () => {
    const [first, second] = await Promise.all([etcd, etcd].map((system) => dockerBackend.start(optionsFor(system))));
    if (!first || !second) throw new Error('two were asked for');
    try {
      await write(first, etcd, 1);
      await write(second, etcd, 2);
      expect(await read(first, etcd)).toMatchObject({ type: 'ok', value: 1 });
      expect(await read(second, etcd)).toMatchObject({ type: 'ok', value: 2 });
      await first[Symbol.asyncDispose]();
      expect(await read(second, etcd)).toMatchObject({ type: 'ok', value: 2 });
    } finally {
      await Promise.all([first, second].map((cluster) => cluster[Symbol.asyncDispose]()));
    }
  });

  it('runs servers without privileges, and publishes ports only on the loopback address', async () => {
    // Ask for no disk faults: with them, the container's first process would have the right to mount.
    await using _ = await dockerBackend.start(optionsFor(raft, PLAIN));
    const containers = await ownContainers(docker);
    const { output } = await new Engine().execute((await containerOf(docker, 'n1')).id, '10001', [
      'grep',
      '-E',
      '^(Uid|CapEff|NoNewPrivs)',
      '/proc/1/status',
    ]);
    expect(output).toMatch(/Uid:\s+10001/);
    expect(output).toMatch(/CapEff:\s+0000000000000000/);
    expect(output).toMatch(/NoNewPrivs:\s+1/);
    const published = containers.flatMap(({ Ports }) => Ports).filter(({ PublicPort }) => PublicPort !== undefined);
    expect(published).not.toHaveLength(0);
    expect(new Set(published.map(({ IP }) => IP))).toEqual(new Set(['127.0.0.1']));
  });

  nightly(it)('cuts the leader off: the others elect another one, and the old one follows after the heal', async () => {
    await using cluster = await dockerBackend.start(optionsFor(etcd));
    await cluster.run(async () => {
      const statusOf = (node: string) => etcd.status(cluster.requests, node, cluster.nodes, cluster.address);
      const { leader: old = 'none', term: oldTerm = 0 } = await statusOf('n1');
      const others = cluster.nodes.filter((node) => node !== old);
      const links = others.flatMap((node) => [
        { from: old, to: node },
        { from: node, to: old },
      ]);
      const cut = await cluster.faults.inject({ kind: 'cut', links });
      expect(cut.probe).toMatchObject({ confirmed: true });
      await until(async () => {
        const { leader } = await statusOf(others[0] ?? '');
        return leader !== undefined && leader !== old;
      }, 15_000);
      expect(await cut.undo()).toMatchObject({ confirmed: true });
      await until(async () => {
        const { leader, term = 0 } = await statusOf(old);
        return leader !== undefined && leader !== old && term > oldTerm;
      }, 15_000);
    });
  });

  nightly(it)('keeps a cut in force while its node is killed and restarted', async () => {
    await using cluster = await dockerBackend.start(optionsFor(raft));
    await cluster.run(async () => {
      const links = ['n2', 'n3'].map((from) => ({ from, to: 'n1' }));
      const cut = await cluster.faults.inject({ kind: 'cut', links });
      const kill = await cluster.faults.inject({ kind: 'kill', nodes: ['n1'] });
      expect(await kill.undo()).toMatchObject({ confirmed: true });
      await sleep(cluster.clock, SECOND_US);
      // Without the cut, n1 would have learned the leader by now, through an election or a heartbeat.
      expect((await raft.status(cluster.requests, 'n1', cluster.nodes, cluster.address)).leader).toBeUndefined();
      expect(await cut.undo()).toMatchObject({ confirmed: true });
      await until(
        async () => (await raft.status(cluster.requests, 'n1', cluster.nodes, cluster.address)).leader !== undefined,
      );
    });
  });

  it('allows overlapping kill and pause of a node, which runs again once both are undone', async () => {
    await using cluster = await dockerBackend.start(optionsFor(raft, PLAIN));
    await cluster.run(async () => {
      const isUp = async () => (await raft.status(cluster.requests, 'n1', cluster.nodes, cluster.address)).up;
      const pause = await cluster.faults.inject({ kind: 'pause', nodes: ['n1'] });
      const kill = await cluster.faults.inject({ kind: 'kill', nodes: ['n1'] });
      expect([pause.probe.confirmed, kill.probe.confirmed]).toEqual([true, true]);
      expect((await kill.undo()).detail).toContain('another fault still holds it');
      expect(await isUp()).toBe(false);
      expect(await pause.undo()).toMatchObject({ confirmed: true });
      expect(await isUp()).toBe(true);
    });
  });

  it("collects the traces of all processes of a node, with times of the run, and keeps the nodes' logs", async () => {
    const folder = mkdtempSync(join(tmpdir(), 'assay-docker-'));
    const trace: TraceEvent[] = [];
    let endUs = 0;
    try {
      const onTrace = (event: TraceEvent) => trace.push(event);
      await using cluster = await dockerBackend.start(
        optionsFor(raft, { ...PLAIN, nodes: nodeIds(2), folder, onTrace }),
      );
      await cluster.run(async () => {
        const kill = await cluster.faults.inject({ kind: 'kill', nodes: ['n1'] });
        await kill.undo();
        await write(cluster, raft, 1);
      });
      endUs = cluster.clock.nowUs();
      await cluster[Symbol.asyncDispose]();
      expect(readFileSync(join(folder, 'nodes', 'n2.log'), 'utf8')).toContain('ready');
      expect(readFileSync(join(folder, 'nodes', 'n2.times'), 'utf8')).toMatch(/^(-?\d+\n)+$/);
    } finally {
      rmSync(folder, { recursive: true });
    }
    const boots = trace.filter(({ name }) => name === 'InitState').map(({ node }) => node);
    expect(boots.sort()).toEqual(['n1', 'n1', 'n2']);
    for (const node of ['n1', 'n2']) {
      const times = trace.filter((event) => event.node === node).map(({ timeUs }) => timeUs);
      expect(times).toEqual([...times].sort((a, b) => a - b));
      // Traces begin before the cluster is ready, and end when it is stopped.
      expect(times[0]).toBeGreaterThan(-20 * SECOND_US);
      expect(times.at(-1)).toBeLessThan(endUs + 5 * SECOND_US);
    }
    // A message is received after it was sent, except for the error between the clocks of two nodes.
    const sent = trace.find(({ name }) => name === 'Send')?.timeUs ?? 0;
    const received = trace.find(({ name }) => name === 'Receive')?.timeUs ?? 0;
    expect(received).toBeGreaterThan(sent - 5000);
  });

  nightly(it)('leaves no connection to the engine open after a power failure', async () => {
    const openPipes = () => process.getActiveResourcesInfo().filter((resource) => resource === 'PipeWrap').length;
    const before = openPipes();
    {
      await using cluster = await dockerBackend.start(optionsFor(raft));
      const failure = await cluster.faults.inject({ kind: 'power', nodes: ['n1'] });
      expect(failure.probe).toMatchObject({ confirmed: true });
      await failure.undo();
    }
    await until(() => openPipes() <= before);
  });

  nightly(it)('waits for a restarted server that cannot reach a quorum, and then sends it requests', async () => {
    await using cluster = await dockerBackend.start(optionsFor(etcd));
    const killed = await cluster.faults.inject({ kind: 'kill', nodes: ['n1'] });
    const links = ['n2', 'n3'].flatMap((peer) => [
      { from: 'n1', to: peer },
      { from: peer, to: 'n1' },
    ]);
    const cut = await cluster.faults.inject({ kind: 'cut', links });
    const back = killed.undo();
    // Keep the cut for longer than the start timeout of an undisturbed server.
    await wait(17_000);
    await cut.undo();
    expect(await back).toMatchObject({ confirmed: true });
    expect(await etcd.status(cluster.requests, 'n1', cluster.nodes, cluster.address)).toMatchObject({ up: true });
  });

  it('reports a server that another program killed, and sends it no more requests', async () => {
    const crashes: CrashEvent[] = [];
    await using cluster = await dockerBackend.start(
      optionsFor(etcd, { ...PLAIN, onCrash: (crash) => crashes.push(crash) }),
    );
    await (await containerOf(docker, 'n1')).kill();
    await until(() => crashes.length > 0);
    expect(crashes).toMatchObject([{ node: 'n1', cause: 'killed', exitCode: 137 }]);
    expect(await cluster.requests.request('n1', { method: 'GET', path: '/', timeoutMs: 100 })).toMatchObject({
      kind: 'refused',
    });
  });

  it('reports why a cluster does not start, and leaves no container', async () => {
    const command = () => ({ command: ['etcd', '--no-such-flag'] });
    const { node } = etcd;
    if (node.kind !== 'container') throw new Error('etcd runs in containers');
    const broken: System = { ...etcd, node: { ...node, command } };
    await expect(dockerBackend.start(optionsFor(broken, PLAIN))).rejects.toMatchObject({
      code: 'not-ready',
      message: expect.stringContaining('no-such-flag'),
    });
  });

  it('removes everything if it is interrupted while it starts a cluster', async () => {
    const stop = new AbortController();
    const started = dockerBackend.start(
      optionsFor(etcd, {
        signal: stop.signal,
        onProgress: (text) => {
          if (text.startsWith('starting')) setTimeout(() => stop.abort(new Error('interrupted')), 300);
        },
      }),
    );
    await expect(started).rejects.toThrow('interrupted');
  });

  it('passes `assay doctor`, which finds everything that runs need', async () => {
    const { exitCode, stdout } = await assay(temporaryFolder(), ['doctor', '--json']);
    const { docker: isReady, findings } = JSON.parse(stdout) as { docker: boolean; findings: RequirementStatus[] };
    expect(findings.filter(({ ok }) => !ok)).toEqual([]);
    expect(findings.map(({ name }) => name)).toContain('wall clock');
    expect([isReady, exitCode]).toEqual([true, 0]);
  });

  describe('if the harness dies', () => {
    function harness(what: 'wait' | 'exit') {
      const child = execa(process.execPath, ['test/support/docker-harness.mjs', what], { reject: false, all: true });
      onTestFinished(() => void child.kill('SIGKILL'));
      return child;
    }

    it('by SIGKILL, the next run or `assay clean` removes its containers, and no others', async () => {
      const child = harness('wait');
      await untilOutput(child, /^ready$/m);
      expect(await ownContainers(docker)).toHaveLength(2);
      await removeLeftovers();
      expect(await ownContainers(docker)).toHaveLength(2);
      child.kill('SIGKILL');
      await child;
      const theirs = await docker.createNetwork({ Name: `not-assays-${process.pid}` });
      try {
        const { exitCode, stdout } = await assay(temporaryFolder(), ['clean', '--json']);
        expect(exitCode).toBe(0);
        expect(JSON.parse(stdout).removed).toHaveLength(3);
        expect(await listOwn(docker)).toEqual([]);
        expect(await theirs.inspect()).toMatchObject({ Id: theirs.id });
      } finally {
        await theirs.remove();
      }
    });

    it('by an exit during a run, its containers are still removed', async () => {
      const { exitCode, all } = await harness('exit');
      expect(all).toMatch(/^ready$/m);
      expect(exitCode).toBe(3);
      expect(await listOwn(docker)).toEqual([]);
    });
  });

  describe('if the engine stops answering', () => {
    // The backend uses the engine through this socket, which the test can close without harm to the engine.
    const folder = join(tmpdir(), `assay-engine-${process.pid}`);
    const socketPath = join(folder, 'docker.sock');
    const open = new Set<Socket>();
    const { endpoint } = new Engine();
    const server = createServer((near) => {
      const far = 'socketPath' in endpoint ? createConnection(endpoint.socketPath) : createConnection(endpoint);
      for (const [socket, other] of [
        [near, far],
        [far, near],
      ] as const) {
        open.add(socket);
        socket.on('error', () => other.destroy());
        socket.on('close', () => other.destroy());
        socket.pipe(other);
      }
    });
    beforeAll(() => mkdirSync(folder));
    afterAll(() => rmSync(folder, { recursive: true }));

    it('the run fails at once with engine-lost, and its containers are removed once the engine is back', async () => {
      await new Promise<void>((resolve) => server.listen(socketPath, resolve));
      const usual = process.env.DOCKER_HOST;
      process.env.DOCKER_HOST = `unix://${socketPath}`;
      let cluster: Cluster;
      try {
        cluster = await dockerBackend.start(optionsFor(etcd, PLAIN));
      } finally {
        if (usual === undefined) delete process.env.DOCKER_HOST;
        else process.env.DOCKER_HOST = usual;
      }
      const [container] = await ownContainers(docker);
      const run = container?.Labels[LABEL_KEYS.run] ?? 'none';
      let lostAt = 0;
      const main = cluster.run(() => sleep(cluster.clock, 60 * SECOND_US));
      setTimeout(() => {
        lostAt = performance.now();
        server.close();
        for (const socket of open) socket.destroy();
      }, 200);
      await expect(main).rejects.toMatchObject({ code: 'engine-lost' });
      // A busy machine may need more than a second to notice, but far less than the minute that the run would sleep.
      expect(performance.now() - lostAt).toBeLessThan(sized(30_000, 1000));
      await expect(cluster.faults.inject({ kind: 'kill', nodes: ['n1'] })).rejects.toMatchObject({
        code: 'engine-lost',
      });
      await expect(cluster[Symbol.asyncDispose]()).rejects.toMatchObject({ code: 'engine-lost' });
      expect((await removeRun(new Engine(), run)).removed).toHaveLength(3);
    });
  });
});
