import { withLastOctet } from '../../../backends/start-and-volumes/addresses.js';
import { NEG_ERRNO } from '../errno.js';
import type { FromSupervisor } from '../wire/messages.js';
import { asBuffer, bytesOfHost, FAMILY, hostOfBytes, isLoopback, LOOPBACK_IPV6, packInt32s } from './addresses.js';
import { gatewayOf, INTERFACE_INDEX, type Interface, interfacesOf } from './interfaces.js';
import type { Network } from './network.js';
import { LEVEL } from './options.js';
import { LinuxSocket, MESSAGE_FLAGS, POLL, type SocketState, type SyscallReply } from './socket.js';

const HEAD_BYTES = 16;
const KIND = {
  error: 2,
  done: 3,
  link: 16,
  getLink: 18,
  address: 20,
  getAddress: 22,
  route: 24,
  getRoute: 26,
} as const;
const FLAG = { isPart: 0x2, wantsAcknowledgement: 0x4, wantsAll: 0x300 } as const;
const SCOPE = { world: 0, link: 253, host: 254 } as const;
const MAIN_TABLE = 254;

const nameOf = (port: number) => packInt32s(FAMILY.netlink, port, 0);
const ipv4 = (host: string) => bytesOfHost(host, FAMILY.ipv4);
const text = (value: string) => Buffer.from(`${value}\0`);

/** A structure, followed by its attributes by their types. */
function withAttributes(head: Buffer, attributes: Readonly<Record<number, Buffer>>): Buffer {
  const packed = Object.entries(attributes).map(([type, data]) =>
    Buffer.concat([packInt32s((4 + data.length) | (Number(type) << 16)), data], 4 + Math.ceil(data.length / 4) * 4),
  );
  return Buffer.concat([head, ...packed]);
}

function linkOf({ name, index, flags, type, packetBytes, hardware }: Interface): Buffer {
  const isLoop = index === INTERFACE_INDEX.loopback;
  return withAttributes(packInt32s(type << 16, index, flags, 0), {
    1: hardware,
    2: Buffer.alloc(6, isLoop ? 0 : 255),
    3: text(name),
    4: packInt32s(packetBytes),
    7: Buffer.alloc(96),
    13: packInt32s(1000),
    16: Buffer.of(isLoop ? 0 : 6),
  });
}

function addressOf({ name, index, address, prefixBits, broadcast }: Interface): Buffer {
  const isLoop = index === INTERFACE_INDEX.loopback;
  const head = Buffer.concat([
    Buffer.of(FAMILY.ipv4, prefixBits, 0x80, isLoop ? SCOPE.host : SCOPE.world),
    packInt32s(index),
  ]);
  return withAttributes(head, {
    1: ipv4(address),
    2: ipv4(address),
    3: text(name),
    ...(!isLoop && { 4: ipv4(broadcast) }),
  });
}

const IPV6_ADDRESS = withAttributes(
  Buffer.concat([Buffer.of(FAMILY.ipv6, 128, 0x80, SCOPE.host), packInt32s(INTERFACE_INDEX.loopback)]),
  {
    1: bytesOfHost(LOOPBACK_IPV6, FAMILY.ipv6),
  },
);

function routeOf(
  target: string | undefined,
  prefixBits: number,
  { index, address }: Interface,
  hasGateway: boolean,
): Buffer {
  const head = Buffer.of(
    FAMILY.ipv4,
    prefixBits,
    0,
    0,
    MAIN_TABLE,
    3,
    hasGateway ? SCOPE.world : SCOPE.link,
    1,
    0,
    0,
    0,
    0,
  );
  return withAttributes(head, {
    ...(target !== undefined && { 1: ipv4(target), 7: ipv4(address) }),
    ...(hasGateway && { 5: ipv4(gatewayOf(address)) }),
    4: packInt32s(index),
    15: packInt32s(MAIN_TABLE),
  });
}

/** A socket through which a program lists the machine's interfaces, addresses and routes. They never change. */
export class NetlinkSocket extends LinuxSocket {
  private readonly waiting: Buffer[] = [];
  private port = 0;

  constructor(
    network: Network,
    type: number,
    private readonly freePort: number,
  ) {
    super(network, FAMILY.netlink, type, 0);
  }

  state(): SocketState {
    return { events: POLL.out | POLL.band | (this.waiting.length > 0 ? POLL.in : 0) };
  }

  bind(name: Uint8Array): number {
    if (name.length < 12) return NEG_ERRNO.EINVAL;
    this.port ||= asBuffer(name).readInt32LE(4) || this.freePort;
    return 0;
  }

  connect(): number {
    return this.bind(nameOf(0));
  }

  name(isPeers: boolean): SyscallReply {
    return { address: nameOf(isPeers ? 0 : this.port) };
  }

  send({ bytes }: Pick<FromSupervisor<'socketSend'>, 'bytes'>): number {
    this.connect();
    for (let left = asBuffer(bytes); left.length >= HEAD_BYTES && left.readUInt32LE() >= HEAD_BYTES; ) {
      this.answer(left.subarray(0, left.readUInt32LE()));
      left = left.subarray(Math.ceil(left.readUInt32LE() / 4) * 4);
    }
    this.onNews(POLL.in);
    return bytes.length;
  }

  receive(flags: number): SyscallReply {
    const bytes = flags & MESSAGE_FLAGS.peek ? this.waiting[0] : this.waiting.shift();
    return bytes ? { address: nameOf(0), bytes } : NEG_ERRNO.EAGAIN;
  }

  shutdown(): number {
    return NEG_ERRNO.EOPNOTSUPP;
  }

  queued(isOutgoing: boolean): number {
    return isOutgoing ? 0 : (this.waiting[0]?.length ?? 0);
  }

  close(): void {}

  protected takeError(): number {
    return 0;
  }

  protected override hasLevel(level: number): boolean {
    return level === LEVEL.socket || level === LEVEL.netlink;
  }

  private answer(request: Buffer): void {
    const [kind, flags, sequence] = [request.readUInt16LE(4), request.readUInt16LE(6), request.readInt32LE(8)];
    const pack = (own: number, body: Buffer, ownFlags = 0) =>
      Buffer.concat([packInt32s(HEAD_BYTES + body.length, own | (ownFlags << 16), sequence, this.port), body]);
    const outcome = (error: number) =>
      pack(KIND.error, Buffer.concat([packInt32s(error), request.subarray(0, HEAD_BYTES)]));
    const body = request.subarray(HEAD_BYTES);
    const wantsAll = (flags & FLAG.wantsAll) !== 0;
    const found = wantsAll ? this.list(kind, body[0] ?? FAMILY.none) : this.find(kind, body);
    // The kind of an answer is two less than that of its question.
    if (typeof found === 'number') this.waiting.push(outcome(found));
    else if (Array.isArray(found)) {
      if (found.length > 0) this.waiting.push(Buffer.concat(found.map((each) => pack(kind - 2, each, FLAG.isPart))));
      this.waiting.push(pack(KIND.done, packInt32s(0), FLAG.isPart));
    } else this.waiting.push(pack(kind - 2, found), ...(flags & FLAG.wantsAcknowledgement ? [outcome(0)] : []));
  }

  private list(kind: number, family: number): Buffer[] | number {
    const all = interfacesOf(this.network.host.address);
    const [hasIpv4, hasIpv6] = [family !== FAMILY.ipv6, family !== FAMILY.ipv4];
    if (kind === KIND.getLink) return all.map(linkOf);
    if (kind === KIND.getAddress) return [...(hasIpv4 ? all.map(addressOf) : []), ...(hasIpv6 ? [IPV6_ADDRESS] : [])];
    if (kind !== KIND.getRoute) return this.refuseKind(kind);
    return hasIpv4
      ? [routeOf(undefined, 0, all[1], true), routeOf(withLastOctet(all[1].address, 0), 24, all[1], false)]
      : [];
  }

  private find(kind: number, body: Buffer): Buffer | number {
    const all = interfacesOf(this.network.host.address);
    if (kind === KIND.getLink && body.length >= 16) {
      const found = all.find(({ index, name }) => index === body.readInt32LE(4) || body.includes(text(name), 16));
      return found ? linkOf(found) : NEG_ERRNO.ENODEV;
    }
    if (kind !== KIND.getRoute || body.length < 20) return this.refuseKind(kind);
    if (body[0] !== FAMILY.ipv4) return NEG_ERRNO.ENETUNREACH;
    const target = hostOfBytes(body.subarray(16, 20));
    const isNear = withLastOctet(target, 0) === withLastOctet(all[1].address, 0);
    return routeOf(target, 32, all[isLoopback(target) ? 0 : 1], !isLoopback(target) && !isNear);
  }

  private refuseKind(kind: number): number {
    return this.refuse(NEG_ERRNO.EOPNOTSUPP, `netlink's request ${kind}`);
  }
}
