import type { Address } from '../../../core/ports/requests.js';
import type { Listener, Stream, Streams } from '../../../core/ports/streams.js';
import { SystemError } from '../../../core/ports/system-error.js';
import type { ProcessTime } from '../guests/hosting/process-time.js';
import type { Socket } from './socket.js';
import type { Host, Tcp } from './tcp.js';

/** The listeners and connections of one process. */
export class ProcessStreams implements Streams {
  private readonly sockets = new Set<Socket>();

  constructor(
    private readonly tcp: Tcp,
    private readonly host: Host,
    private readonly time: ProcessTime,
  ) {}

  listen(wanted: number): Listener {
    const { host, time } = this;
    const port = wanted === 0 ? host.freePort() : wanted;
    if (host.listeners.has(port)) throw new SystemError('EADDRINUSE');
    const waiting: Socket[] = [];
    const take = (socket: Socket) => {
      socket.owner = time;
      waiting.push(this.keep(socket));
      time.wake();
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

  /** The addresses of the cluster's hosts, by name. */
  get addresses(): ReadonlyMap<string, string> {
    return this.tcp.addresses;
  }

  freePort(): number {
    return this.host.freePort();
  }

  /**
   * Receives the datagrams for a port. The process gets a turn after each.
   *
   * @returns a function that stops receiving
   */
  receiveDatagrams(port: number, take: (from: Address, bytes: Uint8Array) => void): () => void {
    const { mailboxes } = this.host;
    if (mailboxes.has(port)) throw new SystemError('EADDRINUSE');
    mailboxes.set(port, (from, bytes) => {
      take(from, bytes);
      this.time.wake();
    });
    return () => mailboxes.delete(port);
  }

  /** Sends a UDP datagram from `port`. It copies the bytes. */
  sendDatagram(port: number, to: Address, bytes: Uint8Array): void {
    const host = this.addressOf(to.host);
    if (host === undefined) throw new SystemError('EHOSTUNREACH');
    const copy = Uint8Array.from(bytes);
    this.time.defer(() => this.tcp.sendDatagram(this.host, port, { host, port: to.port }, copy));
  }

  /** Call when the process has died. Drops its listeners and connections. */
  abandon(): void {
    this.host.listeners.clear();
    this.host.mailboxes.clear();
    for (const socket of this.sockets) socket.abandon();
  }

  private keep(socket: Socket): Socket {
    this.sockets.add(socket);
    socket.onClose = () => this.sockets.delete(socket);
    return socket;
  }
}
