import type { IpProtocol } from '../../../backends/sim/streams/shared-loopback.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { Address } from '../../../core/ports/requests.js';
import type { LingeringPort } from '../../boot.js';
import { ANY_IPV4, ANY_IPV6, isIpv6, isLoopback, isWildcard } from './addresses.js';

/** What a socket has bound, and how. */
export type Binding = Omit<LingeringPort, 'untilUs' | 'isHeld'>;

export interface BoundSocket {
  readonly binding: Binding;
  readonly isListening: boolean;
}

/** The sockets of one protocol that hold ports, and Linux's rules for sharing a port. */
export class PortTable<Socket extends BoundSocket> {
  private readonly byPort = new Map<number, Set<Socket>>();

  constructor(
    readonly protocol: IpProtocol,
    private readonly lingering: { readonly all: () => readonly LingeringPort[]; readonly nowUs: () => Micros },
  ) {}

  get all(): Socket[] {
    return [...this.byPort.values()].flatMap((sockets) => [...sockets]);
  }

  on(port: number): Socket[] {
    return [...(this.byPort.get(port) ?? [])];
  }

  isUsed(port: number): boolean {
    return this.byPort.has(port);
  }

  add(socket: Socket, port: number): void {
    this.byPort.set(port, (this.byPort.get(port) ?? new Set()).add(socket));
  }

  remove(socket: Socket, port: number): void {
    const sockets = this.byPort.get(port);
    if (sockets?.delete(socket) && sockets.size === 0) this.byPort.delete(port);
  }

  /** `inet_csk_bind_conflict` and `udp_lib_lport_inuse`. */
  isInTheWayOf(socket: Socket, wanted: Binding): boolean {
    const conflicts = (other: Binding, isListening: boolean) =>
      overlap(wanted, other) &&
      !(wanted.reusesAddress && other.reusesAddress && !isListening) &&
      !(wanted.reusesPort && other.reusesPort);
    if (this.on(wanted.port).some((other) => other !== socket && conflicts(other.binding, other.isListening))) {
      return true;
    }
    const nowUs = this.lingering.nowUs();
    return this.lingering
      .all()
      .some((old) => old.port === wanted.port && old.untilUs > nowUs && old.isHeld() && conflicts(old, false));
  }
}

function takesIpv4({ host, isDualStack }: Binding): boolean {
  return host === ANY_IPV4 || (host === ANY_IPV6 && isDualStack);
}

function covers(binding: Binding, host: string): boolean {
  return binding.host === host || (isIpv6(host) ? binding.host === ANY_IPV6 : takesIpv4(binding));
}

function overlap(one: Binding, other: Binding): boolean {
  return (one.host === ANY_IPV4 && other.isDualStack) || covers(one, other.host) || covers(other, one.host);
}

/**
 * The socket that gets what comes for `to`. One that has bound that address comes first. Other machines also reach a
 * socket on the loopback, as through a forwarded port.
 *
 * @param sockets in the order in which they were bound
 */
export function receiverAmong<Socket extends BoundSocket>(
  sockets: readonly Socket[],
  { from, to, isFromOutside }: { readonly from: Address; readonly to: Address; readonly isFromOutside: boolean },
): Socket | undefined {
  if (sockets.length === 1 && covers((sockets[0] as Socket).binding, to.host)) return sockets[0];
  const rank = ({ binding }: Socket) => {
    if (!covers(binding, to.host)) return isFromOutside && isLoopback(binding.host) ? 1 : 0;
    return !isWildcard(binding.host) ? 4 : isIpv6(binding.host) === isIpv6(to.host) ? 3 : 2;
  };
  const best = Math.max(1, ...sockets.map(rank));
  const equals = sockets.filter((socket) => rank(socket) === best);
  return equals.at(-1)?.binding.reusesPort ? equals[from.port % equals.length] : equals.at(-1);
}
