import type { PeerTraffic } from '../../../../../src/core/contracts/peer-messages.js';

export const [FIN, SYN, RST] = [0x01, 0x02, 0x04];
const ACK = 0x10;
export const ADDRESSES = new Map([
  ['10.0.0.1', 'n1'],
  ['10.0.0.2', 'n2'],
]);

export interface Segment {
  /** n1 opens the connection. */
  readonly from: 'n1' | 'n2';
  readonly sequence: number;
  readonly ack?: number;
  readonly flags?: number;
  readonly data?: string | Buffer;
  /** n2's. */
  readonly port?: number;
}

/** An IPv4 packet with options in both headers. Its length is 0, as in a large segment that the kernel has not split. */
export function packetOf({ from, sequence, ack, flags = 0, data = '', port = 7000 }: Segment): Buffer {
  const [ip, tcp] = [Buffer.alloc(24), Buffer.alloc(32)];
  const isForth = from === 'n1';
  ip.set([0x46]);
  ip.set([10, 0, 0, isForth ? 1 : 2, 10, 0, 0, isForth ? 2 : 1], 12);
  tcp.writeUInt16BE(40_000, isForth ? 0 : 2);
  tcp.writeUInt16BE(port, isForth ? 2 : 0);
  tcp.writeUInt32BE(sequence >>> 0, 4);
  tcp.writeUInt32BE((ack ?? 0) >>> 0, 8);
  tcp.set([0x80, flags | (ack === undefined ? 0 : ACK)], 12);
  return Buffer.concat([ip, tcp, Buffer.from(data)]);
}

/** The first bytes of the two ends have these sequence numbers. */
export function handshake(opener: number, listener: number): Segment[] {
  return [
    { from: 'n1', sequence: opener - 1, flags: SYN },
    { from: 'n2', sequence: listener - 1, ack: opener, flags: SYN },
  ];
}

export function describeTraffic(traffic: PeerTraffic): string {
  if (traffic.kind === 'started') return `${traffic.node} started`;
  if (traffic.kind === 'lost') return `lost: ${traffic.reason}`;
  const writer = `${traffic.isFormer ? 'former ' : ''}${traffic.connection[traffic.writer]}`;
  return `${writer} ${traffic.kind === 'written' ? 'wrote' : 'delivered'} ${traffic.bytes}`;
}
