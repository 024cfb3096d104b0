import { withLastOctet } from '../../../backends/start-and-volumes/addresses.js';
import type { Address } from '../../../core/ports/requests.js';
import { ANY_IPV4, ANY_IPV6, bytesOfHost, FAMILY } from '../sockets/addresses.js';
import { gatewayOf, interfacesOf } from '../sockets/interfaces.js';
import type { IpSocket } from '../sockets/ip-socket.js';
import type { SocketTable } from '../sockets/sockets.js';
import { TCP_STATE } from '../sockets/tcp-info.js';
import { joinLines } from './machine-files.js';

interface Machine {
  readonly address: string;
  readonly sockets: Pick<SocketTable, 'tcp' | 'udp'>;
}

/** `FIRST_EMULATED` in the supervisor's files/status.c. */
const FIRST_INODE = 0xf8000000;

const hex = (value: number, digits: number) => value.toString(16).toUpperCase().padStart(digits, '0');
const hexOfHost = (host: string, family: number = FAMILY.ipv4) =>
  bytesOfHost(host, family).swap32().toString('hex').toUpperCase();

function table<Socket extends IpSocket>(
  all: readonly Socket[],
  family: number,
  stateOf: (socket: Socket) => number,
): string {
  const name = ({ host, port }: Address) => `${hexOfHost(host, family)}:${hex(port, 4)}`;
  const nobody = { host: family === FAMILY.ipv4 ? ANY_IPV4 : ANY_IPV6, port: 0 };
  const rows = all
    .filter((socket) => socket.family === family)
    .map((socket, at) => {
      const queues = [true, false].map((isOutgoing) => hex(Math.max(0, socket.queued(isOutgoing)), 8)).join(':');
      const ends = `${name(socket.local)} ${name(socket.remote ?? nobody)}`;
      // A connection that waits to be accepted has no inode.
      const inode = socket.number && FIRST_INODE + socket.number;
      return `${String(at).padStart(4)}: ${ends} ${hex(stateOf(socket), 2)} ${queues} 00:00000000 00000000  1000        0 ${inode} 1 0000000000000000 0`;
    });
  return joinLines([
    '  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode',
    ...rows,
  ]);
}

const tcpTable =
  (family: number) =>
  ({ sockets }: Machine) =>
    table(
      sockets.tcp.all.filter(({ tcpState }) => tcpState !== 'closed'),
      family,
      ({ tcpState }) => TCP_STATE[tcpState],
    );
const udpTable =
  (family: number) =>
  ({ sockets }: Machine) =>
    table(sockets.udp.all, family, ({ remote }) => TCP_STATE[remote ? 'established' : 'closed']);

const route = (target: string, gateway: string, flags: number, mask: string) =>
  ['eth0', hexOfHost(target), hexOfHost(gateway), hex(flags, 4), 0, 0, 0, hexOfHost(mask), 0, 0, 0].join('\t');

/** The files in /proc/net, by name. Their counters are 0. */
export const NETWORK_FILES: Readonly<Record<string, (machine: Machine) => string>> = {
  tcp: tcpTable(FAMILY.ipv4),
  tcp6: tcpTable(FAMILY.ipv6),
  udp: udpTable(FAMILY.ipv4),
  udp6: udpTable(FAMILY.ipv6),
  dev: ({ address }) =>
    joinLines([
      'Inter-|   Receive                                                |  Transmit',
      ' face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop fifo colls carrier compressed',
      ...interfacesOf(address).map(({ name }) => `${name.padStart(6)}:${' 0'.repeat(16)}`),
    ]),
  route: ({ address }) =>
    joinLines([
      'Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT',
      route(ANY_IPV4, gatewayOf(address), 3, ANY_IPV4),
      route(withLastOctet(address, 0), ANY_IPV4, 1, '255.255.255.0'),
    ]),
  if_inet6: () => `${'1'.padStart(32, '0')} 01 80 10 80       lo\n`,
  ipv6_route: () => '',
  snmp: () => joinLines(['Tcp: ActiveOpens PassiveOpens InSegs OutSegs RetransSegs', 'Tcp: 0 0 0 0 0']),
  netstat: () =>
    joinLines(['TcpExt: ListenOverflows ListenDrops', 'TcpExt: 0 0', 'IpExt: InOctets OutOctets', 'IpExt: 0 0']),
};
