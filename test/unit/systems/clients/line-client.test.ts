import { describe, expect, it, onTestFinished } from 'vitest';
import { httpRequests } from '../../../../src/backends/http-requests.js';
import { RealClock } from '../../../../src/consensus/node/ports/clock.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { type LineClientOptions, lineClient } from '../../../../src/systems/clients/line-client.js';
import { outcomes } from '../../../../src/systems/clients/outcomes.js';
import { tcpConnection } from '../../../../src/systems/clients/tcp-connection.js';
import { LineServer, type Mode } from './line-server.js';

const WRITE = { f: 'write', value: 7, node: 'n1' };

/** Two servers, of which the second serves. */
async function cluster(mode: Mode, options: Partial<LineClientOptions> = {}) {
  const [n1, n2] = [await LineServer.start(), await LineServer.start()];
  n1.mode = mode;
  const address = (node: string) => (node === 'n1' ? n1 : n2).address;
  const requests = httpRequests(address);
  const context = { options: {}, nodes: ['n1', 'n2'], id: 'c1', timeoutMs: 60_000, requests, address };
  const client = lineClient(
    { ...context, clock: new RealClock(), random: new Random(1) },
    {
      request: ({ f, value }) => (f === 'read' ? 'read' : `write ${value}`),
      outcome: (answer) => (answer.includes('not the leader') ? 'elsewhere' : outcomes.ok(answer)),
      ...options,
    },
  );
  onTestFinished(async () => void (await Promise.all([client.close?.(), n1.stop(), n2.stop()])));
  return { n1, n2, client, requests };
}

describe('a client for lines', () => {
  it.each([
    [true, 1],
    [false, 3],
  ])('goes on after a refusal; keepsConnections: %s makes %i to each node', async (keepsConnections, connections) => {
    const { n1, n2, client } = await cluster('follower', { keepsConnections });
    for (const _ of [1, 2, 3]) expect(await client.invoke(WRITE)).toMatchObject({ type: 'ok', node: 'n2' });
    expect([n1.connections, n2.connections]).toEqual([connections, connections]);
  });

  it.each(['answers-half', 'dies'] as const)('repeats a read but no write if the server %s', async (mode) => {
    const { n2, client } = await cluster(mode);
    expect(await client.invoke(WRITE)).toMatchObject({ type: 'info' });
    expect(await client.invoke({ f: 'read', node: 'n1' })).toMatchObject({ type: 'ok', node: 'n2' });
    expect(n2.executed).toEqual([]);
  });

  it('uses no connection twice once an answer has had a second line, which might come late next time', async () => {
    const { n1, client } = await cluster('serves');
    n1.trailer = 'END\n';
    await client.invoke({ f: 'read', node: 'n1' });
    for (const _ of [1, 2, 3]) expect(await client.invoke(WRITE)).toMatchObject({ type: 'ok', value: 'done' });
    expect(n1.connections).toBe(4);
  });

  it('tries the next node if the greeting fails', async () => {
    const { client } = await cluster('down', { greet: (connection) => connection.ask('ping') });
    expect(await client.invoke(WRITE)).toMatchObject({ type: 'ok', value: 'done', node: 'n2' });
  });

  it('reads an answer of several lines', async () => {
    const { client } = await cluster('serves', {
      request: () => 'read\nping\n',
      isComplete: (lines) => lines.includes('pong'),
    });
    for (const _ of [1, 2]) expect(await client.invoke(WRITE)).toMatchObject({ value: 'null\npong' });
  });

  it.each([(answer: string) => JSON.parse(answer), outcomes.unknown])(
    'gives up a connection whose answer it does not understand',
    async (outcome) => {
      const { n1, client } = await cluster('serves', { outcome });
      for (const _ of [1, 2]) expect(await client.invoke(WRITE)).toMatchObject({ type: 'info' });
      expect(n1.connections).toBe(2);
    },
  );
});

describe('a TCP connection', () => {
  it('gives bytes and lines in order, and is idle only once all are read', async () => {
    const connection = await tcpConnection((await cluster('serves')).requests, 'n1');
    connection.write('ping\n');
    expect([String(await connection.read(2)), connection.isIdle]).toEqual(['po', false]);
    expect(await Promise.all([connection.readLine(), connection.ask('read')])).toEqual(['ng', 'null']);
    expect(connection.isIdle).toBe(true);
    connection.close();
    await expect(connection.ask('ping')).rejects.toThrow(/^not sent/);
  });
});
