// The blocks of a capture file, as in draft-ietf-opsawg-pcapng. Times are in microseconds, which is its default.
import type { Micros } from '../../../../core/kernel/units.js';
import { bytesOfAddress } from './headers.js';

/** The file's interfaces, in their order: packets of IP, and what Wireshark hands straight to a dissector. */
const INTERFACES = { ip: { number: 0, linkType: 101 }, pdu: { number: 1, linkType: 252 } } as const;

const BLOCK = { section: 0x0a0d0d0a, interface: 1, names: 4, packet: 6 } as const;
const BYTE_ORDER = 0x1a2b3c4d;
const COMMENT = 1;
const NAME_OF_IPV4 = 1;
const END_OF_FIELDS = Buffer.alloc(4);

/** Wireshark refuses a file that has more bytes of one packet. */
const MOST_BYTES = 262_144;

/** One line of Wireshark's list. */
export interface Frame {
  readonly on: keyof typeof INTERFACES;
  readonly parts: readonly Uint8Array[];
}

/** @param addresses by name */
export function fileHead(addresses: ReadonlyMap<string, string>): Buffer {
  const names = [...addresses].map(([name, address]) =>
    field(NAME_OF_IPV4, Buffer.concat([bytesOfAddress(address), Buffer.from(`${name}\0`)])),
  );
  return Buffer.concat([
    // Version 1.0, and a section of unknown length.
    block(BLOCK.section, [words(BYTE_ORDER, 1, -1, -1)]),
    ...Object.values(INTERFACES).map(({ linkType }) => block(BLOCK.interface, [words(linkType, MOST_BYTES)])),
    block(BLOCK.names, [...names, END_OF_FIELDS]),
  ]);
}

/** @param wallUs since 1970 */
export function packetBlock({ on, parts }: Frame, wallUs: Micros, comment: string | undefined): Buffer {
  const whole = Buffer.concat(parts);
  const kept = whole.subarray(0, MOST_BYTES);
  return block(BLOCK.packet, [
    words(INTERFACES[on].number, Math.floor(wallUs / 2 ** 32), wallUs % 2 ** 32, kept.length, whole.length),
    kept,
    paddingOf(kept),
    ...(comment === undefined ? [] : [field(COMMENT, Buffer.from(comment)), END_OF_FIELDS]),
  ]);
}

function block(type: number, parts: readonly Uint8Array[]): Buffer {
  const length = parts.reduce((sum, part) => sum + part.length, 12);
  return Buffer.concat([words(type, length), ...parts, words(length)]);
}

function field(code: number, value: Uint8Array): Buffer {
  return Buffer.concat([words(code | (value.length << 16)), value, paddingOf(value)]);
}

function paddingOf({ length }: Uint8Array): Buffer {
  return END_OF_FIELDS.subarray(0, -length & 3);
}

function words(...values: readonly number[]): Buffer {
  const bytes = Buffer.allocUnsafe(4 * values.length);
  for (const [at, value] of values.entries()) bytes.writeUInt32LE(value >>> 0, 4 * at);
  return bytes;
}
