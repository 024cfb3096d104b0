import { type AddressInfo, createServer } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Random } from '../../../src/core/kernel/random.js';
import { redisClient } from '../../../src/systems/redis/client.js';

/** Writes once to two nodes that answer as given. Returns the outcome, and how often the script was sent. */
async function write(answers: { readonly eval: string; readonly wait: string }, staysLocal = false) {
  const all: Record<string, string> = { hello: '%1\r\n+proto\r\n:3', info: '$9\r\nloading:0', ...answers };
  let sent = 0;
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.on('data', (bytes) => {
      for (const [, name = ''] of String(bytes).matchAll(/\*\d+\r\n\$\d+\r\n(\w+)\r\n/g)) {
        if (name === 'eval') sent++;
        socket.write(`${all[name.toLowerCase()] ?? '+OK'}\r\n`);
      }
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const client = redisClient(
    {
      id: 'c1',
      options: {},
      nodes: ['n1', 'n2'],
      address: () => ({ host: '127.0.0.1', port: (server.address() as AddressInfo).port }),
      clock: { nowUs: () => 0, wallMs: () => 0, setTimer: () => 0, clearTimer: () => undefined },
      random: new Random(1),
      requests: { request: async () => ({ kind: 'refused', error: 'Redis has no HTTP' }) },
      timeoutMs: 60_000,
    },
    { wait: 1, staysLocal },
  );
  onTestFinished(async () => {
    await client.close?.();
    server.close();
  });
  const { type } = await client.invoke({ f: 'write', key: 'k', value: 1 });
  return { type, sent };
}

describe('a write to Redis', () => {
  const done = '$4\r\ndone';

  it('is acknowledged once a replica has it', async () => {
    expect(await write({ eval: done, wait: ':1' })).toEqual({ type: 'ok', sent: 1 });
  });

  it('goes to the next node, and then fails, if the script is refused', async () => {
    expect(await write({ eval: '-LOADING not yet', wait: ':1' })).toEqual({ type: 'fail', sent: 2 });
  });

  it.each([
    ['LOADING', false],
    ['READONLY', true],
  ])('is sent once, with an unknown outcome, if WAIT is refused with %s', async (error, staysLocal) => {
    expect(await write({ eval: done, wait: `-${error} not now` }, staysLocal)).toEqual({ type: 'info', sent: 1 });
  });
});
