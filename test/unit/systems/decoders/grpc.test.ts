import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import http2 from 'node:http2';
import type { Socket } from 'node:net';
import { dirname, join } from 'node:path';
import { Duplex } from 'node:stream';
import { gzipSync } from 'node:zlib';
import protobuf from 'protobufjs';
import { describe, expect, it } from 'vitest';
import type { ConnectionEnd, NamedMessage } from '../../../../src/core/contracts/peer-messages.js';
import { decoderOf } from '../../../../src/systems/decoders/formats.js';
import { temporaryFolder } from '../../../support/program.js';
import { decode, type Stream } from './streams.js';

const PROTO = new URL('streams/peer.proto', import.meta.url);
const TEXT = readFileSync(PROTO, 'utf8');
const { root } = protobuf.parse(TEXT.replace(/.*Ping.*/, ''), { keepCase: true });

const read = (stream: Stream, protos: (string | URL)[] = [PROTO]) =>
  decode(decoderOf({ decoder: 'grpc', protos }), stream) as NamedMessage[];

function message(type: string, fields: object, compress?: (bytes: Uint8Array) => Uint8Array): Buffer {
  const plain = root.lookupType(type).encode(fields).finish();
  const bytes = compress?.(plain) ?? plain;
  const prefix = Buffer.from([compress ? 1 : 0, 0, 0, 0, 0]);
  prefix.writeUInt32BE(bytes.length, 1);
  return Buffer.concat([prefix, bytes]);
}

interface Call {
  readonly method: string;
  readonly request: Buffer;
  readonly answer?: Buffer;
  readonly headers?: Record<string, string>;
}

/** What Node's HTTP/2 client and server write for some calls, one after the other. */
async function written(calls: readonly Call[], options: http2.SessionOptions = {}): Promise<Stream> {
  const stream: Stream[number][] = [];
  const end = (writer: ConnectionEnd, other: () => Duplex): Duplex =>
    new Duplex({
      read() {},
      write(bytes: Buffer, _, done) {
        stream.push([writer, Buffer.from(bytes)]);
        other().push(Buffer.from(bytes));
        done();
      },
    });
  const opener: Duplex = end('opener', () => listener);
  const listener: Duplex = end('listener', () => opener);
  const server = http2.createServer(options);
  server.emit('connection', listener);
  const client = http2.connect('http://n2', { ...options, createConnection: () => opener as Socket });
  for (const { method, request, answer, headers } of calls) {
    server.once('stream', (call) =>
      call.resume().on('end', () => {
        call.respond({ ':status': 200 }, { waitForTrailers: true });
        call.on('wantTrailers', () => call.sendTrailers({ 'grpc-status': answer ? '0' : '14' })).end(answer);
      }),
    );
    const call = client.request({ ':method': 'POST', ':path': `/test.raft.Peer/${method}`, ...headers });
    await once(call.end(request).resume(), 'close');
  }
  client.destroy();
  return stream;
}

const vote = (term: number): Call => ({
  method: 'RequestVote',
  request: message('VoteRequest', { term, last_log_index: -1 }),
  answer: message('VoteReply', { term }),
});
const votes = (term: number, call: number): NamedMessage[] => [
  { body: { type: 'RequestVote/VoteRequest', term, last_log_index: -1 }, asks: call },
  { body: { type: 'RequestVote/VoteReply', term, granted: false }, answers: call },
];

function frame(type: number, flags: number, stream: number, payload: Buffer): Buffer {
  const head = Buffer.from([0, 0, 0, type, flags, 0, 0, 0, stream]);
  head.writeUIntBE(payload.length, 0, 3);
  return Buffer.concat([head, payload]);
}

describe('the format grpc', () => {
  it.each<[string, http2.SessionOptions, Call['headers']]>([
    ['plain frames', {}, {}],
    ['padded frames', { paddingStrategy: http2.constants.PADDING_STRATEGY_MAX }, {}],
    ['headers in several frames', {}, { trace: '~'.repeat(20_000) }],
    ['no table of headers', { settings: { headerTableSize: 0 } }, {}],
    ['a large table of headers', { settings: { headerTableSize: 65_536 }, maxDeflateDynamicTableSize: 65_536 }, {}],
  ])('pairs unary calls, and fills in defaults, with %s', async (_, options, headers) => {
    const calls = [2, 2 ** 40, 4].map((term) => ({ ...vote(term), ...(headers && { headers }) }));
    expect(read(await written(calls, options))).toEqual([...votes(2, 1), ...votes(2 ** 40, 3), ...votes(4, 5)]);
  });

  it('takes the messages of a stream out of their envelopes, also across frames, and pairs none', async () => {
    const entries = [{ term: 3, command: Buffer.alloc(20_000, 7) }];
    const sent = [[], entries].map((entries) =>
      message('Envelope', { from: 'a', append_entries: { term: 3, entries } }),
    );
    const answer = message('Envelope', { vote_reply: { granted: true } });
    expect(read(await written([{ method: 'Exchange', request: Buffer.concat(sent), answer }]))).toEqual([
      { body: { type: 'Exchange/Envelope/append_entries', from: 'a', term: 3, entries: [] } },
      { body: { type: 'Exchange/Envelope/append_entries', from: 'a', term: 3, entries } },
      { body: { type: 'Exchange/Envelope/vote_reply', from: '', term: 0, granted: true } },
    ]);
  });

  it('reports each call of a method that the files lack, and finds no answer in a failed call', async () => {
    const { answer: _, ...failed } = vote(5);
    const other = { method: 'Other', request: Buffer.from('no gRPC at all'), answer: Buffer.from('nor this') };
    const unread = { body: { type: '/test.raft.Peer/Other' } };
    expect(read(await written([other, failed, other]))).toEqual([unread, votes(5, 3)[0], unread]);
  });

  it('inflates gzip, and refuses another compression', async () => {
    const call = (compress: (bytes: Uint8Array) => Uint8Array) =>
      written([{ ...vote(2), request: message('VoteRequest', { term: 2, last_log_index: -1 }, compress) }]);
    expect(read(await call(gzipSync))).toEqual(votes(2, 1));
    const unknown = await call((bytes) => bytes);
    expect(() => read(unknown)).toThrow('compressed by something other than gzip');
  });

  it('skips a priority, and forgets a stream that was reset', () => {
    const path = Buffer.from('/test.raft.Peer/RequestVote');
    const headers = Buffer.concat([Buffer.from([0, 0, 0, 0, 15, 0x04, path.length]), path]);
    const { request, answer = request } = vote(2);
    const preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
    const asked = ['opener', Buffer.concat([preface, frame(1, 0x24, 1, headers), frame(0, 1, 1, request)])] as const;
    const answered = ['listener', frame(0, 0, 1, answer)] as const;
    expect(read([asked, answered])).toEqual(votes(2, 1));
    expect(read([asked, ['opener', frame(3, 0, 1, Buffer.alloc(4))], answered])).toEqual(votes(2, 1).slice(0, 1));
  });

  it("refuses a method that the files lack if it may be Raft's", async () => {
    const stream = await written([{ ...vote(2), method: 'Replicate' }]);
    expect(() => read(stream)).toThrow(/Peer\/Replicate .*`protos`/);
  });

  it('refuses headers of more than 1 MiB', () => {
    const bytes = Buffer.concat([frame(1, 0, 1, Buffer.alloc(1)), frame(9, 0, 1, Buffer.alloc(2 ** 20))]);
    expect(() => read([['listener', bytes]])).toThrow('do not end');
  });

  it('refuses HTTP/1', () => {
    expect(() => read([['opener', Buffer.from('POST /')]])).toThrow('not HTTP/2');
  });
});

describe('the files in protos', () => {
  function saved(files: Record<string, string | Buffer>): string[] {
    const folder = temporaryFolder();
    return Object.entries(files).map(([name, text]) => {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), text);
      return join(folder, name);
    });
  }
  const [service = '', messages = ''] = TEXT.split(/(?=message VoteRequest)/);
  const importing = service.replace('import ', 'import "api/types.proto"; import ');
  const imported = `syntax = "proto3"; package test.raft; ${messages}`;
  const windows = `\ufeff${TEXT.replaceAll('\n', '\r\n')}`;
  const options =
    'import "google/protobuf/descriptor.proto"; extend google.protobuf.FieldOptions { optional bool x = 9; }';

  it.each<[string, Record<string, string | Buffer>, number]>([
    ['a byte order mark and CRLF', { 'a.proto': windows }, 1],
    ['UTF-16', { 'a.proto': Buffer.from(windows, 'utf16le') }, 1],
    ['an import from a folder above', { 'api/a.proto': importing, 'api/types.proto': imported }, 1],
    ['an import that is listed too', { 'api/a.proto': importing, 'api/types.proto': imported }, 2],
    ['an import that only the list finds', { 'a.proto': importing, 'vendor/api/types.proto': imported }, 2],
    ['an import that defines options', { 'a.proto': TEXT, 'gogoproto/gogo.proto': options }, 1],
  ])('may have %s', async (_, files, listed) => {
    expect(read(await written([vote(2)]), saved(files).slice(0, listed))).toEqual(votes(2, 1));
  });

  it.each<[string, string, RegExp, RegExp]>([
    ['a wrong line', TEXT.replace('granted = 2', 'granted 2'), /a\.proto: .*line 19/, /Correct the file/],
    ['a missing import', importing, /a\.proto: .*VoteRequest/, /not found: .*api\/types\.proto/],
    ['no service', imported, /no gRPC method in .*a\.proto/, /`service`/],
  ])('are refused with %s', (_, text, problem, wayOut) => {
    const error = { code: 'bad-file', message: expect.stringMatching(problem), wayOut: expect.stringMatching(wayOut) };
    expect(() => read([], saved({ 'a.proto': text }))).toThrow(expect.objectContaining(error));
  });

  it('must be named, and exist', () => {
    expect(() => read([], [])).toThrow('no gRPC method in `protos`');
    expect(() => read([], ['absent.proto'])).toThrow(`there is no file ${join(process.cwd(), 'absent.proto')}`);
  });
});
