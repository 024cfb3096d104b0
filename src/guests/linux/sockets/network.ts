import type { ProcessTime } from '../../../backends/sim/process-time.js';
import { CLIENTS_HOST, type TcpHost } from '../../../backends/sim/streams/host.js';
import type { ProcessStreams } from '../../../backends/sim/streams/process-streams.js';
import type { IpProtocol } from '../../../backends/sim/streams/shared-loopback.js';
import { LOOPBACK, type TcpNetwork } from '../../../backends/sim/streams/tcp.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { Address } from '../../../core/ports/requests.js';
import type { KernelState, LingeringPort } from '../../boot.js';
import { NEG_ERRNO } from '../errno.js';
import { ANY_IPV4, isIpv6, isLoopback, isWildcard, LOOPBACK_IPV6 } from './addresses.js';
import { type BoundSocket, PortTable } from './ports.js';

/** Where a packet goes. */
export interface PacketRoute {
  /** Undefined if the cluster has no such host. */
  readonly to: TcpHost | undefined;
  /** The address that it comes from. */
  readonly source: string;
  readonly target: Address;
}

export interface NetworkContext {
  readonly streams: ProcessStreams;
  readonly boot: KernelState;
  /** The time on the node's wall clock. */
  wallUs(): Micros;
  /** Lists a refusal for the run, and returns `error`. */
  refuse(error: number, what: string): number;
}

/** A machine's addresses and routes. It has `lo` and `eth0`, and IPv6 only on `lo`. */
export class Network {
  readonly tcp: TcpNetwork;
  readonly host: TcpHost;
  readonly time: ProcessTime;

  constructor(readonly context: NetworkContext) {
    ({ tcp: this.tcp, host: this.host, time: this.time } = context.streams);
  }

  ports<Socket extends BoundSocket>(protocol: IpProtocol): PortTable<Socket> {
    const all = () => (protocol === 'tcp' ? this.context.boot.lingeringPorts : []);
    return new PortTable(protocol, { all, nowUs: () => this.time.reachedUs });
  }

  isOwn(host: string): boolean {
    return isWildcard(host) || isLoopback(host) || host === this.host.address;
  }

  /** The way from a socket that has bound `bound`, or the error of a call that tries it. */
  wayTo(protocol: IpProtocol, bound: string, given: Address): PacketRoute | number {
    const { tcp, host } = this;
    const hasIpv4 = !isIpv6(bound);
    const own = hasIpv4 && bound !== ANY_IPV4 ? bound : undefined;
    const itself = given.host === ANY_IPV4 ? (own ?? LOOPBACK) : hasIpv4 ? LOOPBACK : LOOPBACK_IPV6;
    const target = isWildcard(given.host) ? { host: itself, port: given.port } : given;
    const isOverIpv6 = isIpv6(target.host);
    if (hasIpv4 && isOverIpv6) return NEG_ERRNO.EAFNOSUPPORT;
    if (isLoopback(target.host)) {
      const owner = tcp.loopback.ownerOf(host.name, protocol, target, host.name === CLIENTS_HOST);
      const source = isOverIpv6 ? LOOPBACK_IPV6 : (own ?? LOOPBACK);
      return { to: owner === undefined ? host : tcp.host(owner), source, target };
    }
    if (isOverIpv6) return NEG_ERRNO.ENETUNREACH;
    const to = tcp.hostAt(host, target.host);
    // As if the loopback were forwarded: a server that has bound it reaches its peers from its own address.
    return { to, source: own === undefined || (isLoopback(own) && to !== host) ? host.address : own, target };
  }

  /** Lets a closed connection hold its port. */
  linger(port: LingeringPort): void {
    const { lingeringPorts } = this.context.boot;
    if (lingeringPorts.push(port) % 1024 > 0) return;
    const nowUs = this.time.reachedUs;
    this.context.boot.lingeringPorts = lingeringPorts.filter((each) => each.untilUs > nowUs && each.isHeld());
  }
}
