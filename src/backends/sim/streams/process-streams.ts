import type { Listener, Stream, TcpStack } from '../../../core/ports/streams.js';
import { SystemError } from '../../../core/ports/system-error.js';
import type { ProcessTime } from '../process-time.js';
import type { TcpHost } from './host.js';
import type { AcceptDecision, Socket } from './socket.js';
import type { TcpNetwork } from './tcp.js';

/** The listeners and connections of one process. */
export class ProcessStreams implements TcpStack {
  private readonly sockets = new Set<Socket>();

  constructor(
    readonly tcp: TcpNetwork,
    readonly host: TcpHost,
    readonly time: ProcessTime,
  ) {
    host.sockets = this.sockets;
    tcp.started(host);
  }

  listen(wanted: number): Listener {
    const { host, time } = this;
    const port = wanted === 0 ? host.freePort() : wanted;
    if (host.listeners.has(port)) throw new SystemError('EADDRINUSE');
    const waiting: Socket[] = [];
    const take = (socket: Socket): AcceptDecision => {
      socket.owner = time;
      waiting.push(this.keep(socket));
      time.wake();
      return 'accepted';
    };
    host.listeners.set(port, take);
    return {
      port,
      get isReady() {
        return waiting.length > 0;
      },
      accept: () => waiting.shift(),
      close() {
        if (host.listeners.get(port) === take) host.listeners.delete(port);
        for (const socket of waiting.splice(0)) socket.reset();
      },
    };
  }

  connect(host: string, port: number): Stream {
    return this.keep(this.tcp.connect(this.host, { host, port }, this.time));
  }

  addressOf(host: string): string | undefined {
    return this.tcp.addressOf(this.host, host);
  }

  /** Call when the process has died. Drops its listeners and connections. */
  abandon(): void {
    this.host.listeners.clear();
    this.host.mailbox = undefined;
    for (const socket of this.sockets) socket.abandon();
  }

  /** Makes a socket the process's, so that it ends with it. */
  keep(socket: Socket): Socket {
    this.sockets.add(socket);
    socket.onClose = () => this.sockets.delete(socket);
    return socket;
  }
}
