import { ExtData, encode } from '@msgpack/msgpack';
import fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { decoderOf } from '../../../../src/systems/decoders/formats.js';
import { msgpackEnd } from '../../../../src/systems/decoders/msgpack-values.js';
import { decode, PREFIXES, prefixed, type Stream } from './streams.js';

const packed = (...values: unknown[]): Buffer => Buffer.concat(values.map((value) => encode(value)));
const read = (stream: Stream) => decode(decoderOf({ decoder: 'msgpack' }), stream);

describe('the format msgpack', () => {
  it('finds the end of any value, and asks for more if the value is cut', () => {
    const long = [1, 2, 4, 8, 16, 17, 40, 300, 70_000].flatMap((length) => [
      'x'.repeat(length),
      new Uint8Array(length),
      new ExtData(3, new Uint8Array(length)),
      Array(length).fill(-200),
      { ...Array(length).fill(2 ** 40) },
    ]);
    const property = fc.property(
      fc.oneof(fc.jsonValue(), fc.maxSafeInteger(), fc.integer()) as fc.Arbitrary<unknown>,
      (value) => {
        const bytes = packed(value);
        expect(msgpackEnd(Buffer.concat([bytes, packed(1)]), { at: 0, missing: 1 })).toBe(bytes.length);
        const needed = msgpackEnd(bytes.subarray(0, bytes.length >> 1), { at: 0, missing: 1 });
        expect(needed > bytes.length >> 1 && needed <= bytes.length).toBe(true);
      },
    );
    fc.assert(property, { examples: long.map((value) => [value]) });
  });

  it.each([[[]], [[1]]])('scans a long value once, however many pieces it has, after %j', (head) => {
    const texts = Array(500).fill('x'.repeat(40));
    const bytes = packed(...head, { texts });
    const pieces = Array.from({ length: bytes.length / 101 + 1 }, (_, at) => bytes.subarray(101 * at, 101 * at + 101));
    const lengths = vi.spyOn(Buffer.prototype, 'readUIntBE');
    const messages = read(pieces.map((piece) => ['opener', piece]));
    const reads = lengths.mock.calls.length;
    lengths.mockRestore();
    expect(messages).toMatchObject([{ body: { texts } }]);
    expect(reads).toBeLessThan(5 * texts.length);
  });

  // With 133 bytes, a length looks like the beginning of a map.
  const body = { type: 'vote', term: 3, note: 'x'.repeat(109) };
  const bare: Stream = [
    ['opener', packed(body)],
    ['listener', packed({ VoteReply: { term: 3 } })],
  ];
  const lengths = ['2 bytes BE', '4 bytes BE', '4 bytes LE', '8 bytes BE', '8 bytes LE'];

  it.each(['nothing', ...lengths])('reads values behind %s', (name) => {
    expect(packed(body)).toHaveLength(133);
    const prefix = PREFIXES[name];
    expect(read(prefix ? prefixed(bare, prefix) : bare)).toEqual([{ body }, { body: { type: 'VoteReply', term: 3 } }]);
  });

  it('takes neither a length nor the start of an array for the byte of a shared port', () => {
    const long = { ...body, note: 'x'.repeat(233) };
    expect(packed(long)).toHaveLength(0x0101);
    expect(read([['opener', Buffer.concat([Buffer.of(1, 1), packed(long)])]])).toEqual([{ body: long }]);
    expect(read([['opener', packed([1, body])]])).toEqual([{ body: { list: [1, body] } }]);
  });

  it('pairs the calls of msgpack-rpc', () => {
    const stream: Stream = [
      ['opener', packed([0, 0, 'vote', [{ term: 1 }]], [0, 1, 'vote', [{ term: 2 }]], [2, 'ping', [{ term: 2 }]])],
      ['listener', packed([1, 1, null, { granted: true }], [1, 0, 'busy', null])],
    ];
    expect(read(stream)).toEqual([
      { body: { type: 'vote', term: 1 }, asks: 0 },
      { body: { type: 'vote', term: 2 }, asks: 1 },
      { body: { type: 'ping', term: 2 } },
      { body: { granted: true }, answers: 1 },
      { body: { type: 'error' }, answers: 0 },
    ]);
  });

  it('pairs requests behind a type byte with their answers in order, and skips an error', () => {
    const stream: Stream = [
      ['opener', packed(7, { Term: 1, From: 'a' }, 7, { Term: 2, From: 'a' })],
      ['listener', packed('busy', null, '', { Granted: true })],
    ];
    expect(read(stream)).toEqual([
      { body: { type: '7', Term: 1, From: 'a' }, asks: 1 },
      { body: { type: '7', Term: 2, From: 'a' }, asks: 2 },
      { body: { Granted: true }, answers: 2 },
    ]);
  });

  it('refuses JSON, and an array that is longer than its frame', () => {
    expect(() => read([['opener', Buffer.from('{"term":3}')]])).toThrow('does not begin with a MessagePack');
    expect(() => read([['opener', Buffer.from('00000005ddffffffff', 'hex')]])).toThrow('is cut off');
  });
});
