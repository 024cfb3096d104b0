import type { Datagram, TcpHost } from '../../../backends/sim/streams/host.js';
import type { Address } from '../../../core/ports/requests.js';
import { NEG_ERRNO } from '../errno.js';
import type { FromSupervisor } from '../wire/messages.js';
import {
  ANY_IPV4,
  FAMILY,
  familyOf,
  hostOfBytes,
  isBroadcast,
  isIpv6,
  isLoopback,
  isMulticast,
  isSameAddress,
  isWildcard,
  packInt32s,
  packSockaddr,
  parseSockaddr,
} from './addresses.js';
import { controlMessagesOf, parseControl, portUnreachableControl, type ReceivedDatagram } from './control-messages.js';
import { INTERFACE_INDEX } from './interfaces.js';
import { IpSocket, SOCKET_HALF_BITS } from './ip-socket.js';
import type { Network, PacketRoute } from './network.js';
import { keyOf, SPECIAL_OPTIONS } from './options.js';
import { type PortTable, receiverAmong } from './ports.js';
import { answerOfResolver, RESOLVER_ADDRESS } from './resolver.js';
import { ALL_EVENTS, MESSAGE_FLAGS, POLL, type SocketState, type SyscallReply } from './socket.js';
import { packetBytesOf } from './tcp-info.js';

const MOST_BYTES = { ipv4: 65_507, ipv6: 65_527 } as const;
/** What a queued datagram takes of the buffer, besides its bytes. */
const OVERHEAD_BYTES = 832;

/** A socket that is connected to the port 0 takes any. */
function isPeer(remote: Address, other: Address): boolean {
  return remote.host === other.host && (remote.port === 0 || remote.port === other.port);
}

type Ends = Pick<Datagram, 'from' | 'to'>;

function willingFor(ports: PortTable<UdpSocket>, { from, to }: Ends): UdpSocket[] {
  return ports.on(to.port).filter(({ remote }) => !remote || isPeer(remote, from));
}

/** A connected socket comes first. */
function receiverOf(
  ports: PortTable<UdpSocket>,
  way: Ends & { readonly isFromOutside: boolean },
): UdpSocket | undefined {
  const willing = willingFor(ports, way);
  const connected = willing.filter(({ remote }) => remote);
  return receiverAmong(connected, way) ?? receiverAmong(willing, way);
}

/** Hands a datagram to the sockets that get it. False if there is none. */
export function deliver(ports: PortTable<UdpSocket>, datagram: Datagram, isFromOutside: boolean, own: string): boolean {
  const { from, to } = datagram;
  if (isBroadcast(to.host, own) || isMulticast(to.host)) {
    const isMember = (socket: UdpSocket) => socket.groups.has(to.host);
    const hears = (socket: UdpSocket) =>
      isBroadcast(to.host, own) ||
      isMember(socket) ||
      (socket.value('hearsAllGroups') === 1 && ports.all.some(isMember));
    for (const socket of willingFor(ports, datagram).filter(hears))
      if (isWildcard(socket.local.host) || socket.local.host === to.host) socket.take(datagram);
    return true;
  }
  const receiver = receiverOf(ports, { from, to, isFromOutside });
  receiver?.take(datagram);
  return receiver !== undefined;
}

/** A UDP socket. It follows the kernel's `udp.c`. */
export class UdpSocket extends IpSocket {
  readonly isListening = false;
  readonly groups = new Set<string>();
  remote: Address | undefined;
  private readonly waiting: ReceivedDatagram[] = [];
  private waitingBytes = 0;
  /** The datagrams that found no receiver, if the program wants to know. */
  private readonly refused: Datagram[] = [];
  private error = 0;
  private multicastInterface: Uint8Array = packInt32s(0);

  constructor(
    network: Network,
    family: number,
    private readonly all: PortTable<UdpSocket>,
  ) {
    super(network, family, all);
  }

  state(): SocketState {
    const events =
      POLL.out |
      POLL.band |
      (this.waiting.length > 0 ? POLL.in : 0) |
      (this.shut & SOCKET_HALF_BITS.receiving ? POLL.in | POLL.peerHasEnded : 0) |
      (this.shut === SOCKET_HALF_BITS.both ? POLL.hangUp : 0) |
      (this.error || this.refused.length > 0 ? POLL.error : 0);
    return { events };
  }

  take(datagram: Datagram): void {
    const { host, context } = this.network;
    const { to } = datagram;
    if (this.waitingBytes >= this.value('receiveBuffer')) return;
    const via = isLoopback(to.host)
      ? ([INTERFACE_INDEX.loopback, to.host] as const)
      : ([INTERFACE_INDEX.own, host.address] as const);
    this.waiting.push({ ...datagram, wallUs: context.wallUs(), interface: via });
    this.waitingBytes += datagram.bytes.length + OVERHEAD_BYTES;
    this.onNews(POLL.in);
  }

  override bind(name: Uint8Array): number {
    const error = super.bind(name);
    if (!error) this.claimPort();
    return error;
  }

  /** Accepts any address with a route, because programs connect a UDP socket just to learn their own address. */
  connect(name: Uint8Array): number {
    if (familyOf(name) === undefined) return NEG_ERRNO.EINVAL;
    if (familyOf(name) === FAMILY.none) return this.disconnect();
    const target = this.holdAnyPort() || this.parse(name);
    const way = typeof target === 'number' ? target : this.wayOfDatagrams(target);
    if (typeof way === 'number') return way;
    this.remote = way.target;
    if (isWildcard(this.local.host)) this.local = { host: way.source, port: this.local.port };
    return 0;
  }

  send({
    flags,
    address,
    control,
    bytes,
  }: Pick<FromSupervisor<'socketSend'>, 'flags' | 'address' | 'control' | 'bytes'>): number {
    const target = this.holdAnyPort() || (address.length > 0 ? this.parse(address) : this.remote);
    if (flags & MESSAGE_FLAGS.urgent) return NEG_ERRNO.EOPNOTSUPP;
    if (flags & MESSAGE_FLAGS.more) return this.refuse(NEG_ERRNO.EOPNOTSUPP, 'MSG_MORE for UDP');
    if (typeof target !== 'object') return target ?? NEG_ERRNO.EDESTADDRREQ;
    if (target.port === 0 && address.length > 0) return NEG_ERRNO.EINVAL;
    const wishes = parseControl(control);
    if (typeof wishes === 'number') return wishes;
    if (wishes.unknown !== undefined) return this.refuse(NEG_ERRNO.EINVAL, wishes.unknown);
    const way = this.wayOfDatagrams(target);
    if (typeof way === 'number') return way;
    if (wishes.source !== undefined && !this.network.isOwn(wishes.source)) return NEG_ERRNO.ENETUNREACH;
    if (bytes.length > MOST_BYTES[isIpv6(target.host) ? 'ipv6' : 'ipv4']) return NEG_ERRNO.EMSGSIZE;
    const error = this.takeError() || (this.shut & SOCKET_HALF_BITS.sending ? NEG_ERRNO.EPIPE : 0);
    if (error) return error;
    const from = { host: wishes.source ?? way.source, port: this.local.port };
    const [ownHops, ownClass] = isIpv6(way.target.host)
      ? (['ipv6Hops', 'ipv6Class'] as const)
      : (['hops', 'serviceType'] as const);
    const { hops = this.value(ownHops), trafficClass = this.value(ownClass) } = wishes;
    this.transmit(way.to, { from, to: way.target, hops, trafficClass, bytes: Uint8Array.from(bytes) });
    this.onNews(POLL.out);
    return bytes.length;
  }

  receive(flags: number): SyscallReply {
    if (flags & MESSAGE_FLAGS.errors) return this.receiveRefusal();
    if (this.error) return this.takeError();
    const first = flags & MESSAGE_FLAGS.peek ? this.waiting[0] : this.waiting.shift();
    if (!first) return this.shut & SOCKET_HALF_BITS.receiving && !(flags & MESSAGE_FLAGS.noWait) ? 0 : NEG_ERRNO.EAGAIN;
    if (!(flags & MESSAGE_FLAGS.peek)) this.waitingBytes -= first.bytes.length + OVERHEAD_BYTES;
    const control = controlMessagesOf(first, (name) => this.value(name));
    return { address: packSockaddr(first.from, this.family), control, bytes: first.bytes };
  }

  shutdown(how: number): number {
    if (how < 0 || how + 1 > SOCKET_HALF_BITS.both) return NEG_ERRNO.EINVAL;
    this.shut |= how + 1;
    this.onNews(ALL_EVENTS);
    return this.remote ? 0 : NEG_ERRNO.ENOTCONN;
  }

  queued(isOutgoing: boolean): number {
    return isOutgoing ? 0 : (this.waiting[0]?.bytes.length ?? 0);
  }

  close(): void {
    this.releasePort();
  }

  override setOption(level: number, number: number, given: Uint8Array): SyscallReply {
    const key = keyOf(level, number);
    if (key === SPECIAL_OPTIONS.multicastInterface && given.length >= 4) {
      this.multicastInterface = Uint8Array.from(given.length < 8 ? given.subarray(0, 4) : given.subarray(4, 8));
      return 0;
    }
    if (key !== SPECIAL_OPTIONS.joinGroup && key !== SPECIAL_OPTIONS.leaveGroup) {
      const reply = super.setOption(level, number, given);
      if (!this.value('wantsErrors') && !this.value('ipv6WantsErrors')) this.refused.length = 0;
      return reply;
    }
    const group = given.length < 8 ? ANY_IPV4 : hostOfBytes(given.subarray(0, 4));
    if (!isMulticast(group)) return NEG_ERRNO.EINVAL;
    if (key === SPECIAL_OPTIONS.leaveGroup) return this.groups.delete(group) ? 0 : NEG_ERRNO.EADDRNOTAVAIL;
    if (this.groups.has(group)) return NEG_ERRNO.EADDRINUSE;
    this.groups.add(group);
    return 0;
  }

  override option(level: number, number: number): Uint8Array | number {
    const { remote } = this;
    if (keyOf(level, number) === SPECIAL_OPTIONS.multicastInterface) return this.multicastInterface;
    if (keyOf(level, number) !== SPECIAL_OPTIONS.packetSize) return super.option(level, number);
    return remote ? packInt32s(packetBytesOf(!this.network.isOwn(remote.host)).packet) : NEG_ERRNO.ENOTCONN;
  }

  protected takeError(): number {
    const { error } = this;
    this.error = 0;
    return error;
  }

  /** A socket of IPv6 takes the names of IPv4 too. */
  private parse(name: Uint8Array): Address | number {
    return parseSockaddr(name, familyOf(name) === FAMILY.ipv4 ? FAMILY.ipv4 : this.family);
  }

  private wayOfDatagrams(target: Address): PacketRoute | number {
    return isBroadcast(target.host, this.network.host.address) && !this.value('broadcasts')
      ? NEG_ERRNO.EACCES
      : this.wayTo(target);
  }

  private transmit(to: TcpHost | undefined, datagram: Datagram): void {
    const { tcp, host, time } = this.network;
    const { mailbox } = host;
    const send = (receiver: TcpHost, sent: Datagram, onRefusal?: () => void) => {
      if (receiver === host) tcp.sendDatagram(host, host, sent, onRefusal);
      else time.defer(() => tcp.sendDatagram(host, receiver, sent, onRefusal));
    };
    if (isSameAddress(datagram.to, RESOLVER_ADDRESS)) {
      const bytes = answerOfResolver(datagram.bytes, tcp.addresses);
      if (bytes) send(host, { from: RESOLVER_ADDRESS, to: datagram.from, bytes });
    } else if (isBroadcast(datagram.to.host, this.network.host.address) || isMulticast(datagram.to.host)) {
      const hearsItself = isBroadcast(datagram.to.host, this.network.host.address) || this.value('hearsOwnMulticast');
      for (const address of new Set(tcp.addresses.values())) {
        if (address !== host.address || hearsItself) send(tcp.hostAt(host, address) as TcpHost, datagram);
      }
    } else if (to) {
      if (to !== host && !this.chosen.port && isLoopback(datagram.to.host))
        tcp.loopback.awaitReplies(host.name, this.local.port);
      const back = { from: datagram.to, to: datagram.from, isFromOutside: to !== host };
      send(to, datagram, () => host.mailbox === mailbox && receiverOf(this.all, back)?.hearRefusal(datagram));
    }
  }

  private hearRefusal(datagram: Datagram): void {
    const wantsErrors = this.value(isIpv6(datagram.to.host) ? 'ipv6WantsErrors' : 'wantsErrors');
    if (!this.remote && !wantsErrors) return;
    if (wantsErrors && this.refused.length < 256) this.refused.push(datagram);
    this.error = NEG_ERRNO.ECONNREFUSED;
    this.onNews(POLL.error);
  }

  private receiveRefusal(): SyscallReply {
    const first = this.refused.shift();
    if (!first) return NEG_ERRNO.EAGAIN;
    this.error = this.refused.length > 0 ? NEG_ERRNO.ECONNREFUSED : 0;
    if (this.error) this.onNews(POLL.error);
    const { family } = this;
    return {
      flags: MESSAGE_FLAGS.errors,
      address: packSockaddr(first.to, family),
      control: portUnreachableControl(first, family),
      bytes: first.bytes,
    };
  }

  private disconnect(): number {
    const { host, port } = this.chosen;
    this.remote = undefined;
    if (!port) this.releasePort();
    this.local = { host: host ? this.local.host : this.anyHost, port: port ? this.local.port : 0 };
    return 0;
  }
}
