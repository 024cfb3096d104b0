import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { fullNats, fullZookeeper, nats, zookeeper } from 'assay/systems';
import { describe, expect, it, onTestFinished } from 'vitest';
import { httpRequests } from '../../../src/backends/http-requests.js';
import { progressLimitsOf } from '../../../src/checkers/liveness/limits.js';
import { quorumUnder } from '../../../src/checkers/liveness/quorum.js';
import type { System } from '../../../src/core/contracts/system.js';
import { Random } from '../../../src/core/kernel/random.js';
import type { Requests } from '../../../src/core/ports/requests.js';
import { proxySystemFor } from '../../../src/guests/clients/proxy-system.js';
import { natsClient } from '../../../src/systems/nats/client.js';
import { Padding } from '../../../src/systems/nats/padding.js';
import { readStatus } from '../../../src/systems/nats/status.js';
import { stepDown } from '../../../src/systems/nats/transfer.js';

const clock = { nowUs: () => 0, wallMs: () => 0, setTimer: () => undefined, clearTimer: () => {} };
const NODES = ['n1', 'n2', 'n3'];

function contextWith(requests: Requests) {
  const options = { reads: 'confirmed', paddingBytes: 0, fillsLog: true } as const;
  const address = () => expect.unreachable();
  return { options, nodes: ['n1'], requests, address, clock, random: new Random(1), id: 'c0', timeoutMs: 1000 };
}

/** A server that gives these answers in turn, each of them twice, as two leaders would. */
function answering(...answers: object[]): Requests {
  return {
    request: () => expect.unreachable(),
    connect(_node, _port, { onOpen, onData }) {
      const send = (text: string) => queueMicrotask(() => onData(Buffer.from(text)));
      queueMicrotask(onOpen);
      send('INFO {}\r\nPONG\r\n');
      const write = (bytes: Uint8Array) => {
        const inbox = /^H?PUB \S+ (\S+)/.exec(Buffer.from(bytes).toString())?.[1];
        const body = inbox && JSON.stringify(answers.shift());
        if (body) send(`PING\r\nMSG ${inbox} 1 ${body.length}\r\n${body}\r\n`.repeat(2));
      };
      return { clock, write, close: () => {} };
    },
  };
}

/** A server whose monitoring port shows this body at the paths that begin with `page`. */
function showing(page: string, body: object): Requests {
  return {
    request: async (_, { path }) => ({ kind: 'answered', status: 200, body: path.startsWith(page) ? body : '' }),
  };
}

/** Runs a set-up against a port that closes its first connections, as Docker's proxy does until the server listens. */
async function setUpLate(system: System, closed: number): Promise<string[]> {
  const subjects: string[] = [];
  let connections = 0;
  const server = createServer((socket) => {
    if (connections++ < closed) return void socket.end();
    socket.on('error', () => {}).write('INFO {"version":"2.10.0","headers":true,"max_payload":1000000}\r\n');
    socket.on('data', (bytes) => {
      const text = bytes.toString();
      if (text.includes('PING')) socket.write('PONG\r\n');
      const [, subject, inbox] = /PUB (\S+) (\S+)/.exec(text) ?? [];
      if (!subject) return;
      subjects.push(subject);
      const body = '{"config":{"metadata":{}},"state":{}}';
      socket.write(`MSG ${inbox} 1 ${body.length}\r\n${body}\r\n`);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = () => ({ host: '127.0.0.1', port: (server.address() as AddressInfo).port });
  const requests = httpRequests(address, { portsOf: () => ({ clientPort: 8222, ports: { nats: 4222 } }) });
  onTestFinished(() => void server.close());
  let nowUs = 0;
  const setTimer = (afterUs: number, fire: () => void) => {
    nowUs += afterUs;
    setImmediate(fire);
  };
  const context = { nodes: NODES, requests, address, execute: () => expect.unreachable() };
  const options = system.options.parse({}) as never;
  await system.setUp?.({ ...context, options, clock: { ...clock, nowUs: () => nowUs, setTimer } });
  return subjects;
}

describe.each([
  ['full', fullNats],
  ['basic', nats],
] as [string, System][])('the set-up of the %s adapter of nats', (_, system) => {
  it('waits for a client port that opens after the monitoring port', async () => {
    expect(await setUpLate(system, 3)).toContainEqual(expect.stringMatching(/^\$JS.API.STREAM.\w+.KV_assay$/));
  });

  it('fails if that port never opens', async () => {
    await expect(setUpLate(system, Infinity)).rejects.toThrow(/closed the connection|CONNECTION_REFUSED/);
  });
});

describe('the adapter of nats', () => {
  it.each([
    ['wrong last sequence: 8', 'fail', 10071],
    ['wrong last sequence: 6', 'info', 10071],
    ['wrong last sequence', 'info', 10164],
  ])('takes "%s" after a swap of revision 7 for %s', async (description, type, code) => {
    const stored = (seq: number, value: string) => ({ message: { seq, data: btoa(value) } });
    const requests = answering(stored(7, '1'), { error: { err_code: code, description } }, stored(8, '2'), {});
    expect(await natsClient(contextWith(requests)).invoke({ f: 'cas', key: 'k', value: [1, 2] })).toMatchObject({
      type,
    });
  });

  it('fills the log with 30 MB, however many clients write for however long', () => {
    let nowUs = 0;
    const context = { ...contextWith(answering()), clock: { ...clock, nowUs: () => nowUs } };
    let bytes = 0;
    for (; nowUs < 300e6; nowUs += 100_000) bytes += new Padding(context).next().length;
    expect(bytes).toBe(30e6);
  });

  it('reports a term, an index that a replayed snapshot does not lower, and a leader that has a new name', async () => {
    const peers = { x: { name: 'n2-since-2025', known: true } };
    const group = { state: 'FOLLOWER', term: 3, committed: 8, applied: 7, pindex: 9, leader: 'x', peers };
    const accounts = [{ stream_detail: [{ name: 'KV_assay', cluster: { raft_group: 'group' } }] }];
    const status = await readStatus(showing('/', { $G: { group }, now: '', account_details: accounts }), 'n1', NODES);
    expect(status).toEqual({ up: true, role: 'follower', leader: 'n2', term: 3, commitIndex: 7, lastIndex: 9 });
  });

  it('expects nothing of a sixth server, but does not excuse one that has lost its replica', async () => {
    const nodes = [...NODES, 'n4', 'n5', 'n6'];
    const replicas = nodes.slice(1, 5).map((name) => ({ name, current: true, active: 1 }));
    const page = {
      now: '',
      account_details: [{ stream_detail: [{ name: 'KV_assay', cluster: { leader: 'n1', replicas } }] }],
    };
    const requests = { ...answering({ success: true }), ...showing('/jsz', page) };
    expect(await stepDown(requests, 'n1', 'n6')).toMatchObject({ confirmed: false, accepted: true });
    await readStatus(requests, 'n1', nodes);
    page.account_details = [];
    expect(await readStatus(requests, 'n6', nodes)).toEqual({ up: true, holdsNoReplica: true });
    expect(await readStatus(requests, 'n5', nodes)).toEqual({ up: true });
  });

  it('takes no restarted server for the leader before it has joined the group', async () => {
    const cluster = { leader: 'n1', replicas: [{ name: 'n2', current: true, active: 1 }] };
    const requests = showing('/jsz', {
      now: '',
      account_details: [{ stream_detail: [{ name: 'KV_assay', cluster }] }],
    });
    expect(await readStatus(requests, 'n1', NODES)).toMatchObject({ role: 'leader' });
    cluster.replicas = [];
    expect(await readStatus(requests, 'n1', NODES)).toEqual({ up: true });
  });

  it.each([
    [1, 'leader'],
    [4, undefined],
  ])('gives a leader of 2.9 that has heard nobody for %i s the role %s', async (seconds, role) => {
    const replicas = ['n2', 'n3'].map((name) => ({ name, current: true, active: seconds * 1e9 }));
    const accounts = [{ stream_detail: [{ name: 'KV_assay', cluster: { leader: 'n1', replicas } }] }];
    expect((await readStatus(showing('/jsz', { now: '', account_details: accounts }), 'n1', NODES)).role).toBe(role);
  });
});

it.each([fullNats, fullZookeeper] as System[])('$name needs no process for its clients', async (system) => {
  expect(await proxySystemFor(system, system.options.parse({}), { path: 'unused', isBuiltIn: true })).toBe(system);
});

it.each([nats, zookeeper] as System[])('a copy of $name inherits nothing that needs our command', (system) => {
  expect(system.changeMembership ?? system.usesOnlyRequests ?? system.options.shape.release).toBeUndefined();
});

it.each([5, 6, 7])('%i servers of NATS must serve without two of them, but not without three', (size) => {
  const nodes = Array.from({ length: size }, (_, index) => `n${index + 1}`);
  const rule = { nodes, quorum: progressLimitsOf(fullNats as System, {}, size).quorum, modelsRemovals: true };
  for (const changes of [[], [{ kind: 'remove-member', nodes: ['n1'], wipe: true }]] as const) {
    expect(quorumUnder([...changes, { kind: 'kill', nodes: ['n1', 'n2'] }], rule)).toBeDefined();
    expect(quorumUnder([...changes, { kind: 'kill', nodes: NODES }], rule)).toBeUndefined();
  }
});
