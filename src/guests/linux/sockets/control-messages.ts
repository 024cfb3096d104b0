import type { Datagram } from '../../../backends/sim/streams/host.js';
import type { Micros } from '../../../core/kernel/units.js';
import { NEG_ERRNO } from '../errno.js';
import {
  asBuffer,
  bytesOfHost,
  FAMILY,
  hostOfBytes,
  isIpv6,
  isWildcard,
  packInt32s,
  packSockaddr,
} from './addresses.js';
import { keyOf, LEVEL, OPTIONS, type OptionName } from './options.js';

const HEAD_BYTES = 16;
const TYPE = {
  serviceType: 1,
  hops: 2,
  target: 8,
  error: 11,
  ipv6Error: 25,
  ipv6Target: 50,
  ipv6Hops: 52,
  ipv6Class: 67,
} as const;
const STAMP = { micros: 29, nanos: 35 } as const;

/** A datagram with all that its receiver may ask about it. */
export interface ReceivedDatagram extends Datagram {
  readonly wallUs: Micros;
  /** The number of the interface, and its address. */
  readonly interface: readonly [index: number, address: string];
}

function message(level: number, type: number, data: Buffer): Buffer {
  const length = HEAD_BYTES + data.length;
  return Buffer.concat([packInt32s(length, 0, level, type), data], Math.ceil(length / 8) * 8);
}

/** The control messages that the socket's options ask for. */
export function controlMessagesOf(received: ReceivedDatagram, value: (name: OptionName) => number): Buffer {
  const { to, wallUs, hops = OPTIONS.hops.usual, trafficClass = 0 } = received;
  const [index, address] = received.interface;
  const messages: Buffer[] = [];
  const add = (name: OptionName, level: number, type: number, data: () => Buffer) => {
    if (value(name)) messages.push(message(level, type, data()));
  };
  const stamp = (unit: number) => packInt32s(Math.floor(wallUs / 1e6), 0, (wallUs % 1e6) * unit, 0);
  add('stampsMicros', LEVEL.socket, STAMP.micros, () => stamp(1));
  add('stampsNanos', LEVEL.socket, STAMP.nanos, () => stamp(1000));
  add('ipv6WantsTarget', LEVEL.ipv6, TYPE.ipv6Target, () =>
    Buffer.concat([bytesOfHost(to.host, FAMILY.ipv6), packInt32s(index)]),
  );
  if (isIpv6(to.host)) {
    add('ipv6WantsHops', LEVEL.ipv6, TYPE.ipv6Hops, () => packInt32s(hops));
    add('ipv6WantsClass', LEVEL.ipv6, TYPE.ipv6Class, () => packInt32s(trafficClass));
  } else {
    const hosts = () => [address, to.host].map((host) => bytesOfHost(host, FAMILY.ipv4));
    add('wantsTarget', LEVEL.ip, TYPE.target, () => Buffer.concat([packInt32s(index), ...hosts()]));
    add('wantsHops', LEVEL.ip, TYPE.hops, () => packInt32s(hops));
    add('wantsServiceType', LEVEL.ip, TYPE.serviceType, () => Buffer.of(trafficClass));
  }
  return Buffer.concat(messages);
}

/** `sock_extended_err` for ICMP's "port unreachable". */
export function portUnreachableControl({ to }: Datagram, family: number): Buffer {
  const cause = isIpv6(to.host) ? Buffer.of(3, 1, 4, 0) : Buffer.of(2, 3, 3, 0);
  const data = Buffer.concat([
    packInt32s(-NEG_ERRNO.ECONNREFUSED),
    cause,
    packInt32s(0, 0),
    packSockaddr({ ...to, port: 0 }, family),
  ]);
  return family === FAMILY.ipv4 ? message(LEVEL.ip, TYPE.error, data) : message(LEVEL.ipv6, TYPE.ipv6Error, data);
}

/** What the control messages of a datagram that is sent ask for. */
interface Wishes {
  source?: string;
  hops?: number;
  trafficClass?: number;
  /** A message that the simulator lacks. */
  unknown?: string;
}

/** Returns a number if the messages are malformed. */
export function parseControl(given: Uint8Array): Wishes | number {
  const control = asBuffer(given);
  const wishes: Wishes = {};
  for (let at = 0; at + HEAD_BYTES <= control.length; ) {
    const [length, level, type] = [control.readUInt32LE(at), control.readInt32LE(at + 8), control.readInt32LE(at + 12)];
    if (length < HEAD_BYTES || at + length > control.length) return NEG_ERRNO.EINVAL;
    const data = control.subarray(at + HEAD_BYTES, at + length);
    switch (keyOf(level, type)) {
      case keyOf(LEVEL.ip, TYPE.target):
      case keyOf(LEVEL.ipv6, TYPE.ipv6Target): {
        if (data.length < (level === LEVEL.ip ? 12 : 20)) return NEG_ERRNO.EINVAL;
        const source = hostOfBytes(level === LEVEL.ip ? data.subarray(4, 8) : data.subarray(0, 16));
        if (!isWildcard(source)) wishes.source = source;
        break;
      }
      case keyOf(LEVEL.ip, TYPE.serviceType):
        wishes.trafficClass = data[0] ?? 0;
        break;
      case keyOf(LEVEL.ip, TYPE.hops):
      case keyOf(LEVEL.ipv6, TYPE.ipv6Hops):
      case keyOf(LEVEL.ipv6, TYPE.ipv6Class): {
        if (data.length !== 4 || data.readInt32LE() < -1 || data.readInt32LE() > 255) return NEG_ERRNO.EINVAL;
        if (data.readInt32LE() >= 0) wishes[type === TYPE.ipv6Class ? 'trafficClass' : 'hops'] = data.readInt32LE();
        break;
      }
      default:
        return { unknown: `the control message ${type} of the level ${level}` };
    }
    at += Math.ceil(length / 8) * 8;
  }
  return wishes;
}
