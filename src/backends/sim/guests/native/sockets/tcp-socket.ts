import type { Address } from '../../../../../core/ports/requests.js';
import type { Stream } from '../../../../../core/ports/streams.js';
import type { ProcessStreams } from '../../../streams/process-streams.js';
import { ERROR } from '../errno.js';
import { READINESS } from '../wire.js';
import type { Backlog, Listeners } from './listeners.js';
import { ANY, LEVEL, LinuxSocket, OPTION, type Reply } from './socket.js';

const { readable, writable, peerHasEnded, broken } = READINESS;

/**
 * The size of the receive buffer. This much is taken from the stream before the program reads; further bytes stay in
 * the stream and fill the sender's window.
 */
const BUFFER_BYTES = 2 ** 16;

const TCP = { keepIdle: 4, info: 11 } as const;
const USUAL_KEEP_IDLE_S = 7200;
const SHUT = { reading: 0, writing: 1, both: 2 } as const;

/** A TCP socket: new, listening or connected. */
export class TcpSocket extends LinuxSocket {
  private stream: Stream | undefined;
  private backlog: Backlog | undefined;
  private buffer: Uint8Array = new Uint8Array(0);
  private hasInputEnded = false;
  private wasConnected = false;
  /** Set until a call of `connect` has returned its outcome. */
  private connecting: { readonly waits: boolean } | undefined;
  /** Whether the stream's error has been returned to the program. Linux reports a socket's error only once. */
  private hasReportedError = false;

  constructor(
    private readonly streams: ProcessStreams,
    private readonly listeners: Listeners,
  ) {
    super();
  }

  get remote(): Address | undefined {
    return this.wasConnected && !this.stream?.error ? this.stream?.remote : undefined;
  }

  get unread(): number {
    return this.buffer.length;
  }

  readiness(): number {
    const { stream, backlog } = this;
    if (backlog) return backlog.waiting.length > 0 ? readable : 0;
    if (!stream) return readable | writable;
    this.pull(stream);
    // A failed blocking `connect` does not mark the socket as broken, because the program may retry with the same
    // socket.
    if (stream.error) return readable | writable | (this.connecting?.waits ? 0 : broken);
    const input = this.hasInputEnded ? readable | peerHasEnded : this.buffer.length > 0 ? readable : 0;
    return input | (stream.isWritable ? writable : 0);
  }

  bind(address: Address): number {
    if (this.local) return ERROR.EINVAL;
    if (this.isInTheWay(address)) return ERROR.EADDRINUSE;
    this.local = { host: address.host, port: address.port || this.streams.freePort() };
    return 0;
  }

  listen(): number {
    if (this.stream) return ERROR.EINVAL;
    if (this.backlog) return 0;
    this.local ??= { host: ANY, port: this.streams.freePort() };
    if (this.isInTheWay(this.local)) return ERROR.EADDRINUSE;
    const onArrival = () => {
      this.hasNews = true;
    };
    this.backlog = { address: this.local, waiting: [], onArrival };
    this.listeners.add(this.backlog);
    return 0;
  }

  /** Moves the oldest waiting connection into the socket `into`. Call it only while this socket is readable. */
  accept(into: TcpSocket): Reply {
    const stream = this.backlog?.waiting.shift() as Stream;
    into.attach(stream);
    into.wasConnected = true;
    return { result: 0, address: stream.remote };
  }

  connect({ host, port }: Address, waits: boolean): number {
    const { stream } = this;
    if (this.backlog || (stream && !this.connecting)) return ERROR.EISCONN;
    if (!stream) {
      this.attach(this.streams.connect(host, port));
      this.connecting = { waits };
      return ERROR.EINPROGRESS;
    }
    if (stream.isConnecting) return ERROR.EALREADY;
    this.connecting = undefined;
    if (this.wasConnected || !stream.error) return 0;
    stream.close();
    this.stream = undefined;
    return ERROR[stream.error.code];
  }

  send(bytes: Uint8Array): number {
    const { stream } = this;
    if (!stream) return ERROR.EPIPE;
    if (stream.error) return this.takeError() || ERROR.EPIPE;
    return stream.write(bytes);
  }

  receive(most: number, peeks: boolean): Reply {
    if (!this.stream) return ERROR.ENOTCONN;
    this.pull(this.stream, most);
    const bytes = this.buffer.subarray(0, most);
    if (!peeks) this.buffer = this.buffer.subarray(bytes.length);
    if (bytes.length > 0) return { result: bytes.length, bytes };
    return this.hasInputEnded ? 0 : this.takeError();
  }

  shutdown(how: number): number {
    if (how < SHUT.reading || how > SHUT.both) return ERROR.EINVAL;
    if (this.backlog) {
      if (how !== SHUT.writing) this.close();
      return 0;
    }
    if (!this.remote) return ERROR.ENOTCONN;
    if (how !== SHUT.reading) this.stream?.end();
    if (how !== SHUT.writing) this.hasInputEnded = true;
    return 0;
  }

  close(): void {
    if (this.backlog) this.listeners.remove(this.backlog);
    this.backlog = undefined;
    const lingersForNoTime = this.option(LEVEL.socket, OPTION.linger) === 1;
    if (this.buffer.length > 0 || lingersForNoTime) this.stream?.reset();
    else this.stream?.close();
  }

  override setOption(level: number, name: number, value: number): void {
    super.setOption(level, name, value);
    if (level === LEVEL.socket ? name === OPTION.keepAlive : name === TCP.keepIdle) this.keepAlive();
  }

  override option(level: number, name: number): number {
    if (level === LEVEL.tcp && name === TCP.info) return ERROR.ENOPROTOOPT;
    if (level !== LEVEL.socket) return super.option(level, name);
    if (name === OPTION.error) return -this.takeError();
    if (name === OPTION.listens) return this.backlog ? 1 : 0;
    return name === OPTION.type ? 1 : name === OPTION.protocol ? LEVEL.tcp : super.option(level, name);
  }

  private isInTheWay(address: Address): boolean {
    return this.listeners.isTaken(address) && !this.option(LEVEL.socket, OPTION.reusePort);
  }

  private attach(stream: Stream): void {
    this.stream = stream;
    this.local = stream.local;
    this.keepAlive();
  }

  private keepAlive(): void {
    const seconds = Math.max(1, this.option(LEVEL.tcp, TCP.keepIdle) || USUAL_KEEP_IDLE_S);
    this.stream?.keepAlive(this.option(LEVEL.socket, OPTION.keepAlive) ? seconds * 1e6 : undefined);
  }

  private pull(stream: Stream, wanted = 0): void {
    this.wasConnected ||=
      !stream.isConnecting && stream.error?.code !== 'ECONNREFUSED' && stream.error?.code !== 'ETIMEDOUT';
    if (!stream.isReadable || this.hasInputEnded) return;
    const pieces = [this.buffer];
    try {
      for (let room = Math.max(wanted, BUFFER_BYTES) - this.buffer.length; room > 0 && !this.hasInputEnded; ) {
        const bytes = stream.read(room);
        if (!bytes) break;
        this.hasInputEnded = bytes.length === 0;
        this.hasNews = true;
        pieces.push(bytes);
        room -= bytes.length;
      }
    } catch {
      // Ignore the error here: the stream keeps it, and `takeError` reports it later.
    }
    if (pieces.length > 1) this.buffer = Buffer.concat(pieces);
  }

  private takeError(): number {
    const code = this.stream?.error?.code;
    if (code === undefined || this.hasReportedError) return 0;
    this.hasReportedError = true;
    return this.hasInputEnded && code === 'ECONNRESET' ? ERROR.EPIPE : ERROR[code];
  }
}
