import { encode } from '@msgpack/msgpack';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { PeerDecoder, PeerFormat } from '../../../../src/core/contracts/peer-messages.js';
import { decoderOf } from '../../../../src/systems/decoders/formats.js';
import { peerMessages as etcd } from '../../../../src/systems/etcd/peer-messages.js';
import { peerMessages as nats } from '../../../../src/systems/nats/peer-messages.js';
import { decodeCalls as openraft } from '../../../../src/systems/openraft/messages.js';
import { ratisMessages } from '../../../../src/systems/ratis/messages.js';
import { sized } from '../../../support/nightly.js';
import { decode, PREFIXES, prefixed, recorded, type Stream } from './streams.js';

const format = (decoder: PeerFormat): PeerDecoder => decoderOf({ decoder });

const PACKED: Stream = recorded('go-jsonrpc').map(([writer, line]) => [
  writer,
  Buffer.from(encode(JSON.parse(`${line}`))),
]);

/** Each decoder, with bytes that a real program wrote. */
const STREAMS: readonly (readonly [name: string, decoder: PeerDecoder, stream: Stream, port?: number])[] = [
  ['json-lines', format('json-lines'), recorded('go-jsonrpc')],
  ...Object.entries(PREFIXES)
    .slice(-2)
    .map(
      ([name, prefix]) =>
        [`json-frames with ${name}`, format('json-frames'), prefixed(recorded('go-jsonrpc'), prefix)] as const,
    ),
  ['json-http', format('json-http'), recorded('go-http')],
  ['net-rpc', format('net-rpc'), recorded('go-gob')],
  ['net-rpc after CONNECT', format('net-rpc'), recorded('go-gob-http')],
  [
    'grpc',
    decoderOf({ decoder: 'grpc', protos: [new URL('streams/peer.proto', import.meta.url)] }),
    recorded('node-grpc'),
  ],
  ...['hashicorp-election', 'hashicorp-snapshot'].map((name) => [name, format('msgpack'), recorded(name)] as const),
  ...['ratis-election', 'ratis-snapshot'].map((name) => [name, ratisMessages, recorded(name)] as const),
  ['msgpack', format('msgpack'), PACKED],
  ['openraft', openraft, recorded('openraft-calls')],
  ...['etcd-3.4-appends', 'etcd-3.7-messages'].map((name) => [name, decoderOf(etcd()), recorded(name)] as const),
  ...['nats-2.9-election', 'nats-2.15-catch-up'].map(
    (name) => [name, ((connection) => decoderOf(nats())(connection)) satisfies PeerDecoder, recorded(name)] as const,
  ),
];

/** Bytes that make a length huge, negative or zero, or a value deep. */
const HOSTILE = [
  'ffffffff',
  '7fffffff',
  'f8ffffffffffffffff',
  'ffffffffffffffffff01',
  '00000000',
  '2d',
  '0d0a',
  '5b'.repeat(20_000),
  '91'.repeat(20_000),
];

const position = fc.noBias(fc.nat());
const edit = fc.record({
  write: position,
  at: position,
  removed: fc.nat(4),
  added: fc.oneof(fc.uint8Array({ maxLength: 4 }), fc.constantFrom(...HOSTILE.map((hex) => Buffer.from(hex, 'hex')))),
  /** Overwriting keeps the lengths around it right, so the damage reaches the inner layers. */
  overwrites: fc.boolean(),
});

function edited(
  stream: Stream,
  { write, at, removed, added, overwrites }: typeof edit extends fc.Arbitrary<infer Edit> ? Edit : never,
): Stream {
  return stream.map(([writer, bytes], index) => {
    if (index !== write % stream.length) return [writer, bytes];
    const from = at % (bytes.length + 1);
    const parts = [bytes.subarray(0, from), added, bytes.subarray(from + (overwrites ? added.length : removed))];
    return [writer, Buffer.concat(parts, overwrites ? bytes.length : undefined)];
  });
}

/** Cuts the stream into copies with these sizes, in turn. */
function split(stream: Stream, sizes: readonly number[]): Stream {
  const pieces: Stream[number][] = [];
  for (const [writer, bytes] of stream) {
    for (let at = 0, size = 0; at < bytes.length; at += size) {
      size = sizes[pieces.length % sizes.length] as number;
      pieces.push([writer, Buffer.from(bytes.subarray(at, at + size))]);
    }
  }
  return pieces;
}

const bytesOf = (stream: Stream): Buffer => Buffer.concat(stream.map(([, bytes]) => bytes));

describe.each(STREAMS.map(([name, decoder, stream, port]) => ({ name, decoder, stream, port })))(
  '$name',
  ({ decoder, stream, port }) => {
    const read = (given: Stream) => decode(decoder, given, port);

    it('gives the same messages however a stream is split, and their beginning if it is cut', () => {
      const whole = read(stream);
      expect(whole.length).toBeGreaterThan(1);
      const sizes = fc.array(fc.integer({ min: 1, max: 300 }), { minLength: 1 });
      const property = fc.property(sizes, position, (sizes, cut) => {
        const pieces = split(stream, sizes);
        expect(read(pieces)).toEqual(whole);
        expect(bytesOf(pieces).equals(bytesOf(stream))).toBe(true);
        const first = read(pieces.slice(0, cut % pieces.length));
        expect(first).toEqual(whole.slice(0, first.length));
      });
      fc.assert(property, { numRuns: sized(5, 100), examples: [[[1], 100]] });
    });

    it('reads a mutated stream or throws an error, without exhausting the stack or memory', () => {
      let refused = 0;
      const property = fc.property(fc.array(edit, { minLength: 1, maxLength: 3 }), (edits) => {
        const mutated = edits.reduce(edited, stream);
        try {
          read(mutated);
        } catch (error) {
          refused++;
          expect(error).toBeInstanceOf(Error);
          expect(String(error)).not.toMatch(/call stack|allocation|Invalid (typed )?(array|string) length/i);
        }
      });
      fc.assert(property, { numRuns: sized(100, 2000) });
      expect(refused).toBeGreaterThan(0);
    });
  },
);
