import { FIRST_EPHEMERAL_PORT } from '../../../backends/sim/streams/host.js';
import { LAST_EPHEMERAL_PORT } from '../../../backends/sim/streams/tcp.js';
import type { Address } from '../../../core/ports/requests.js';
import { NEG_ERRNO } from '../errno.js';
import {
  ANY_IPV4,
  ANY_IPV6,
  FAMILY,
  familyOf,
  isBroadcast,
  isIpv6,
  isMulticast,
  isWildcard,
  packSockaddr,
  parseSockaddr,
} from './addresses.js';
import type { Network, PacketRoute } from './network.js';
import { LEVEL, OPTIONS } from './options.js';
import type { Binding, BoundSocket, PortTable } from './ports.js';
import { LinuxSocket, SOCKET_TYPE, type SyscallReply } from './socket.js';

/** The bits of a socket's halves. `shutdown` takes them less one. */
export const SOCKET_HALF_BITS = { receiving: 1, sending: 2, both: 3 } as const;

/** What TCP and UDP share: a local address, which the program binds or the kernel chooses. */
export abstract class IpSocket extends LinuxSocket implements BoundSocket {
  local: Address;
  /** The halves that are shut down. */
  protected shut = 0;
  /** Whether the program has chosen the address and the port. It then keeps them when it disconnects. */
  protected chosen = { host: false, port: false };
  private holdsPort = false;

  constructor(
    network: Network,
    family: number,
    private readonly ports: PortTable<IpSocket>,
  ) {
    const isTcp = ports.protocol === 'tcp';
    super(network, family, isTcp ? SOCKET_TYPE.stream : SOCKET_TYPE.datagram, isTcp ? LEVEL.tcp : LEVEL.udp);
    this.local = { host: this.anyHost, port: 0 };
  }

  abstract get isListening(): boolean;
  abstract get remote(): Address | undefined;

  get binding(): Binding {
    return {
      host: this.local.host,
      port: this.local.port,
      isDualStack: !this.values.isOnlyIpv6,
      reusesAddress: this.values.reusesAddress === 1,
      reusesPort: this.values.reusesPort === 1,
    };
  }

  bind(name: Uint8Array): number {
    const isOldForm =
      this.family === FAMILY.ipv4 && familyOf(name) === FAMILY.none && !name.subarray(4, 8).some(Boolean);
    const address = parseSockaddr(name, this.family, isOldForm ? FAMILY.none : this.family);
    if (typeof address === 'number') return address;
    const { host, port } = address;
    const isPossible =
      this.network.isOwn(host) ||
      isBroadcast(host, this.network.host.address) ||
      isMulticast(host) ||
      this.value('bindsFreely');
    if (!isPossible && this.family === FAMILY.ipv4) return NEG_ERRNO.EADDRNOTAVAIL;
    if (this.holdsPort || this.remote || (!isIpv6(host) && this.value('isOnlyIpv6'))) return NEG_ERRNO.EINVAL;
    if (!isPossible) return NEG_ERRNO.EADDRNOTAVAIL;
    const isDualStack = this.binding.isDualStack && (!isIpv6(host) || isWildcard(host));
    if (port !== 0 && this.ports.isInTheWayOf(this, { ...this.binding, host, port, isDualStack })) {
      this.local = { host: this.anyHost, port: this.local.port };
      return NEG_ERRNO.EADDRINUSE;
    }
    if (!isDualStack) this.values.isOnlyIpv6 = 1;
    this.chosen = { host: !isWildcard(host), port: port !== 0 };
    if (port !== 0 || !this.value('bindsNoPort')) return this.hold(address);
    this.local = address;
    return 0;
  }

  name(isPeers: boolean): SyscallReply {
    const address = isPeers ? this.remote : this.local;
    return address && (address.port > 0 || !isPeers)
      ? { address: packSockaddr(address, this.family) }
      : NEG_ERRNO.ENOTCONN;
  }

  override setOption(level: number, number: number, given: Uint8Array): SyscallReply {
    const isTooLate = this.holdsPort && this.family === FAMILY.ipv6;
    if (level === LEVEL.ipv6 && number === OPTIONS.isOnlyIpv6.number && isTooLate) return NEG_ERRNO.EINVAL;
    return super.setOption(level, number, given);
  }

  protected get anyHost(): string {
    return this.family === FAMILY.ipv6 ? ANY_IPV6 : ANY_IPV4;
  }

  protected wayTo(target: Address): PacketRoute | number {
    if (!isIpv6(target.host) && this.value('isOnlyIpv6')) return NEG_ERRNO.ENETUNREACH;
    return this.network.wayTo(this.ports.protocol, this.local.host, target);
  }

  /** Takes this address, with a free port in place of 0. */
  protected hold({ host, port: wanted }: Address): number {
    let port = wanted;
    for (let tries = FIRST_EPHEMERAL_PORT; port === 0 || (wanted === 0 && this.ports.isUsed(port)); tries++) {
      if (tries > LAST_EPHEMERAL_PORT) return NEG_ERRNO.EADDRNOTAVAIL;
      port = this.network.tcp.nextPort();
    }
    this.local = { host, port };
    this.ports.add(this, port);
    this.holdsPort = true;
    return 0;
  }

  protected holdAnyPort(): number {
    return this.holdsPort ? 0 : this.hold({ host: this.local.host, port: 0 });
  }

  /** The socket's name keeps the port. */
  protected releasePort(): void {
    if (this.holdsPort) this.ports.remove(this, this.local.port);
    this.holdsPort = false;
  }

  /** Tells the other machines of a port that the program has chosen, in case they look for it on their loopback. */
  protected claimPort(): void {
    const { tcp, host } = this.network;
    if (this.chosen.port) tcp.loopback.claim(host.name, this.ports.protocol, this.local);
  }
}
