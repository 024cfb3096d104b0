import { ANY_IPV4, ANY_IPV6, isWildcard } from '../../../backends/sim/streams/wildcards.js';
import { withLastOctet } from '../../../backends/start-and-volumes/addresses.js';
import type { Address } from '../../../core/ports/requests.js';
import { NEG_ERRNO } from '../errno.js';

export { ANY_IPV4, ANY_IPV6, isWildcard };

/*
 * A host is written in one way only: an IPv4 address with dots, also if the program has mapped it into IPv6, and an
 * IPv6 address as `::`, `::1` or with all eight groups.
 */

export const FAMILY = { none: 0, ipv4: 2, ipv6: 10, netlink: 16 } as const;
export const LOOPBACK_IPV6 = '::1';

const MAPPED = Buffer.from('00000000000000000000ffff', 'hex');
const BYTES = { ipv4: 16, ipv6: 28, oldIpv6: 24 } as const;

export const isIpv6 = (host: string): boolean => host.includes(':');
export const isLoopback = (host: string): boolean => host.startsWith('127.') || host === LOOPBACK_IPV6;
export const isBroadcast = (host: string, own: string): boolean =>
  host === '255.255.255.255' || (host.endsWith('.255') && host === withLastOctet(own, 255));
export const isMulticast = (host: string): boolean => /^2(2[4-9]|3\d)\./.test(host);

export function isSameAddress(one: Address, other: Address): boolean {
  return one.host === other.host && one.port === other.port;
}

/** 4 or 16 bytes. */
export function bytesOfHost(host: string, family: number): Buffer {
  if (!isIpv6(host)) {
    const bytes = Buffer.from(host.split('.').map(Number));
    return family === FAMILY.ipv6 ? Buffer.concat([MAPPED, bytes]) : bytes;
  }
  const digits = host.replaceAll(':', '');
  return Buffer.from(digits.padStart(32, '0'), 'hex');
}

export function hostOfBytes(bytes: Uint8Array): string {
  if (bytes.length === 4 || MAPPED.equals(bytes.subarray(0, MAPPED.length))) return bytes.subarray(-4).join('.');
  const digits = Buffer.from(bytes).toString('hex');
  if (/^0{31}[01]$/.test(digits)) return digits.endsWith('0') ? ANY_IPV6 : LOOPBACK_IPV6;
  return digits.replace(/(.{4})(?!$)/g, '$1:');
}

export function asBuffer({ buffer, byteOffset, length }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, length);
}

/** Undefined if the sockaddr is too short to have one. */
export function familyOf(name: Uint8Array): number | undefined {
  return name.length < 2 ? undefined : (name[0] as number) | ((name[1] as number) << 8);
}

/**
 * Reads a sockaddr of this family, or returns the error of a call that gets it.
 *
 * @param labelled the family that it must name
 */
export function parseSockaddr(name: Uint8Array, family: number, labelled = family): Address | number {
  if (name.length < (family === FAMILY.ipv4 ? BYTES.ipv4 : BYTES.oldIpv6)) return NEG_ERRNO.EINVAL;
  if (familyOf(name) !== labelled) return NEG_ERRNO.EAFNOSUPPORT;
  const host =
    family === FAMILY.ipv4 ? `${name[4]}.${name[5]}.${name[6]}.${name[7]}` : hostOfBytes(name.subarray(8, 24));
  return { host, port: ((name[2] as number) << 8) | (name[3] as number) };
}

/** The sockaddrs of the first hosts, without a port. A program may connect for each message. */
const PACKED = { most: 256, ipv4: new Map<string, Buffer>(), ipv6: new Map<string, Buffer>() };

function packHost(host: string, family: number): Buffer {
  const packed = family === FAMILY.ipv4 ? PACKED.ipv4 : PACKED.ipv6;
  let name = packed.get(host);
  if (name) return name;
  name = Buffer.alloc(family === FAMILY.ipv4 ? BYTES.ipv4 : BYTES.ipv6);
  name.writeUInt16LE(family);
  bytesOfHost(host, family).copy(name, family === FAMILY.ipv4 ? 4 : 8);
  if (packed.size < PACKED.most) packed.set(host, name);
  return name;
}

export function packSockaddr({ host, port }: Address, family: number): Uint8Array {
  const name = new Uint8Array(packHost(host, family));
  name[2] = port >> 8;
  name[3] = port;
  return name;
}

/** Packs numbers of 32 bits. */
export function packInt32s(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(4 * values.length);
  for (const [at, value] of values.entries()) bytes.writeInt32LE(value | 0, 4 * at);
  return bytes;
}
