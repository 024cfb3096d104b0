import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Relay } from '../../../docker/relay.mjs';
import { HEARING, hear, type Part, speak, speech } from '../../support/conversation.js';
import { freePort, until } from '../../support/net.js';
import { sized } from '../../support/nightly.js';
import { temporaryFolder } from '../../support/program.js';

type Delay = { meanMs: number; jitterMs: number };
const NONE: Delay = { meanMs: 0, jitterMs: 0 };

/** A route of the relay, and the server that it leads to. */
interface Way {
  readonly listenPort: number;
  readonly server: Server;
}

let relay = new Relay();
let ways: Way[] = [];

beforeAll(async () => {
  for (let index = 0; index < 4; index++) {
    const server = createServer({ noDelay: true, ...HEARING });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    ways.push({ listenPort: await freePort(), server });
  }
  await slowDown(NONE, NONE);
});
afterAll(() => {
  for (const { server } of ways) server.close();
});

async function slowDown(out: Delay, back: Delay): Promise<void> {
  const portOf = (server: Server) => (server.address() as AddressInfo).port;
  await relay.setRoutes(
    ways.map(({ listenPort, server }) => ({ listenPort, host: '127.0.0.1', port: portOf(server), out, back })),
  );
}

/** A connection through the relay: the side that opened it, and the side that accepted it. */
async function open(way = ways[0]): Promise<[Socket, Socket]> {
  if (way === undefined) throw new Error('no way');
  const accepted = once(way.server, 'connection');
  const near = connect({ port: way.listenPort, host: '127.0.0.1', noDelay: true, ...HEARING });
  const [far] = await accepted;
  return [near, far];
}

describe('the relay', () => {
  const delay = fc.record({ meanMs: fc.nat(20), jitterMs: fc.nat(20) });
  const steps = fc.array(
    fc.record({ bytes: fc.oneof(fc.nat(100), fc.nat(200_000)), restMs: fc.constantFrom(0, 0, 1, 3) }),
    { maxLength: 12 },
  );
  const part: fc.Arbitrary<Part> = fc.record({ steps, closing: fc.constantFrom('end', 'end', 'end', 'reset') });
  const changes = fc.array(fc.record({ out: delay, back: delay, afterMs: fc.nat(15) }), { minLength: 1, maxLength: 6 });

  async function expectStreamsUnchanged(
    parameters: Pick<fc.Parameters<unknown>, 'numRuns' | 'endOnFailure'>,
  ): Promise<void> {
    await fc.assert(
      fc.asyncProperty(
        changes,
        fc.array(fc.tuple(part, part), { minLength: 1, maxLength: ways.length }),
        async (delays, talks) => {
          const changing = (async () => {
            for (const { out, back, afterMs } of delays) {
              await slowDown(out, back);
              await wait(afterMs);
            }
          })();
          const heard = await Promise.all(
            talks.map(async (parts, index) => {
              const sockets = await open(ways[index]);
              const ears = sockets.map(hear);
              await Promise.all(sockets.map((socket, side) => speak(socket, parts[side as 0 | 1])));
              return await Promise.all(ears);
            }),
          );
          await changing;
          for (const [index, [first, second]] of talks.entries()) {
            const [atFirst, atSecond] = heard[index] ?? [];
            for (const [said, other, got] of [
              [first, second, atSecond],
              [second, first, atFirst],
            ] as const) {
              const all = speech(said);
              const isWhole = said.closing === 'end' && other.closing === 'end';
              expect(got?.bytes.equals(all.subarray(0, isWhole ? all.length : got.bytes.length))).toBe(true);
              if (isWhole) expect(got?.ending).toBe('end');
              if (said.closing === 'reset') expect(got?.ending).not.toBe('end');
            }
          }
        },
      ),
      // Limits shrinking, so that the counterexample is reported before the test times out.
      { ...parameters, interruptAfterTimeLimit: 45_000 },
    );
  }

  it('drops a connection that it has not opened yet, and keeps an open one', async () => {
    const [way] = ways as [Way];
    await slowDown(NONE, NONE);
    const [near, far] = await open();
    await slowDown({ meanMs: 60_000, jitterMs: 0 }, NONE);
    const late = connect({ port: way.listenPort, host: '127.0.0.1' }).resume();
    await until(() => {
      relay.dropUnopened();
      return late.destroyed;
    });
    await slowDown(NONE, NONE);
    const heard = hear(far);
    near.end('still open');
    far.end();
    expect(String((await heard).bytes)).toBe('still open');
  });

  it('never changes a stream, whatever the delay, its changes, the chunks and the way of closing are', () =>
    expectStreamsUnchanged({ numRuns: sized(20, 60) }));

  it('fails that test if a chunk may overtake another', async () => {
    const source = readFileSync('docker/relay.mjs', 'utf8');
    const overtaking = 'this.#underWay.splice(bytes && this.#underWay.at(-1)?.bytes ? -1 : Infinity, 0, ';
    const file = join(temporaryFolder(), 'relay.mjs');
    expect(source).toContain('this.#underWay.push(');
    writeFileSync(file, source.replace('this.#underWay.push(', overtaking));
    const correct = { relay, ways };
    onTestFinished(() => {
      ({ relay, ways } = correct);
    });
    relay = new (await import(file)).Relay();
    ways = [];
    for (const { server } of correct.ways) ways.push({ server, listenPort: await freePort() });
    await slowDown(NONE, NONE);
    await expect(expectStreamsUnchanged({ numRuns: 500, endOnFailure: true })).rejects.toMatchObject({
      cause: { name: 'AssertionError' },
    });
  });

  it('relays 100 MB unchanged while its delay changes', async () => {
    const [near, far] = await open();
    const sent = createHash('sha256');
    const received = createHash('sha256');
    let isOver = false;
    const changing = (async () => {
      while (!isOver) {
        await slowDown({ meanMs: Math.random() * 10, jitterMs: Math.random() * 10 }, NONE);
        await wait(20);
      }
    })();
    const sending = (async () => {
      for (let megabytes = 0; megabytes < 100; megabytes++) {
        const piece = randomBytes(1_000_000);
        sent.update(piece);
        if (!near.write(piece)) await once(near, 'drain');
      }
      near.end();
    })();
    let bytes = 0;
    for await (const piece of far) {
      received.update(piece);
      bytes += piece.length;
    }
    isOver = true;
    await Promise.all([sending, changing]);
    far.end();
    expect(bytes).toBe(100_000_000);
    expect(received.digest('hex')).toBe(sent.digest('hex'));
  });

  it('delays each direction separately, and keeps connections open when delays begin, change and end', async () => {
    const [near, far] = await open();
    far.on('data', (piece) => far.write(piece));
    const roundTripMs = async () => {
      const beganMs = performance.now();
      near.write('x');
      await once(near, 'data');
      return performance.now() - beganMs;
    };
    await slowDown({ meanMs: 100, jitterMs: 0 }, { meanMs: 50, jitterMs: 0 });
    expect(await roundTripMs()).toBeGreaterThan(149);
    await slowDown({ meanMs: 300, jitterMs: 0 }, NONE);
    expect(await roundTripMs()).toBeGreaterThan(299);
    await relay.setRoutes([]);
    // Retry, because some round trips take longer on a busy machine.
    await until(async () => (await roundTripMs()) < 100);
    near.destroy();
    await slowDown(NONE, NONE);
  });

  it('relays a reset as a reset, after the bytes before it', async () => {
    const [near, far] = await open();
    const ear = hear(far);
    await speak(near, { steps: [{ bytes: 10_000, restMs: 0 }], closing: 'reset' });
    const { bytes, ending } = await ear;
    expect({ length: bytes.length, ending }).toEqual({ length: 10_000, ending: 'ECONNRESET' });
  });

  it('resets a connection that the peer refuses', async () => {
    const listenPort = await freePort();
    const port = await freePort();
    await relay.setRoutes([{ listenPort, host: '127.0.0.1', port, out: NONE, back: NONE }]);
    expect(await hear(connect({ port: listenPort, host: '127.0.0.1', ...HEARING }))).toMatchObject({
      ending: 'ECONNRESET',
    });
  });

  it('makes a writer wait for a reader that reads nothing, and still relays a reset to the reader', async () => {
    const [near, far] = await open();
    far.pause();
    let written = 0;
    const write = () => near.write(Buffer.alloc(100_000), () => (written += 100_000));
    for (let index = 0; index < 1000; index++) write();
    await wait(1000);
    expect(written).toBeLessThan(50_000_000);
    near.resetAndDestroy();
    await wait(1500);
    expect(await hear(far)).toMatchObject({ ending: 'ECONNRESET' });
  });
});
