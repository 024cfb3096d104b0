import { constants, gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import type { PeerFormat } from '../../../../src/core/contracts/peer-messages.js';
import { decoderOf } from '../../../../src/systems/decoders/formats.js';
import { decode, PREFIXES, prefixed, recorded, type Stream } from './streams.js';

const read = (decoder: PeerFormat, stream: Stream) => decode(decoderOf({ decoder }), stream);
/** `>` marks what the opener writes, and `<` what the listener writes. */
const written = (...texts: string[]): Stream =>
  texts.map((text) => [text[0] === '>' ? 'opener' : 'listener', Buffer.from(text.slice(1), 'latin1')]);

describe("what Go's libraries write", () => {
  it.each<[PeerFormat, string, string, (string | number)[]]>([
    ['net-rpc', 'go-gob', 'Raft.AppendEntries', [0, 1, 2]],
    ['net-rpc', 'go-gob-http', 'Raft.AppendEntries', [0, 1, 2]],
    ['net-rpc', 'go-jsonrpc', 'Raft.AppendEntries', ['#0', '#1', '#2']],
    ['json-lines', 'go-jsonrpc', 'Raft.AppendEntries', ['#0', '#1', '#2']],
    ['json-http', 'go-http', '/raft/append', [0, 1, 2]],
  ])('%s reads the calls of %s', (format, name, type, [first, second, third]) => {
    expect(read(format, recorded(name))).toMatchObject([
      { asks: first, body: { type, Term: 1, PrevLogIndex: -1, LeaderCommit: 0, Entries: { length: 4 } } },
      { answers: first, body: { Term: 1, Success: true } },
      { asks: second, body: { type, Term: 0 } },
      ...(format === 'json-http' ? [] : [{ answers: second, body: { type: 'error' } }]),
      { asks: third, body: { type, Term: 300, PrevLogIndex: 70_000, PrevLogTerm: 1, LeaderCommit: 2 } },
      { answers: third, body: { Term: 300, Success: false } },
    ]);
  });

  it('gob gives the values in interfaces, also in nested ones', () => {
    const put = {
      Key: 'k"}é',
      Extra: { 'main.Inner': { Pair: [0, -3] } },
      Tags: { big: '18446744073709551615' },
      At: expect.any(Buffer),
    };
    const commands = [null, { 'main.Put': put }, Buffer.from([1, 2]), 2.5];
    expect(read('net-rpc', recorded('go-gob'))[0]).toHaveProperty(
      'body.Entries',
      commands.map((Command) => ({ Term: 1, Command })),
    );
  });

  it.each<[PeerFormat, string]>([
    ['json-lines', 'go-gob'],
    ['json-lines', 'go-http'],
    ['json-frames', 'go-gob'],
    ['json-frames', 'go-jsonrpc'],
    ['json-http', 'go-gob-http'],
    ['json-http', 'go-jsonrpc'],
  ])('%s refuses %s', (format, name) => {
    expect(() => read(format, recorded(name))).toThrow(/not|another protocol/);
  });
});

describe('JSON behind a length', () => {
  // A length of 123 or 91 looks like the start of JSON, and 257 is the same in both byte orders.
  it.each(Object.entries(PREFIXES))('is read with %s, whatever length comes first', (_, prefix) => {
    for (const first of [20, 91, 123, 256, 257, 0x7b * 128]) {
      const bodies = [first, 30, 300].map((length) => ({ text: 'x'.repeat(length - 11) }));
      const stream = prefixed(written(...bodies.map((body) => `>${JSON.stringify(body)}`)), prefix);
      expect(read('json-frames', stream)).toMatchObject(bodies.map((body) => ({ body })));
    }
  });

  it('is named by a byte before or after the length', () => {
    for (const prefix of ['\x03\0\0\0\x02', '\0\0\0\x02\x03'])
      expect(read('json-frames', written(`>${prefix}{}`))).toMatchObject([{ body: { type: '3' } }]);
  });
});

describe('JSON in a stream', () => {
  const pairs = (...texts: string[]) =>
    read('json-lines', written(...texts)).map(({ asks, answers }) => asks ?? answers);

  it('may span lines, share a line and follow a greeting', () => {
    const messages = read(
      'json-lines',
      written('>HELLO n1\r\n{\n"a":"}\\\\"\n}{"a":2}\0[{"a":3},{"a":4}]\n["vote",{"a":5}]'),
    );
    expect(messages.map((each) => 'body' in each && each.body)).toEqual([
      {},
      { a: '}\\' },
      { a: 2 },
      { a: 3 },
      { a: 4 },
      { type: 'vote', a: 5 },
    ]);
  });

  it('pairs answers by their turn only while the ends take turns', () => {
    expect(pairs('>{}', '<{}', '>{}', '<{"type":"vote_reply"}')).toEqual([1, 1, 2, 2]);
    expect(pairs('>{}{}', '<{}', '>{}', '<{}')).toEqual([1, undefined, undefined, undefined, undefined]);
    expect(pairs('>{}', '<{"type":"append"}')).toEqual([1, undefined]);
  });

  it('pairs answers by an id in any order', () => {
    expect(pairs('>{"req_id":7}{"req_id":8}', '<{"req_id":8}{"req_id":7}')).toEqual(['#7', '#8', '#8', '#7']);
  });
});

describe('JSON over HTTP', () => {
  const post = (body: string, head = '') =>
    written(`>POST /snap?group=2 HTTP/1.1\r\n${head}Content-Length: ${body.length}\r\n\r\n${body}`);

  it('keeps the name and the query of a request without JSON', () => {
    expect(read('json-http', post('\x01\x02'))).toEqual([{ asks: 0, body: { type: '/snap', group: '2' } }]);
  });

  it('reads a body in gzip', () => {
    const stream = post(gzipSync('{"term":2}').toString('latin1'), 'Content-Encoding: gzip\r\n');
    expect(read('json-http', stream)).toMatchObject([{ body: { term: 2 } }]);
  });

  const GZIP = '<HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\n';

  it('reads gzip that lasts as long as the connection, byte by byte', () => {
    const bytes = [...gzipSync('{"term":2}').toString('latin1')].map((byte) => `<${byte}`);
    expect(read('json-http', [...post(''), ...written(`${GZIP}\r\n`, ...bytes)]).slice(1)).toEqual([
      { answers: 0, body: { term: 2 } },
    ]);
  });

  it('reads an endless stream in gzip as it comes', () => {
    const piece = gzipSync('{"term":2}{"term":3}', { finishFlush: constants.Z_SYNC_FLUSH }).toString('latin1');
    const answer = written(`${GZIP}Transfer-Encoding: chunked\r\n\r\n${piece.length.toString(16)}\r\n${piece}\r\n`);
    expect(read('json-http', [...post(''), ...answer])).toMatchObject([
      {},
      { body: { term: 2 } },
      { body: { term: 3 } },
    ]);
  });

  it('refuses too long a body in gzip', () => {
    const body: Stream = Array(65).fill(['listener', Buffer.alloc(2 ** 20)]);
    const head = written(`${GZIP}Content-Length: ${2 ** 30}\r\n\r\n`);
    expect(() => read('json-http', [...post(''), ...head, ...body])).toThrow('a compressed body is too long');
  });

  it('refuses more than 4,096 requests without an answer', () => {
    expect(() => read('json-http', Array(4097).fill(post('')).flat())).toThrow('requests have no answer');
  });

  it('refuses a body with another compression, and one that ends early', () => {
    expect(() => read('json-http', post('x', 'Content-Encoding: br\r\n'))).toThrow('compressed with br');
    expect(() => read('json-http', post('{"a":'))).toThrow('ends within its JSON');
  });
});
