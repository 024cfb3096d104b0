import { LOOPBACK } from '../../../backends/sim/streams/tcp.js';
import { withLastOctet } from '../../../backends/start-and-volumes/addresses.js';
import { NEG_ERRNO } from '../errno.js';
import type { SyscallAnswer } from '../wire/messages.js';
import { ANY_IPV4, asBuffer, bytesOfHost, FAMILY, packInt32s, packSockaddr } from './addresses.js';

export const INTERFACE_INDEX = { loopback: 1, own: 2 } as const;
export const gatewayOf = (address: string): string => withLastOctet(address, address.endsWith('.254') ? 1 : 254);

const FLAG = { up: 0x1, broadcast: 0x2, loopback: 0x8, running: 0x40, multicast: 0x1000, lowerUp: 0x10000 } as const;
const WORKING = FLAG.up | FLAG.running | FLAG.lowerUp;

export interface Interface {
  readonly name: string;
  readonly index: number;
  readonly flags: number;
  /** `ARPHRD_…` */
  readonly type: number;
  readonly packetBytes: number;
  readonly hardware: Buffer;
  readonly address: string;
  readonly prefixBits: number;
  readonly mask: string;
  readonly broadcast: string;
}

/** The network interfaces of the machine with this address. */
export function interfacesOf(address: string): readonly [loopback: Interface, own: Interface] {
  return [
    {
      name: 'lo',
      index: INTERFACE_INDEX.loopback,
      flags: WORKING | FLAG.loopback,
      type: 772,
      packetBytes: 65_536,
      hardware: Buffer.alloc(6),
      address: LOOPBACK,
      prefixBits: 8,
      mask: '255.0.0.0',
      broadcast: ANY_IPV4,
    },
    {
      name: 'eth0',
      index: INTERFACE_INDEX.own,
      flags: WORKING | FLAG.broadcast | FLAG.multicast,
      type: 1,
      packetBytes: 1500,
      hardware: Buffer.concat([Buffer.of(2, 0), bytesOfHost(address, FAMILY.ipv4)]),
      address,
      prefixBits: 24,
      mask: '255.255.255.0',
      broadcast: withLastOctet(address, 255),
    },
  ];
}

const NAME_BYTES = 16;
const REQUEST_BYTES = 40;
const REQUEST = { name: 0x8910, all: 0x8912 } as const;

const asName = (host: string) => packSockaddr({ host, port: 0 }, FAMILY.ipv4);

/** What each `SIOCGIF…` puts behind the interface's name. */
const ANSWERS: Readonly<Record<number, (of: Interface) => Uint8Array>> = {
  [REQUEST.name]: ({ index }) => packInt32s(index),
  35091: ({ flags }) => packInt32s(flags & 0xffff),
  35093: ({ address }) => asName(address),
  35095: ({ address }) => asName(address),
  35097: ({ broadcast }) => asName(broadcast),
  35099: ({ mask }) => asName(mask),
  35101: () => packInt32s(0),
  35105: ({ packetBytes }) => packInt32s(packetBytes),
  35111: ({ type, hardware }) => Buffer.concat([packInt32s(type).subarray(0, 2), hardware]),
  35123: ({ index }) => packInt32s(index),
  35138: () => packInt32s(1000),
};

/** Answers an ioctl about interfaces. Undefined if the simulator lacks it. */
export function interfaceIoctl(address: string, request: number, given: Uint8Array): SyscallAnswer | undefined {
  const all = interfacesOf(address);
  const pack = ({ name }: Interface, value: Uint8Array) =>
    Buffer.concat([Buffer.from(name.padEnd(NAME_BYTES, '\0')), value], REQUEST_BYTES);
  if (request === REQUEST.all) return { bytes: Buffer.concat(all.map((each) => pack(each, asName(each.address)))) };
  const answer = ANSWERS[request];
  if (!answer) return undefined;
  const asked = asBuffer(given);
  const [name] = asked.toString('latin1', 0, NAME_BYTES).split('\0');
  const found = all.find((each) =>
    request === REQUEST.name ? each.index === asked.readInt32LE(NAME_BYTES) : each.name === name,
  );
  return found ? { bytes: pack(found, answer(found)) } : { result: NEG_ERRNO.ENODEV };
}
