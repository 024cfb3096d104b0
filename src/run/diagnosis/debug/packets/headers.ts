// Puts headers before a payload. Each function returns the parts of one frame.
import type { PortPair } from '../../../../backends/sim/wiretap.js';

/** The addresses of IPv4 between which a packet travels. */
export interface IpEndpoints {
  readonly from: string;
  readonly to: string;
}

export const TCP_FLAG = { fin: 1, syn: 2, rst: 4, psh: 8, ack: 16 } as const;

const HEAD_BYTES = { ip: 20, tcp: 20, udp: 8 } as const;
const PROTOCOL = { tcp: 6, udp: 17 } as const;
const MOST_IP_BYTES = 65_535;
export const MAX_SEGMENT_BYTES = MOST_IP_BYTES - HEAD_BYTES.ip - HEAD_BYTES.tcp;

/** The largest segment, a filler, and a scale that makes the window 8 MiB: more than the simulator ever sends. */
const SYN_OPTIONS = Buffer.of(2, 4, MAX_SEGMENT_BYTES >> 8, MAX_SEGMENT_BYTES & 255, 1, 3, 3, 7);

/** The tags of Wireshark's wsutil/exported_pdu_tlvs.h. */
const TAG = { end: 0, dissector: 12, source: 20, destination: 21, protocolColumn: 33 } as const;

export interface TcpHeader {
  readonly ports: PortPair;
  readonly sequence: number;
  /** Undefined if the segment acknowledges nothing. */
  readonly acknowledged: number | undefined;
  readonly flags: number;
}

export function tcpPacket(ends: IpEndpoints, header: TcpHeader, payload: Uint8Array): Uint8Array[] {
  const { ports, sequence, acknowledged, flags } = header;
  const options = flags & TCP_FLAG.syn ? SYN_OPTIONS : undefined;
  const head = headWithPorts(ports, HEAD_BYTES.tcp + (options?.length ?? 0));
  head.writeUInt32BE(sequence >>> 0, 4);
  head.writeUInt32BE((acknowledged ?? 0) >>> 0, 8);
  head.writeUInt8((head.length / 4) << 4, 12);
  head.writeUInt8(flags | (acknowledged === undefined ? 0 : TCP_FLAG.ack), 13);
  head.writeUInt16BE(flags & TCP_FLAG.rst ? 0 : 0xffff, 14);
  options?.copy(head, HEAD_BYTES.tcp);
  return ipPacket(ends, PROTOCOL.tcp, head, 16, payload);
}

export function udpPacket(ends: IpEndpoints, ports: PortPair, bytes: Uint8Array): Uint8Array[] {
  // A datagram over IPv6 may be 20 bytes longer.
  const payload = bytes.subarray(0, MOST_IP_BYTES - HEAD_BYTES.ip - HEAD_BYTES.udp);
  const head = headWithPorts(ports, HEAD_BYTES.udp);
  head.writeUInt16BE(head.length + payload.length, 4);
  return ipPacket(ends, PROTOCOL.udp, head, 6, payload);
}

/** A message that crossed no real network. Wireshark shows its kind in the column of the protocol. */
export function messagePdu(ends: IpEndpoints, kind: string, json: string): Uint8Array[] {
  return pdu('json', json, [
    tag(TAG.source, bytesOfAddress(ends.from)),
    tag(TAG.destination, bytesOfAddress(ends.to)),
    tag(TAG.protocolColumn, Buffer.from(kind.slice(0, 100))),
  ]);
}

/** Wireshark shows a line of syslog in its list. */
export function textPdu(text: string): Uint8Array[] {
  return pdu('syslog', text);
}

export function bytesOfAddress(address: string): Buffer {
  return Buffer.from(address.split('.').map(Number));
}

function headWithPorts({ from, to }: PortPair, length: number): Buffer {
  const head = Buffer.alloc(length);
  head.writeUInt16BE(from, 0);
  head.writeUInt16BE(to, 2);
  return head;
}

/** Also writes the checksum of the inner header, at `checksumAt`. */
function ipPacket(
  ends: IpEndpoints,
  protocol: number,
  inner: Buffer,
  checksumAt: number,
  payload: Uint8Array,
): Uint8Array[] {
  const length = inner.length + payload.length;
  // Version 4 without options, "don't fragment", and 64 hops.
  const head = Buffer.of(0x45, 0, 0, 0, 0, 0, 0x40, 0, 64, protocol, 0, 0);
  const addresses = Buffer.concat([bytesOfAddress(ends.from), bytesOfAddress(ends.to)]);
  head.writeUInt16BE(HEAD_BYTES.ip + length, 2);
  head.writeUInt16BE(checksum([head, addresses]), 10);
  const sum = checksum([addresses, Buffer.of(0, protocol, length >> 8, length & 255), inner, payload]);
  // In UDP, 0 means that there is no checksum.
  inner.writeUInt16BE(protocol === PROTOCOL.udp ? sum || 0xffff : sum, checksumAt);
  return [head, addresses, inner, payload];
}

/** RFC 1071. Only the last part may have an odd length. */
function checksum(parts: readonly Uint8Array[]): number {
  let sum = 0;
  for (const part of parts)
    for (let at = 0; at < part.length; at += 2) sum += 256 * (part[at] ?? 0) + (part[at + 1] ?? 0);
  while (sum > 0xffff) sum = (sum % 0x10000) + Math.floor(sum / 0x10000);
  return 0xffff - sum;
}

function pdu(dissector: string, text: string, tags: readonly Buffer[] = []): Uint8Array[] {
  return [tag(TAG.dissector, Buffer.from(dissector)), ...tags, tag(TAG.end, Buffer.alloc(0)), Buffer.from(text)];
}

function tag(code: number, value: Buffer): Buffer {
  const bytes = Buffer.alloc(4 + 4 * Math.ceil(value.length / 4));
  bytes.writeUInt16BE(code, 0);
  bytes.writeUInt16BE(bytes.length - 4, 2);
  value.copy(bytes, 4);
  return bytes;
}
