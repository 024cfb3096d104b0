import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { HttpRequests } from '../../../../src/backends/http-requests.js';
import { RealClock } from '../../../../src/consensus/node/ports/clock.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { type HttpRequest, httpClient } from '../../../../src/systems/clients/http-client.js';
import { outcomes } from '../../../../src/systems/clients/outcomes.js';
import { freePort } from '../../../support/net.js';
import { noAddress } from '../../../support/no-address.js';

/** `off`: nothing listens. The modes after `serves` execute the write and then answer badly. */
type Mode = 'off' | 'follower' | 'serves' | 'silent' | 'dies' | 'answers-half' | 'answers-nonsense' | 'fails';

const WRITE = { f: 'write', key: 'k', value: 1 };
const READ = { f: 'read', key: 'k' };

const cleanups: (() => void)[] = [];

afterEach(() => {
  for (const cleanup of cleanups.splice(0)) cleanup();
});

async function cluster(...modes: Mode[]) {
  const executed: string[] = [];
  const ports: Record<string, number> = {};
  for (const [index, mode] of modes.entries()) {
    const node = `n${index + 1}`;
    ports[node] = mode === 'off' ? await freePort() : await listen(serverOf(mode, () => executed.push(node)));
  }
  const requests = new HttpRequests((node) => ({ host: '127.0.0.1', port: ports[node] ?? 0 }));
  cleanups.push(() => requests.close());
  const context = { options: {}, nodes: Object.keys(ports), requests, address: noAddress, clock: new RealClock() };
  const client = httpClient(
    { ...context, random: new Random(1), id: 'c1', timeoutMs: 1000 },
    {
      request: ({ f, value }) => (f === 'read' ? { path: '/k' } : { path: '/k', body: { value } }),
      outcome(status, body, { f }) {
        if (status === 421) return 'elsewhere';
        if (status !== 200) return outcomes.unknown(`status ${status}`);
        const { value } = body as { value: number };
        if (value !== 1) throw new Error('a strange answer');
        return f === 'read' ? outcomes.ok(value) : outcomes.ok();
      },
    },
  );
  return { client, executed };
}

function serverOf(mode: Mode, execute: () => void): Server {
  return createServer((request, response) => {
    request.resume().on('end', () => {
      if (mode === 'follower') {
        response.writeHead(421).end();
        return;
      }
      if (request.method === 'POST') execute();
      response.setHeader('content-type', 'application/json');
      if (mode === 'serves') response.end('{"value":1}');
      else if (mode === 'dies') request.socket.resetAndDestroy();
      else if (mode === 'answers-nonsense') response.end('{"val');
      else if (mode === 'fails') response.writeHead(500).end();
      else if (mode === 'answers-half') {
        response.writeHead(200, { 'content-length': 11 }).write('{"val');
        setTimeout(() => request.socket.destroy(), 20);
      }
    });
  });
}

async function listen(server: Server): Promise<number> {
  cleanups.push(() => {
    server.closeAllConnections();
    server.close();
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return (server.address() as AddressInfo).port;
}

/** What a server receives for this request: method, type of content, `x-token` and the body in hex. */
async function received(request: Omit<HttpRequest, 'path'>) {
  const port = await listen(
    createServer(async (incoming, response) => {
      const { 'content-type': type = '-', 'x-token': token = '-' } = incoming.headers;
      response.end(`${incoming.method} ${type} ${token} ${Buffer.concat(await incoming.toArray()).toString('hex')}`);
    }),
  );
  const requests = new HttpRequests(() => ({ host: '127.0.0.1', port }), { portsOf: () => ({ clientPort: 80 }) });
  cleanups.push(() => requests.close());
  const context = { options: {}, nodes: ['n1'], requests, address: noAddress, clock: new RealClock() };
  const client = httpClient(
    { ...context, random: new Random(1), id: 'c1', timeoutMs: 60_000 },
    { request: () => ({ path: '/', ...request }), outcome: (_, body) => outcomes.ok(String(body)) },
  );
  return await client.invoke(READ);
}

describe('an HTTP client', () => {
  it.each([
    [{ method: 'PUT', body: 'a' }, 'PUT application/json - 226122'],
    [{ method: 'DELETE', rawBody: 'a' }, 'DELETE text/plain; charset=utf-8 - 61'],
    [{ method: 'delete', headers: { 'X-Token': 't' } }, 'DELETE - t '],
    [{ rawBody: new Uint8Array([0, 255]) }, 'POST application/octet-stream - 00ff'],
    [{ rawBody: new URLSearchParams({ a: '1' }) }, 'POST application/x-www-form-urlencoded - 613d31'],
    [{ rawBody: '', headers: { 'Content-Type': 'text/csv' } }, 'POST text/csv - '],
  ])('sends %j', async (request, value) => {
    expect(await received(request)).toMatchObject({ type: 'ok', value });
  });

  it('refuses a `port` that the node does not declare, and takes its client port in any form', async () => {
    await expect(received({ port: 'admin' })).rejects.toThrow('unknown `port` "admin"');
    for (const port of [80, '80', null as never]) expect(await received({ port })).toMatchObject({ type: 'ok' });
  });

  it("shortens its wait to a request's `timeoutMs`", async () => {
    const port = await listen(createServer(() => {}));
    const requests = new HttpRequests(() => ({ host: '127.0.0.1', port }));
    cleanups.push(() => requests.close());
    const context = { options: {}, nodes: ['n1'], requests, address: noAddress, clock: new RealClock() };
    const client = httpClient(
      { ...context, random: new Random(1), id: 'c1', timeoutMs: 60_000 },
      { request: () => ({ path: '/', timeoutMs: 20 }), outcome: () => outcomes.ok() },
    );
    expect(await client.invoke(READ)).toMatchObject({ error: expect.stringContaining('within 20 ms') });
  });

  it('sends nothing that HTTP cannot carry', async () => {
    await expect(received({ body: 1, rawBody: '1' })).rejects.toThrow('either `body` or `rawBody`');
    await expect(received({ method: 'GET /' })).rejects.toThrow('"GET /" is not an HTTP method');
  });

  it.each(['off', 'follower'] as const)('finds the one node that serves if the others are %s', async (mode) => {
    const { client, executed } = await cluster(mode, mode, mode, 'serves');
    expect(await client.invoke(WRITE)).toEqual({ type: 'ok', node: 'n4' });
    expect(await client.invoke(READ)).toEqual({ type: 'ok', value: 1, node: 'n4' });
    expect(executed).toEqual(['n4']);
  });

  it('asks the node that an operation names first', async () => {
    const { client } = await cluster('serves', 'serves', 'follower');
    for (const node of ['n1', 'n2', 'n1'])
      expect(await client.invoke({ ...READ, node })).toMatchObject({ type: 'ok', node });
    expect(await client.invoke({ ...READ, node: 'n3' })).toMatchObject({ type: 'ok', node: 'n1' });
  });

  it.each(['off', 'follower'] as const)('fails if all nodes are %s', async (mode) => {
    const { client, executed } = await cluster(mode, mode);
    expect(await client.invoke(WRITE)).toMatchObject({ type: 'fail' });
    expect(executed).toEqual([]);
  });

  it.each(['silent', 'dies', 'answers-half', 'answers-nonsense', 'fails'] as const)(
    'does not know what became of a write, and does not repeat it, if the node %s',
    async (mode) => {
      const { client, executed } = await cluster(mode, mode);
      expect(await client.invoke(WRITE)).toMatchObject({ type: 'info' });
      expect(executed).toHaveLength(1);
      expect(await client.invoke(READ)).toMatchObject({ type: 'fail' });
    },
  );
});
