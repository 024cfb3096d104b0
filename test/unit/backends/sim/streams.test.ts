import { describe, expect, it } from 'vitest';
import { simulatedHttp } from '../../../../src/backends/sim/streams/http-requests.js';
import { SharedLoopback } from '../../../../src/backends/sim/streams/shared-loopback.js';
import { sleep } from '../../../../src/core/ports/clock.js';
import type { Request } from '../../../../src/core/ports/requests.js';
import type { Stream } from '../../../../src/core/ports/streams.js';
import type { GuestEnvironment } from '../../../../src/guests/guest.js';
import { ScriptedGuests } from '../../../support/scripted-guests.js';

/** Adds what arrives to `heard`, then "end" or the error. */
function* hear(stream: Stream, heard: string[]): Generator<undefined, void> {
  for (;;) {
    while (!stream.isReadable) yield;
    try {
      const bytes = stream.read(1 << 16) as Uint8Array;
      heard.push(bytes.length === 0 ? 'end' : Buffer.from(bytes).toString());
      if (bytes.length === 0) return;
    } catch (error) {
      heard.push((error as Error).message);
      return;
    }
  }
}

function* accept({ streams }: GuestEnvironment): Generator<undefined, Stream> {
  const listener = streams.listen(80);
  while (!listener.isReady) yield;
  return listener.accept() as Stream;
}

interface Pair {
  readonly cluster: ScriptedGuests;
  /** n1's end of the connection. */
  readonly stream: Stream;
  readonly heard: { readonly n1: string[]; readonly n2: string[] };
}

function connected<T>(seed: number, main: (pair: Pair) => Promise<T>): Promise<T> {
  const cluster = new ScriptedGuests(seed);
  const heard = { n1: [], n2: [] };
  return cluster.play(async () => {
    let stream: Stream | undefined;
    await cluster.start(cluster.n2, function* (machine) {
      const accepted = yield* accept(machine);
      yield* hear(accepted, heard.n2);
      if (!accepted.error) accepted.write(Buffer.from('bye'));
      accepted.close();
    });
    await cluster.start(cluster.n1, ({ streams }) => {
      stream = streams.connect('n2', 80);
      return hear(stream, heard.n1);
    });
    return main({ cluster, stream: stream as Stream, heard });
  });
}

const faultsOf = ({ network }: ScriptedGuests) =>
  network.linksOf([
    { from: 'n1', to: 'n2' },
    { from: 'n2', to: 'n1' },
  ]);

it('bytes arrive once and in order on a bad network, and a half can end alone', () =>
  connected(3, async ({ cluster, stream, heard }) => {
    for (const link of faultsOf(cluster)) {
      link.faults.losses.push(0.2);
      link.faults.duplications.push(0.3);
      link.faults.reorderings.push({ probability: 0.3, byUs: 50_000 });
      link.changed();
    }
    const words = Array.from({ length: 100 }, (_, at) => `${at}`);
    for (const word of words) stream.write(Buffer.from(word));
    stream.end();
    await cluster.wait(60_000);
    expect(heard).toEqual({ n2: [...words, 'end'], n1: ['bye', 'end'] });
  }));

it.each([
  [900, 'ETIMEDOUT'],
  [800, 'late'],
])('a cut of %i s stalls a connection, which ends with %s', (cutS, end) =>
  connected(1, async ({ cluster, stream, heard }) => {
    for (const link of faultsOf(cluster)) link.faults.cuts++;
    stream.write(Buffer.from('late'));
    await cluster.wait(1000 * cutS);
    expect(heard).toEqual({ n1: [], n2: [] });
    for (const link of faultsOf(cluster)) link.faults.cuts--;
    await cluster.wait(120_000);
    expect([...heard.n1, ...heard.n2]).toEqual([end]);
  }),
);

it('a lost keep-alive probe does not hold up later data', () =>
  connected(1, async ({ cluster, stream, heard }) => {
    stream.keepAlive(1e6);
    for (const link of faultsOf(cluster)) link.faults.cuts++;
    await cluster.wait(2000);
    for (const link of faultsOf(cluster)) link.faults.cuts--;
    stream.write(Buffer.from('prompt'));
    await cluster.wait(50);
    expect(heard.n2).toEqual(['prompt']);
  }));

it('a listener learns of a close, even if the caller never heard that it was accepted', async () => {
  const cluster = new ScriptedGuests();
  const heard: string[] = [];
  await cluster.play(async () => {
    let stream: Stream | undefined;
    await cluster.start(cluster.n2, function* (machine) {
      yield* hear(yield* accept(machine), heard);
    });
    for (const link of faultsOf(cluster).slice(1)) link.faults.cuts++;
    await cluster.start(cluster.n1, ({ streams }) => {
      stream = streams.connect('n2', 80);
      return undefined;
    });
    for (const link of faultsOf(cluster)) link.faults.cuts++;
    (stream as Stream).close();
    await cluster.wait(2000);
    for (const link of faultsOf(cluster)) link.faults.cuts = 0;
    await cluster.wait(2000);
  });
  expect(heard).toEqual(['end']);
});

it('a kill closes a connection', () =>
  connected(1, async ({ cluster, heard }) => {
    cluster.n2.kill();
    await cluster.wait(100);
    expect(heard.n1).toEqual(['end']);
  }));

it('a power failure is silent, until the machine is back and resets the connection', () =>
  connected(1, async ({ cluster, stream, heard }) => {
    cluster.n2.losePower();
    stream.write(Buffer.from('anybody?'));
    await cluster.wait(1000);
    expect(heard.n1).toEqual([]);
    await cluster.start(cluster.n2, () => undefined, 1000);
    expect(heard.n1).toEqual(['ECONNRESET']);
  }));

it('a paused reader fills the window, and gets all when it resumes', () =>
  connected(1, async ({ cluster, stream, heard }) => {
    cluster.n2.pause();
    expect(stream.write(new Uint8Array(3 << 20))).toBe(1 << 20);
    await cluster.wait(1000);
    expect([stream.isWritable, heard.n2.length]).toEqual([false, 0]);
    cluster.n2.resume();
    await cluster.wait(1);
    expect([stream.isWritable, heard.n2.join('').length]).toEqual([true, 1 << 20]);
  }));

it('a closed port refuses, and no host outside the cluster exists', async () => {
  const cluster = new ScriptedGuests();
  const heard: string[] = [];
  await cluster.play(() =>
    cluster.start(cluster.n1, ({ streams }) => {
      expect(() => streams.connect('example.invalid', 80)).toThrow('EHOSTUNREACH');
      return hear(streams.connect('localhost', 81), heard);
    }),
  );
  expect(heard).toEqual(['ECONNREFUSED']);
});

it("a node reaches a client's port on the loopback, but not a companion's", () => {
  const loopback = new SharedLoopback();
  const at = (port: number) => ({ host: '127.0.0.1', port });
  loopback.companions.add('tools');
  for (const [port, host] of ['n1', 'clients', 'tools'].entries()) loopback.claim(host, 'tcp', at(port + 1));
  expect(loopback.ownerOf('n1', 'tcp', at(2), false)).toBe('clients');
  expect(loopback.ownerOf('n1', 'tcp', at(3), false)).toBeUndefined();
  expect(loopback.ownerOf('tools', 'tcp', at(1), false)).toBe('n1');
});

it("a companion of containers does not reach the only node's port on the loopback", () => {
  const loopback = new SharedLoopback();
  loopback.companions.add('tools');
  loopback.containers.add('tools');
  loopback.expect('n1', 2379);
  loopback.claim('n1', 'tcp', { host: '0.0.0.0', port: 2379 });
  expect(loopback.ownerOf('tools', 'tcp', { host: '127.0.0.1', port: 2379 }, false)).toBeUndefined();
});

describe('HTTP', () => {
  const JSON_HEAD = 'HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n';
  const ask = (
    pieces: readonly string[],
    closes: boolean,
    more: Partial<Request> = {},
    expected = /^POST \/k\?x=1 HTTP\/1.1\r\n.*content-length: 6\r\n\r\n\["é"\]$/s,
  ) => {
    const cluster = new ScriptedGuests();
    return cluster.play(async () => {
      let asked = '';
      await cluster.start(cluster.n1, function* (machine) {
        const stream = yield* accept(machine);
        while (!stream.isReadable) yield;
        asked = Buffer.from(stream.read(1000) ?? []).toString();
        for (const piece of pieces) stream.write(Buffer.from(piece));
        if (closes) stream.close();
      });
      const request = { method: 'POST', path: '/k?x=1', body: ['é'], timeoutMs: 1000, ...more } as const;
      const reply = await simulatedHttp({ ...cluster, portsOf: () => ({ clientPort: 80 }) }).request('n1', request);
      expect(asked).toMatch(expected);
      return reply;
    });
  };

  it.each([
    ['a length', [`${JSON_HEAD}Content-Length: 3\r\n`, '\r\n[1', ']'], false],
    ['chunks', [`${JSON_HEAD}Transfer-Encoding: chunked\r\n\r\n2\r\n[1\r\n`, '1\r\n]\r\n0\r\n\r\n'], false],
    ['the end of the connection', [`${JSON_HEAD}\r\n[1]`], true],
  ])('an answer ends by %s', async (_, pieces, closes) => {
    expect(await ask(pieces, closes)).toEqual({ kind: 'answered', status: 200, body: [1] });
  });

  it('a request has any method, headers and body', async () => {
    const put = { method: 'PUT', body: undefined, rawBody: 'é', headers: { 'Content-Type': 'text/csv' } };
    const sent = /^PUT .*close\r\ncontent-type: text\/csv\r\ncontent-length: 2\r\n\r\né$/s;
    expect(await ask([`${JSON_HEAD}\r\n1`], true, put, sent)).toMatchObject({ body: 1 });
    const head = await ask([`${JSON_HEAD}Content-Length: 3\r\n\r\n`], false, { method: 'HEAD' }, /^HEAD /);
    expect(head).toEqual({ kind: 'answered', status: 200, body: undefined });
  });

  it('an endless answer is collected', async () => {
    expect(await ask([`${JSON_HEAD}\r\n1\n`, '2'], false, { collectMs: 5000 })).toMatchObject({ body: '1\n2' });
  });

  it.each([
    ['the server keeps it', '', false, ['1', '2']],
    ['the server says that it closes it', 'Connection: close\r\n', false, ['1', '1']],
    ['the server has closed it', '', true, ['1', '1']],
  ])('keep-alive shares a connection only while it is open: %s', async (_, header, closes, counts) => {
    const cluster = new ScriptedGuests();
    const bodies = await cluster.play(async () => {
      await cluster.start(cluster.n1, function* ({ streams }) {
        const listener = streams.listen(80);
        for (;;) {
          while (!listener.isReady) yield;
          const stream = listener.accept() as Stream;
          for (let count = 1; count <= (closes ? 1 : 2); count++) {
            while (!stream.isReadable) yield;
            if (stream.read(1000)?.length === 0) break;
            stream.write(Buffer.from(`HTTP/1.1 200 OK\r\n${header}Content-Length: 1\r\n\r\n${count}`));
          }
          stream.close();
        }
      });
      const requests = simulatedHttp({ ...cluster, portsOf: () => ({ clientPort: 80 }) });
      const count = async () => {
        await sleep(cluster.clock, 10_000);
        return requests.request('n1', { path: '/', headers: { Connection: 'keep-alive' } });
      };
      return [await count(), await count()];
    });
    expect(bodies).toMatchObject(counts.map((body) => ({ body })));
  });

  it('keep-alive shares one connection for each port', async () => {
    const cluster = new ScriptedGuests();
    const replies = await cluster.play(async () => {
      await cluster.start(cluster.n1, function* ({ streams }) {
        const listeners = [streams.listen(80), streams.listen(90)];
        const accepted: Stream[] = [];
        for (;;) {
          for (const listener of listeners) if (listener.isReady) accepted.push(listener.accept() as Stream);
          for (const [number, stream] of accepted.entries())
            if (stream.read(1000)?.length)
              stream.write(Buffer.from(`HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\n${number}`));
          yield;
        }
      });
      const requests = simulatedHttp({ ...cluster, portsOf: () => ({ clientPort: 80, ports: { admin: 90 } }) });
      const ask = (port: number) => requests.request('n1', { path: '/', port, headers: { connection: 'keep-alive' } });
      return [await ask(80), await ask(90), await ask(80), await ask(90)];
    });
    expect(replies).toMatchObject(['0', '1', '0', '1'].map((body) => ({ body })));
  });

  it.each([
    ['whole', '0\r\nTrailer: x\r\n\r\n', ['1', '2']],
    ['still to come', '0\r\n', ['1', '1']],
  ])('requests to a server that keeps connections share one if its trailers are read: %s', async (_, end, counts) => {
    const cluster = new ScriptedGuests();
    const bodies = await cluster.play(async () => {
      await cluster.start(cluster.n1, function* ({ streams }) {
        const listener = streams.listen(80);
        for (;;) {
          while (!listener.isReady) yield;
          const stream = listener.accept() as Stream;
          for (let count = 1; ; count++) {
            while (!stream.isReadable) yield;
            if (stream.read(1000)?.length === 0) break;
            stream.write(Buffer.from(`HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\n${count}\r\n${end}`));
          }
        }
      });
      const requests = simulatedHttp({ ...cluster, keepsConnections: true, portsOf: () => ({ clientPort: 80 }) });
      return [await requests.request('n1', { path: '/' }), await requests.request('n1', { path: '/' })];
    });
    expect(bodies).toMatchObject(counts.map((body) => ({ body })));
  });

  it('a request that may have arrived is lost, and only one that cannot have is refused', async () => {
    expect(await ask([`${JSON_HEAD}Content-Length: 3\r\n\r\n[`], true)).toMatchObject({ kind: 'lost' });
    expect(await ask([], false)).toMatchObject({ kind: 'lost' });
    const cluster = new ScriptedGuests();
    const request = { method: 'GET', path: '/', timeoutMs: 1000 } as const;
    const reply = await cluster.play(() =>
      simulatedHttp({ ...cluster, portsOf: () => ({ clientPort: 80 }) }).request('n1', request),
    );
    expect(reply).toEqual({ kind: 'refused', error: 'n1: ECONNREFUSED' });
  });
});
