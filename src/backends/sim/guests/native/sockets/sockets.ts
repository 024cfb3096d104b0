import { invariant } from '../../../../../core/kernel/errors.js';
import type { ProcessStreams } from '../../../streams/process-streams.js';
import { ERROR, resultOf } from '../errno.js';
import { type Message, READINESS, type Wire } from '../wire.js';
import { Listeners } from './listeners.js';
import { ANY, type LinuxSocket, type Reply } from './socket.js';
import { TcpSocket } from './tcp-socket.js';
import { UdpSocket } from './udp-socket.js';

/** The sockets of one supervisor, by their numbers. */
export class Sockets {
  private readonly all = new Map<number, LinuxSocket>();
  /** The sockets whose readiness can still change. */
  private readonly alive = new Map<number, LinuxSocket>();
  private readonly listeners: Listeners;

  constructor(
    private readonly streams: ProcessStreams,
    private readonly wire: Wire,
    private readonly ownAddress: string,
  ) {
    this.listeners = new Listeners(streams);
  }

  /** Tells the supervisor what has changed since the last turn. */
  tellNews(): void {
    this.listeners.distribute();
    for (const [number, socket] of this.alive) this.tell(number, socket);
  }

  /** Handles a message about a socket, and replies if it is a request. */
  handle(message: Message): void {
    const { kind, a: number, b, c, d } = message;
    if (kind === 'SOCKET_OPEN') {
      const socket = b ? new UdpSocket(this.streams, this.ownAddress) : new TcpSocket(this.streams, this.listeners);
      this.add(number, socket).told = socket.readiness();
      return;
    }
    const socket = this.all.get(number);
    invariant(socket, () => `the supervisor names the unknown socket ${number}`);
    if (kind === 'SOCKET_SET') socket.setOption(b, c, d);
    else if (kind === 'SOCKET_CLOSE') {
      socket.close();
      this.all.delete(number);
      this.alive.delete(number);
    } else this.answer(socket, message);
  }

  private answer(socket: LinuxSocket, message: Message): void {
    let reply: Reply;
    try {
      reply = this.call(socket, message);
    } catch (error) {
      reply = resultOf(error);
    }
    this.tell(message.a, socket);
    const { result, address, bytes } =
      typeof reply === 'number' ? ({ result: reply } as Exclude<Reply, number>) : reply;
    this.wire.send('ANSWER', {
      a: result,
      ...(address && { b: numberOf(address.host), c: address.port }),
      ...(bytes && { bytes }),
    });
  }

  private call(socket: LinuxSocket, { kind, b, c, d, bytes }: Message): Reply {
    switch (kind) {
      case 'SOCKET_RECEIVE':
        return socket.receive(b, c !== 0);
      case 'SOCKET_SEND':
        return socket.send(bytes, { host: hostOf(b), port: c });
      case 'SOCKET_BIND': {
        const host = hostOf(b);
        const isOwn = host === ANY || host === this.ownAddress || host.startsWith('127.');
        return isOwn ? socket.bind({ host, port: c }) : ERROR.EADDRNOTAVAIL;
      }
      case 'SOCKET_LISTEN':
        return socket instanceof TcpSocket ? socket.listen() : ERROR.EOPNOTSUPP;
      case 'SOCKET_ACCEPT':
        return this.accept(socket as TcpSocket, b);
      case 'SOCKET_CONNECT':
        return socket.connect({ host: hostOf(b), port: c }, d !== 0);
      case 'SOCKET_SHUTDOWN':
        return socket.shutdown(b);
      case 'SOCKET_NAME':
        return b && !socket.remote ? ERROR.ENOTCONN : { result: 0, address: b ? socket.remote : socket.local };
      case 'SOCKET_GET':
        return socket.option(b, c);
      default:
        return socket.unread;
    }
  }

  private accept(listener: TcpSocket, number: number): Reply {
    const socket = this.add(number, new TcpSocket(this.streams, this.listeners));
    const reply = listener.accept(socket);
    socket.told = READINESS.writable;
    this.tell(number, socket);
    return reply;
  }

  private add<Socket extends LinuxSocket>(number: number, socket: Socket): Socket {
    this.all.set(number, socket);
    this.alive.set(number, socket);
    return socket;
  }

  private tell(number: number, socket: LinuxSocket): void {
    const readiness = socket.readiness();
    if (readiness !== socket.told || socket.hasNews) this.wire.send('SOCKET_STATE', { a: number, b: readiness });
    socket.told = readiness;
    socket.hasNews = false;
    // Close a broken socket now, because the supervisor cannot see when the program closes one.
    if (readiness & READINESS.broken && this.alive.delete(number)) socket.close();
  }
}

export function numberOf(host: string): number {
  return host.split('.').reduce((sum, part) => 256 * sum + Number(part), 0);
}

function hostOf(number: number): string {
  return `${number >>> 24}.${(number >>> 16) & 255}.${(number >>> 8) & 255}.${number & 255}`;
}
