import { readFileSync } from 'node:fs';
import type { ConnectionEnd, DecodedMessage, PeerDecoder } from '../../../../src/core/contracts/peer-messages.js';

/** The bytes of one connection, in the order in which its ends wrote them. */
export type Stream = readonly (readonly [writer: ConnectionEnd, bytes: Buffer])[];

/** A stream in `streams/`, where it is a list of writers and Base64. */
export function recorded(name: string): Stream {
  const writes: [ConnectionEnd, string][] = JSON.parse(
    readFileSync(new URL(`streams/${name}.json`, import.meta.url), 'utf8'),
  );
  return writes.map(([writer, text]) => [writer, Buffer.from(text, 'base64')]);
}

export function decode(decoder: PeerDecoder, stream: Stream, port = 7000): DecodedMessage[] {
  const read = decoder({ opener: 'n1', listener: 'n2', port });
  return stream.flatMap(([writer, bytes]) => read(bytes, writer));
}

const fixed = (width: number, order: 'BE' | 'LE') => (length: number) => {
  const bytes = Buffer.alloc(width);
  bytes.writeUInt16LE(length);
  return order === 'LE' ? bytes : bytes.reverse();
};

export const PREFIXES: Readonly<Record<string, (length: number) => Buffer>> = {
  ...Object.fromEntries(
    [2, 4, 8].flatMap((width) =>
      (['BE', 'LE'] as const).map((order) => [`${width} bytes ${order}`, fixed(width, order)]),
    ),
  ),
  varint: (length) => Buffer.from(length < 128 ? [length] : [128 + (length % 128), length >> 7]),
};

/** The JSON of a recorded stream of lines, with a prefix before each line. */
export function prefixed(stream: Stream, prefix: (length: number) => Buffer): Stream {
  return stream.map(([writer, bytes]) => [writer, Buffer.concat([prefix(bytes.length), bytes])]);
}
