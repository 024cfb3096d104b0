import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { dockerBackend } from '../../src/backends/docker/backend.js';
import { ensureImage } from '../../src/backends/docker/containers/images.js';
import { Engine } from '../../src/backends/docker/engine/engine.js';
import type { PeerTraffic } from '../../src/core/contracts/peer-messages.js';
import type { ContainerNode, System } from '../../src/core/contracts/system.js';
import { nodeIds } from '../../src/core/kernel/ids.js';
import { Random } from '../../src/core/kernel/random.js';
import { tcpConnection } from '../../src/systems/clients/tcp-connection.js';
import { defineSystem } from '../../src/systems/plugin/define-system.js';
import { removeImagesOf } from '../support/docker.js';
import { temporaryFolder } from '../support/program.js';
import { lacksDocker } from '../support/requirements.js';

/** Counts its starts in its own configuration file, leads once it is told to, and reports its clock. */
const SERVER = `
const { readFileSync, renameSync, writeFileSync } = require('node:fs');
const file = '/assay/data/conf/server.json';
const config = JSON.parse(readFileSync(file));
const save = () => { writeFileSync(file + '.new', JSON.stringify(config)); renameSync(file + '.new', file); };
config.starts++;
save();
// Without the check, an idle connection gets no answer 408, however slow the machine is.
require('node:http').createServer({ connectionsCheckingInterval: 1e9 }, (request, response) => {
  if (request.url === '/lead') { config.role = 'leader'; save(); }
  response.setHeader('content-type', 'application/json');
  response.end(JSON.stringify(request.url === '/clock' ? Date.now() : config));
}).listen(8080);
`;

/** Not HTTP, so the server answers it with status 400 and closes the connection. */
const GREETING = 'NONSENSE ';

/** For requests that nobody repeats. */
const PATIENCE_MS = 60_000;

interface Config {
  readonly starts: number;
  readonly role: 'leader' | 'follower';
}

function counter(image: ContainerNode['image'], more: Partial<System>): System {
  return defineSystem({
    name: 'counter',
    description: 'Counts its starts.',
    options: z.object({}),
    offers: [],
    defaultNodes: 2,
    node: {
      kind: 'container',
      image,
      clientPort: 8080,
      peerPorts: [],
      immune: {},
      command: ({ id }) => ({
        command: 'files' in image ? ['node', '/app/server.js'] : ['node', '-e', SERVER],
        files: { '/assay/data/conf/server.json': JSON.stringify({ starts: 0, role: 'follower' }) },
        beside: {
          watcher: ['sh', '-c', 'echo "watches $0"; exec sleep 1000', id],
          ...(id === 'n2' && { brief: ['sh', '-c', 'exit 3'] }),
        },
      }),
    },
    client: () => ({ invoke: async () => ({ type: 'ok' }) }),
    async status(requests, node) {
      const reply = await requests.request(node, { method: 'GET', path: '/', timeoutMs: 1000 });
      return reply.kind === 'answered' ? { up: true, role: (reply.body as Config).role } : { up: false };
    },
    traceCheckers: () => [],
    ...more,
  });
}

async function start(system: System, nodes = 1, onPeerTraffic?: (timeUs: number, traffic: PeerTraffic) => void) {
  const notes: string[] = [];
  const crashes: unknown[] = [];
  const folder = temporaryFolder();
  const cluster = await dockerBackend.start({
    system,
    systemOptions: {},
    nodes: nodeIds(nodes),
    random: new Random(1),
    folder,
    onNote: (note) => notes.push(note),
    onCrash: (crash) => crashes.push(crash),
    onPeerTraffic,
    onProgress: () => {},
    signal: new AbortController().signal,
  });
  const log = (node: string) => readFileSync(join(folder, 'nodes', `${node}.log`), 'utf8');
  const config = async (node: string) => {
    const reply = await cluster.requests.request(node, { method: 'GET', path: '/', timeoutMs: PATIENCE_MS });
    return reply.kind === 'answered' ? (reply.body as Config) : undefined;
  };
  return { cluster, notes, crashes, log, config };
}

describe.skipIf(await lacksDocker())('an adapter for a server in a container', () => {
  afterAll(() => removeImagesOf(new Engine().docker, 'counter'));

  it('counts as down while its client library waits for an answer that never comes', async () => {
    const answering = counter({ files: { '/app/server.js': SERVER } }, { leaderless: true });
    let hangs = false;
    const status: System['status'] = (...context) => (hangs ? new Promise(() => {}) : answering.status(...context));
    const { cluster } = await start({ ...answering, status });
    try {
      expect((await cluster.status('n1')).up).toBe(true);
      hangs = true;
      expect(await cluster.status('n1')).toEqual({ up: false });
    } finally {
      await cluster[Symbol.asyncDispose]();
    }
  });

  it('reaches a named port, also if its node has a program for the simulator', async () => {
    const server = `${SERVER}require('node:http').createServer((_, response) => response.end('admin')).listen(9000);`;
    const plain = counter({ files: { '/app/server.js': server } }, { leaderless: true });
    const node = { ...(plain.node as ContainerNode), program: 'server.js', ports: { admin: 9000 } };
    const { cluster } = await start({ ...plain, node });
    try {
      expect(await cluster.requests.request('n1', { path: '/', port: 'admin', timeoutMs: PATIENCE_MS })).toMatchObject({
        body: 'admin',
      });
      const connection = await tcpConnection(cluster.requests, 'n1', { port: 'admin', newline: '\r\n\r\n' });
      expect(await connection.ask('GET / HTTP/1.0')).toBe('HTTP/1.1 200 OK');
    } finally {
      await cluster[Symbol.asyncDispose]();
    }
  });

  it('sets up its cluster, writes files once, starts helpers with every start of the server, and captures traffic', async () => {
    const seen: unknown[] = [];
    const traffic: PeerTraffic[] = [];
    let inFirstNode = (_script: string): Promise<unknown> => expect.unreachable();
    const system = counter(
      { files: { '/app/server.js': SERVER } },
      {
        async setUp({ nodes, requests, execute }) {
          seen.push(
            nodes,
            await execute('n2', ['sh', '-c', 'id -u; exit 4']),
            await execute('n2', ['no-such-program']),
          );
          inFirstNode = (script) => execute('n1', ['bash', '-c', script, GREETING]);
          await inFirstNode('exec 3<>/dev/tcp/n2/8080; printf "$0" >&3; cat <&3');
          await requests.request('n2', { method: 'POST', path: '/lead', timeoutMs: PATIENCE_MS });
        },
      },
    );
    const { cluster, notes, crashes, log, config } = await start(system, 2, (_, each) => traffic.push(each));
    try {
      expect(seen).toEqual([
        ['n1', 'n2'],
        { exitCode: 4, output: '10001\n' },
        { exitCode: expect.any(Number), output: expect.stringContaining('no-such-program') },
      ]);
      expect(await config('n2')).toEqual({ starts: 1, role: 'leader' });
      const jumped = await cluster.faults.inject({ kind: 'clock-jump', nodes: ['n1'], byMs: 3_600_000 });
      expect(jumped.probe).toMatchObject({ confirmed: true });
      const clock = await cluster.requests.request('n1', { method: 'GET', path: '/clock', timeoutMs: PATIENCE_MS });
      const aheadMs = clock.kind === 'answered' ? Number(clock.body) - Date.now() : 0;
      expect(aheadMs).toBeGreaterThan(3_500_000);
      const killed = await cluster.faults.inject({ kind: 'kill', nodes: ['n2'] });
      expect(killed.probe).toMatchObject({ confirmed: true });
      expect(await killed.undo()).toMatchObject({ confirmed: true });
      expect(await config('n2')).toEqual({ starts: 2, role: 'leader' });
      const later = 'until [ -e /tmp/cut ]; do sleep 0.05; done; printf "$0" >&3; touch /tmp/sent';
      await inFirstNode(`exec 3<>/dev/tcp/n2/8080; (${later}) &>/dev/null &`);
      await cluster.faults.inject({ kind: 'cut', links: [{ from: 'n1', to: 'n2' }] });
      await inFirstNode('touch /tmp/cut; until [ -e /tmp/sent ]; do sleep 0.05; done');
    } finally {
      await cluster[Symbol.asyncDispose]();
    }
    expect(log('n2').match(/^watcher: watches n2$/gm)).toHaveLength(2);
    expect(notes).toEqual(['n2: brief ended by itself 2 times, at last with exit code 3; the server went on']);
    expect(crashes).toEqual([]);
    const connection = { opener: 'n1', listener: 'n2', port: 8080 };
    expect(traffic).toMatchObject([
      { kind: 'started' },
      { kind: 'started' },
      { kind: 'written', connection, writer: 'opener', bytes: Buffer.from(GREETING), isFormer: false },
      { kind: 'delivered', connection, writer: 'opener', bytes: GREETING.length },
      { kind: 'written', connection, writer: 'listener', bytes: expect.toSatisfy((bytes) => bytes.includes(' 400 ')) },
      { kind: 'delivered', connection, writer: 'listener' },
      { kind: 'started', node: 'n2' },
      // Into the cut link, so it is not delivered.
      { kind: 'written', connection, writer: 'opener', bytes: Buffer.from(GREETING) },
    ]);
  });

  it('starts a leaderless system, also with an image that Assay did not build', async () => {
    const { tag: name } = await ensureImage(new Engine(), 'node', () => undefined);
    const { cluster, log, config } = await start(counter({ name }, { leaderless: true }));
    try {
      expect(await config('n1')).toEqual({ starts: 1, role: 'follower' });
    } finally {
      await cluster[Symbol.asyncDispose]();
    }
    expect(log('n1')).toContain('watcher: watches n1\n');
  });

  it('starts no run if its set-up fails, and reports the reason', async () => {
    const setUp = () => Promise.reject(new Error('no quorum of hats'));
    const attempt = start(counter({ target: 'tools' }, { setUp }));
    await expect(attempt).rejects.toThrow(
      /^The set-up of counter failed: no quorum of hats\nThe last lines of n1's log:\nwatcher: watches n1/,
    );
  });
});
