import { NEG_ERRNO } from '../errno.js';
import type { ReportWithPrefix, SyscallAnswer } from '../wire/messages.js';
import type { SupervisorPipes } from '../wire/wire.js';
import { FAMILY } from './addresses.js';
import { NetlinkSocket } from './netlink-socket.js';
import { Network, type NetworkContext } from './network.js';
import type { PortTable } from './ports.js';
import { type LinuxSocket, SOCKET_TYPE, type SyscallReply } from './socket.js';
import { TcpSocket } from './tcp-socket.js';
import { deliver, UdpSocket } from './udp-socket.js';

const SETTING_BYTES = 16;

/** A socket, and what its supervisor knows of it. */
interface Known {
  readonly socket: LinuxSocket;
  events: number;
  edges: number;
}

/** The sockets of one supervisor, by their numbers. */
export class SocketTable {
  readonly tcp: PortTable<TcpSocket>;
  readonly udp: PortTable<UdpSocket>;
  private readonly network: Network;
  private readonly all = new Map<number, Known>();
  private readonly changed = new Set<Known>();
  private needsNoTurn = false;
  private wasResetArmed = false;

  constructor(
    context: NetworkContext,
    private readonly wire: SupervisorPipes,
  ) {
    this.network = new Network(context);
    this.tcp = this.network.ports('tcp');
    this.udp = this.network.ports('udp');
    const { host } = this.network;
    host.mailbox = (datagram, from) => deliver(this.udp, datagram, from !== host, host.address);
  }

  /** Tells the supervisor what has changed. */
  tellNews(): void {
    const { isArmed } = this.network.tcp.resets;
    // Take back the room that was promised.
    if (isArmed && !this.wasResetArmed) for (const known of this.all.values()) this.changed.add(known);
    this.wasResetArmed = isArmed;
    if (this.changed.size === 0) return;
    for (const known of this.changed) {
      const news = known.socket.news(known.events, known.edges);
      this.wire.send('socketState', news);
      known.events = news.events;
      known.edges = 0;
    }
    this.changed.clear();
  }

  /** Before an answer, the supervisor gets the news of all sockets, because a call may have changed others too. */
  handle(report: ReportWithPrefix<'socket'>): SyscallAnswer | undefined {
    if (report.kind === 'socketSettings') return void this.applySettings(report.entries);
    // The supervisor has itself given the bytes of a sure write to the twin.
    this.needsNoTurn = report.isQuestion || (report.kind === 'socketSend' && this.hasTwin(report.socket));
    const reply = this.call(report);
    this.needsNoTurn = false;
    if (!report.isQuestion) return undefined;
    const known = this.all.get(report.socket);
    if (known) this.changed.add(known);
    this.tellNews();
    return typeof reply === 'number' ? { result: reply } : reply;
  }

  /** Call when the process has died. Its connections still hold their ports. */
  abandon(): void {
    for (const socket of this.tcp.all) socket.leavePort();
  }

  private hasTwin(number: number): boolean {
    return (this.all.get(number)?.socket as TcpSocket | undefined)?.twin !== undefined;
  }

  private applySettings(entries: Uint8Array): void {
    const view = new DataView(entries.buffer, entries.byteOffset, entries.length);
    let last: TcpSocket | undefined;
    for (let at = 0; at < entries.length; at += SETTING_BYTES) {
      const socket = this.known(view.getInt32(at, true)).socket as TcpSocket;
      if (socket !== last) last?.applyOptions();
      socket.keepOption(view.getInt32(at + 4, true), view.getInt32(at + 8, true), view.getInt32(at + 12, true));
      last = socket;
    }
    last?.applyOptions();
  }

  private known(number: number): Known {
    const known = this.all.get(number);
    if (!known) throw new Error(`the supervisor names the unknown socket ${number}`);
    return known;
  }

  private call(report: Exclude<ReportWithPrefix<'socket'>, { kind: 'socketSettings' }>): SyscallReply {
    if (report.kind === 'socketOpen') return this.add(report.socket, this.create(report), !report.isQuestion);
    const known = this.known(report.socket);
    const { socket } = known;
    switch (report.kind) {
      case 'socketRead':
        (socket as TcpSocket).consume(report.count);
        return 0;
      case 'socketSend':
        return report.isQuestion ? socket.send(report) : (socket as TcpSocket).sendPromised(report.bytes);
      case 'socketReceive':
        return socket.receive(report.flags);
      case 'socketBind':
        return socket.bind(report.address);
      case 'socketListen':
        return socket instanceof TcpSocket ? socket.listen(report.backlog) : NEG_ERRNO.EOPNOTSUPP;
      case 'socketAccept': {
        if (!(socket instanceof TcpSocket)) return NEG_ERRNO.EOPNOTSUPP;
        if (!socket.isListening) return NEG_ERRNO.EINVAL;
        const accepted = socket.accept();
        return accepted.withNames(this.add(report.accepted, accepted));
      }
      case 'socketConnect': {
        const result = socket.connect(report.address);
        return socket instanceof TcpSocket ? socket.withNames(result) : result;
      }
      case 'socketShutdown':
        return socket.shutdown(report.how);
      case 'socketName':
        return socket.name(report.isPeers);
      case 'socketSet':
        return socket.setOption(report.level, report.option, report.value);
      case 'socketGet': {
        const value = socket.option(report.level, report.option);
        return typeof value === 'number' ? value : { bytes: value };
      }
      case 'socketQueued':
        return socket.queued(report.isOutgoing);
      case 'socketClose':
        socket.onNews = () => {};
        this.all.delete(socket.number);
        this.changed.delete(known);
        socket.close();
        return 0;
    }
  }

  private create({ socket, family, type }: ReportWithPrefix<'socketOpen'>): LinuxSocket {
    if (family === FAMILY.netlink) return new NetlinkSocket(this.network, type, -socket);
    return type === SOCKET_TYPE.stream
      ? new TcpSocket(this.network, family, this.tcp)
      : new UdpSocket(this.network, family, this.udp);
  }

  /** @param isStateKnown whether the supervisor needs no news of it */
  private add(number: number, socket: LinuxSocket, isStateKnown = false): 0 {
    const known = { socket, events: isStateKnown ? socket.state().events : 0, edges: 0 };
    socket.number = number;
    this.all.set(number, known);
    if (!isStateKnown) this.changed.add(known);
    socket.onNews = (edges) => {
      known.edges |= edges;
      this.changed.add(known);
      if (!this.needsNoTurn) this.network.time.wake();
    };
    return 0;
  }
}
