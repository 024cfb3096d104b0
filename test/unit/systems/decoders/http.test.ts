import { describe, expect, it } from 'vitest';
import type { ConnectionEnd } from '../../../../src/core/contracts/peer-messages.js';
import { httpReader } from '../../../../src/systems/decoders/http.js';

type Writes = readonly (readonly [ConnectionEnd, string])[];

/** All that the reader gives, as one text: `<head>body.` */
function transcript(writes: Writes, size: number): string {
  const read = httpReader<string>(
    ({ exchange, method, url, status }) => {
      let head = `<${exchange} ${status ?? method} ${url}>`;
      return (piece, isLast) => {
        const text = `${head}${piece}${isLast ? '.' : ''}`;
        head = '';
        return [text];
      };
    },
    (bytes) => [bytes.toString().toUpperCase()],
  );
  let text = '';
  for (const [writer, written] of writes)
    for (let at = 0; at < written.length; at += size)
      text += read(Buffer.from(written.slice(at, at + size)), writer).join('');
  return text;
}

const post = (url: string, body: string, more = ''): string =>
  `POST ${url} HTTP/1.1\r\n${more}Content-Length: ${body.length}\r\n\r\n${body}`;
const CHUNKED = 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n';
const UPGRADE = 'Connection: Upgrade\r\nUpgrade: h2c\r\n';

describe('the reader of HTTP/1', () => {
  it.each<[string, string, string, string]>([
    [
      'pipelined requests',
      post('/a', 'x') + post('/b', 'yz'),
      `HTTP/1.1 204 No Content\r\n\r\n${CHUNKED}1\r\np\r\n2\r\nqr\r\n0\r\n\r\n`,
      '<0 POST /a>x.<1 POST /b>yz.<0 204 /a>.<1 200 /b>pqr.',
    ],
    ['an endless body', 'GET /s HTTP/1.1\r\n\r\n', `${CHUNKED}2\r\nab\r\n5\r\ncd`, '<0 GET /s>.<0 200 /s>abcd'],
    ['a body that ends with the connection', post('/a', ''), 'HTTP/1.0 200 OK\r\n\r\nab', '<0 POST /a>.<0 200 /a>ab'],
    ['100 Continue', post('/a', 'x'), `HTTP/1.1 100 Continue\r\n\r\n${CHUNKED}0\r\n\r\n`, '<0 POST /a>x.<0 200 /a>.'],
    ['HEAD', 'HEAD /a HTTP/1.1\r\n\r\n', 'HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n', '<0 HEAD /a>.<0 200 /a>.'],
    ['CONNECT', 'CONNECT /_goRPC_ HTTP/1.0\n\nab', 'HTTP/1.0 200 Connected to Go RPC\n\ncd', 'ABCD'],
    ['an accepted upgrade', post('/a', '', UPGRADE), `HTTP/1.1 101 Switching\r\n${UPGRADE}\r\ncd`, '<0 POST /a>.CD'],
    ['an ignored upgrade', post('/a', '', UPGRADE) + post('/b', 'x', UPGRADE), '', '<0 POST /a>.<1 POST /b>x.'],
  ])('reads %s, in pieces of any size', (_, opener, listener, expected) => {
    const writes: Writes = [
      ['opener', opener],
      ['listener', listener],
    ];
    for (const size of [1, 7, 1000]) expect(transcript(writes, size)).toBe(expected);
  });

  it('reads a long body that is written at once', () => {
    const body = 'x'.repeat(200_000);
    expect(transcript([['opener', post('/a', body)]], 1e6)).toBe(`<0 POST /a>${body}.`);
  });

  it.each([
    '{"type":"vote"}\n',
    'POST / HTTP/1.1\r\nContent-Length: -5\r\n\r\nabc',
    'POST / HTTP/1.1\r\nContent-Length: x\r\n\r\nabc',
  ])('refuses %j', (text) => expect(() => transcript([['opener', text]], 100)).toThrow(/HTTP/));
});
