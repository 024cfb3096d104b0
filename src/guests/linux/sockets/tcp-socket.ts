import type { TcpHost } from '../../../backends/sim/streams/host.js';
import type { AcceptDecision, Socket } from '../../../backends/sim/streams/socket.js';
import type { Address } from '../../../core/ports/requests.js';
import { NEG_ERRNO } from '../errno.js';
import type { FromSupervisor } from '../wire/messages.js';
import {
  FAMILY,
  familyOf,
  isBroadcast,
  isMulticast,
  isSameAddress,
  packInt32s,
  packSockaddr,
  parseSockaddr,
} from './addresses.js';
import { IpSocket, SOCKET_HALF_BITS } from './ip-socket.js';
import type { Network } from './network.js';
import { keyOf, LEVEL, OPTIONS, type OptionName, SPECIAL_OPTIONS } from './options.js';
import { type PortTable, receiverAmong } from './ports.js';
import { ALL_EVENTS, MESSAGE_FLAGS, POLL, type SocketState, type SyscallReply } from './socket.js';
import { CONGESTION_ALGORITHM, packetBytesOf, TCP_STATE, type TcpState, tcpInfo } from './tcp-info.js';

/** `net.core.somaxconn` */
export const MAX_BACKLOG = 4096;
const TIME_WAIT_US = 60_000_000;
const USUAL_BUFFERS: Partial<Record<OptionName, number>> = { sendBuffer: 16_384, receiveBuffer: 131_072 };
const USUAL_SEGMENT_BYTES = 536;

/** A TCP socket: new, listening or connected. It follows the kernel's `af_inet.c` and `tcp.c`. */
export class TcpSocket extends IpSocket {
  /** The other end of a connection within the machine. */
  twin: TcpSocket | undefined;
  private stream: Socket | undefined;
  private isRemote = false;
  /** The connections that wait for `accept`, if it listens. */
  private backlog: { most: number; readonly waiting: TcpSocket[] } | undefined;
  /** What `connect` has last told the program. */
  private told: 'nothing' | 'connecting' | 'connected' | 'abandoned' = 'nothing';
  private wasConnected = false;
  private hasPeerEnded = false;
  private endedFirst = false;
  private hasFailed = false;
  private hasLeftPort = false;
  private error = 0;
  /** The unread bytes that the supervisor has. */
  private handed = 0;
  private dropsUnread = false;

  constructor(
    network: Network,
    family: number,
    private readonly all: PortTable<TcpSocket>,
  ) {
    super(network, family, all);
  }

  get isListening(): boolean {
    return this.backlog !== undefined;
  }

  get remote(): Address | undefined {
    return this.tcpState === 'closed' || this.tcpState === 'connecting' ? undefined : this.stream?.remote;
  }

  get tcpState(): TcpState {
    const { stream } = this;
    if (!stream) return this.backlog ? 'listening' : 'closed';
    if (stream.error || stream.isConnecting) return stream.error ? 'closed' : 'connecting';
    if (!(this.shut & SOCKET_HALF_BITS.sending)) return stream.hasPeerEnded ? 'peerHasEnded' : 'established';
    return stream.hasPeerEnded ? 'closed' : 'hasEnded';
  }

  state(): SocketState {
    const { stream, backlog, tcpState, shut } = this;
    if (backlog) return { events: backlog.waiting.length > 0 ? POLL.in : 0, isListening: true };
    const room = stream && !stream.error && !(shut & SOCKET_HALF_BITS.sending) ? stream.room : undefined;
    const events =
      (shut === SOCKET_HALF_BITS.both || tcpState === 'closed' ? POLL.hangUp : 0) |
      (shut & SOCKET_HALF_BITS.receiving ? POLL.in | POLL.peerHasEnded : 0) |
      (room === 0 ? 0 : POLL.out) |
      (this.error ? POLL.error : 0);
    const { dropsUnread } = this;
    this.dropsUnread = false;
    if (!stream) return { events, dropsUnread };
    const arrived = stream.readableBytes > this.handed ? stream.peek(this.handed) : undefined;
    this.handed = stream.readableBytes;
    const { isRemote } = this;
    const lowWater = this.values.lowWater ?? OPTIONS.lowWater.usual;
    // Without promised room, the supervisor asks at each write, which can then fail.
    const promisesRoom = !isRemote || !this.network.tcp.resets.isArmed;
    if (!isRemote) this.twin ??= this.all.on(stream.remote.port).find((other) => stream.leadsTo(other.stream));
    return { events, isRemote, twin: this.twin?.number, lowWater, room: promisesRoom ? room : 0, arrived };
  }

  listen(wanted: number): number {
    const most = Math.min(wanted, MAX_BACKLOG);
    if (this.told !== 'nothing' || (!this.backlog && this.tcpState !== 'closed')) return NEG_ERRNO.EINVAL;
    if (this.backlog) {
      this.backlog.most = most;
      return 0;
    }
    const error = this.holdAnyPort() || (this.all.isInTheWayOf(this, this.binding) ? NEG_ERRNO.EADDRINUSE : 0);
    if (error) return error;
    this.backlog = { most, waiting: [] };
    this.shut = 0;
    const { all, local } = this;
    this.network.host.listeners.set(local.port, (stream, from) => {
      const listeners = all.on(local.port).filter(({ backlog }) => backlog);
      const isFromOutside = from !== this.network.host;
      const listener = receiverAmong(listeners, { from: stream.remote, to: stream.local, isFromOutside });
      return listener?.admit(stream, from) ?? 'refused';
    });
    this.claimPort();
    return 0;
  }

  /** The oldest waiting connection. Call it only while this socket is readable. */
  accept(): TcpSocket {
    return this.backlog?.waiting.shift() as TcpSocket;
  }

  /** An answer with the names of both ends, which the supervisor keeps. */
  withNames(result: number): SyscallReply {
    const { stream, family } = this;
    return stream
      ? { result, address: packSockaddr(stream.remote, family), control: packSockaddr(this.local, family) }
      : result;
  }

  connect(name: Uint8Array): number {
    if (familyOf(name) === FAMILY.none) return this.disconnect();
    if (this.told === 'connected' || this.backlog) return NEG_ERRNO.EISCONN;
    if (this.told === 'abandoned' || familyOf(name) === undefined) return NEG_ERRNO.EINVAL;
    if (this.told === 'nothing') return this.open(name) || NEG_ERRNO.EINPROGRESS;
    if (this.tcpState === 'connecting') return NEG_ERRNO.EALREADY;
    if (this.tcpState !== 'closed') {
      this.told = 'connected';
      return 0;
    }
    const error = this.takeError() || NEG_ERRNO.ECONNABORTED;
    this.disconnect();
    return error;
  }

  send({ flags, bytes }: Pick<FromSupervisor<'socketSend'>, 'flags' | 'bytes'>): number {
    const { stream, tcpState } = this;
    if (flags & MESSAGE_FLAGS.urgent) return this.refuse(NEG_ERRNO.EOPNOTSUPP, 'MSG_OOB');
    if (flags & MESSAGE_FLAGS.fastOpen) return this.refuse(NEG_ERRNO.EOPNOTSUPP, 'MSG_FASTOPEN');
    if (tcpState === 'connecting') return NEG_ERRNO.EAGAIN;
    if (!stream || tcpState === 'closed' || this.shut & SOCKET_HALF_BITS.sending)
      return this.takeError() || NEG_ERRNO.EPIPE;
    try {
      return bytes.length === 0 ? 0 : stream.write(bytes) || NEG_ERRNO.EAGAIN;
    } catch (error) {
      if (error !== stream.error) throw error;
      return this.takeError();
    }
  }

  /** The supervisor has taken these bytes for the room that it knew. The peer may have shrunk its buffer since. */
  sendPromised(bytes: Uint8Array): number {
    const { stream, twin } = this;
    if (twin) twin.handed += bytes.length;
    return stream && !stream.error && !(this.shut & SOCKET_HALF_BITS.sending) ? stream.write(bytes, bytes.length) : 0;
  }

  /** The program has read these bytes from the supervisor. */
  consume(count: number): void {
    this.handed -= count;
    for (let left = count; left > 0; ) left -= this.stream?.read(left)?.length ?? left;
  }

  /** The outcome of a read that finds no bytes, on a socket that will get no more. */
  receive(): number {
    if (this.backlog) return NEG_ERRNO.ENOTCONN;
    if (this.hasPeerEnded) return 0;
    return this.takeError() || (this.shut & SOCKET_HALF_BITS.receiving ? 0 : NEG_ERRNO.ENOTCONN);
  }

  shutdown(how: number): number {
    const { tcpState, stream } = this;
    const halves = how + 1;
    if (halves < SOCKET_HALF_BITS.receiving || halves > SOCKET_HALF_BITS.both) return NEG_ERRNO.EINVAL;
    if (this.told === 'connecting') this.told = this.remote ? 'connected' : 'abandoned';
    this.onNews(ALL_EVENTS);
    if (tcpState === 'listening') return halves & SOCKET_HALF_BITS.receiving ? this.disconnect() : 0;
    if (tcpState === 'connecting') return this.disconnect();
    this.endedFirst ||= tcpState === 'established' && halves !== SOCKET_HALF_BITS.receiving;
    this.shut |= halves;
    if (tcpState === 'closed') return NEG_ERRNO.ENOTCONN;
    if (this.shut === SOCKET_HALF_BITS.both) stream?.refuseData();
    if (halves & SOCKET_HALF_BITS.sending) stream?.end();
    this.settle();
    return 0;
  }

  queued(isOutgoing: boolean): number {
    if (this.backlog) return NEG_ERRNO.EINVAL;
    return (isOutgoing ? this.stream?.unacknowledgedBytes : this.stream?.readableBytes) ?? 0;
  }

  close(): void {
    const { stream, tcpState } = this;
    this.stopListening();
    const isAbrupt = (this.linger.isOn && this.linger.seconds === 0) || (stream?.readableBytes ?? 0) > 0;
    if (tcpState === 'connecting' || (isAbrupt && tcpState !== 'closed')) stream?.reset();
    else {
      stream?.close();
      this.leavePort();
    }
    this.stream = undefined;
    this.releasePort();
  }

  /** Lets the connection hold its port after the socket is gone: the side that has ended first waits for a minute. */
  leavePort(): void {
    const { stream, network } = this;
    if (!stream || !this.wasConnected || stream.error || this.hasLeftPort) return;
    this.hasLeftPort = true;
    const waits = this.endedFirst || !this.hasPeerEnded;
    const isHeld = () => !stream.error && (waits || !stream.isEndAcknowledged);
    network.linger(Object.assign(this.binding, { untilUs: network.time.reachedUs + TIME_WAIT_US, isHeld }));
  }

  override value(name: OptionName): number {
    if (name === 'segmentBytes' && this.remote)
      return Math.min(this.values[name] || 2 ** 16, packetBytesOf(this.isRemote).segment);
    return (
      (name === 'segmentBytes' ? this.values[name] || USUAL_SEGMENT_BYTES : this.values[name]) ??
      USUAL_BUFFERS[name] ??
      super.value(name)
    );
  }

  override setOption(level: number, number: number, given: Uint8Array): SyscallReply {
    if (keyOf(level, number) === SPECIAL_OPTIONS.congestion) {
      const name = Buffer.from(given).toString().split('\0')[0];
      return name === CONGESTION_ALGORITHM ? 0 : this.refuse(NEG_ERRNO.ENOENT, `the congestion control ${name}`);
    }
    const reply = super.setOption(level, number, given);
    if (level === LEVEL.tcp || level === LEVEL.socket) this.applyOptions();
    return reply;
  }

  override option(level: number, number: number): Uint8Array | number {
    const { backlog, stream, isRemote } = this;
    switch (keyOf(level, number)) {
      case SPECIAL_OPTIONS.listens:
        return packInt32s(Number(this.isListening));
      case SPECIAL_OPTIONS.congestion:
        return Buffer.from(CONGESTION_ALGORITHM.padEnd(16, '\0'));
      case SPECIAL_OPTIONS.packetSize:
        return this.remote ? packInt32s(packetBytesOf(isRemote).packet) : NEG_ERRNO.ENOTCONN;
      case SPECIAL_OPTIONS.tcpInfo:
        return tcpInfo({
          state: TCP_STATE[this.tcpState],
          isRemote,
          segmentBytes: this.value('segmentBytes'),
          unacknowledged:
            backlog?.waiting.length ?? Math.ceil((stream?.unacknowledgedBytes ?? 0) / this.value('segmentBytes')),
          backlog: backlog?.most ?? 0,
        });
      default:
        return super.option(level, number);
    }
  }

  protected takeError(): number {
    const { error } = this;
    this.error = 0;
    return error;
  }

  private admit(stream: Socket, from: TcpHost): AcceptDecision {
    const backlog = this.backlog as NonNullable<TcpSocket['backlog']>;
    if (backlog.waiting.length > backlog.most) return 'later';
    const socket = new TcpSocket(this.network, this.family, this.all);
    socket.values = { ...this.values };
    socket.linger = this.linger;
    socket.timeoutsUs = { ...this.timeoutsUs };
    socket.chosen = { host: this.chosen.host, port: false };
    socket.told = 'connected';
    socket.isRemote = from !== this.network.host;
    socket.hold(stream.local);
    stream.owner = socket.asOwner();
    socket.attach(stream);
    backlog.waiting.push(socket);
    this.onNews(POLL.in);
    return 'accepted';
  }

  private open(name: Uint8Array): number {
    const { network } = this;
    const target = parseSockaddr(name, this.family);
    const way = typeof target === 'number' ? target : this.wayTo(target);
    if (typeof way === 'number') return way;
    const { to, source, target: far } = way;
    if (!to)
      return isMulticast(far.host) || isBroadcast(far.host, this.network.host.address)
        ? NEG_ERRNO.ENETUNREACH
        : NEG_ERRNO.EHOSTUNREACH;
    const error = this.holdAnyPort();
    if (error) return error;
    const near = { host: source, port: this.local.port };
    const isTwin = ({ stream, remote }: TcpSocket) =>
      stream && remote && isSameAddress(stream.local, near) && isSameAddress(remote, far);
    if (this.all.on(near.port).some(isTwin)) return NEG_ERRNO.EADDRNOTAVAIL;
    this.local = near;
    this.told = 'connecting';
    this.error = 0;
    this.shut = 0;
    this.isRemote = to !== network.host;
    this.attach(network.tcp.open(network.host, { to, near, far }, this.asOwner()));
    return 0;
  }

  /** Both ends of a connection within the machine die together, so nothing between them needs to be deferred. */
  private asOwner(): Socket['owner'] {
    const { time } = this.network;
    return {
      defer: this.isRemote ? (happen, undo) => time.defer(happen, undo) : (happen) => happen(),
      wake: () => this.settle(),
    };
  }

  private attach(stream: Socket): void {
    this.stream = this.network.context.streams.keep(stream);
    this.applyOptions();
    this.settle();
  }

  /** Follows what has happened to the stream. */
  private settle(): void {
    const { stream } = this;
    if (!stream) return;
    const code = stream.error?.code;
    let edges = stream.readableBytes > this.handed ? POLL.in : 0;
    this.wasConnected ||= !stream.isConnecting && (code === undefined || code === 'ECONNRESET');
    if (stream.hasPeerEnded && !this.hasPeerEnded) {
      this.hasPeerEnded = true;
      this.shut |= SOCKET_HALF_BITS.receiving;
      edges = ALL_EVENTS;
    }
    if (code !== undefined && !this.hasFailed && !this.hasLeftPort) {
      this.hasFailed = true;
      this.error =
        code === 'ECONNRESET' && this.hasPeerEnded && !(this.shut & SOCKET_HALF_BITS.sending)
          ? NEG_ERRNO.EPIPE
          : NEG_ERRNO[code];
      this.shut = SOCKET_HALF_BITS.both;
      edges = ALL_EVENTS;
    }
    if (this.tcpState === 'closed') {
      this.leavePort();
      if (!this.chosen.port) this.releasePort();
    }
    this.onNews(edges);
  }

  /** Makes the socket as new, apart from what the program has bound. */
  private disconnect(): number {
    const { stream, tcpState } = this;
    this.stopListening();
    this.stream = this.twin = undefined;
    if (tcpState === 'closed') stream?.close();
    else stream?.reset();
    if (stream && tcpState !== 'closed') this.error = NEG_ERRNO.ECONNRESET;
    if (tcpState !== 'closed' && !this.chosen.port) this.releasePort();
    if (!this.chosen.host) this.local = { host: this.anyHost, port: this.local.port };
    this.told = 'nothing';
    this.dropsUnread = this.handed > 0;
    this.shut = this.handed = 0;
    this.wasConnected = this.hasPeerEnded = this.endedFirst = this.hasFailed = this.hasLeftPort = this.isRemote = false;
    this.onNews(ALL_EVENTS);
    return 0;
  }

  private stopListening(): void {
    const { backlog, local } = this;
    if (!backlog) return;
    this.backlog = undefined;
    for (const socket of backlog.waiting) {
      socket.stream?.reset();
      socket.releasePort();
    }
    if (!this.all.on(local.port).some((socket) => socket.backlog)) this.network.host.listeners.delete(local.port);
  }

  /** Lets the stream follow the options. */
  applyOptions(): void {
    const { stream, values } = this;
    if (!stream) return;
    const { sendBuffer = stream.buffers.sending, receiveBuffer = stream.buffers.receiving } = values;
    stream.buffers = { sending: sendBuffer, receiving: receiveBuffer };
    const {
      keepIdleS = OPTIONS.keepIdleS.usual,
      keepIntervalS = OPTIONS.keepIntervalS.usual,
      keepCount = OPTIONS.keepCount.usual,
    } = values;
    stream.timeouts = {
      userUs: values.userTimeoutMs ? 1000 * values.userTimeoutMs : undefined,
      connectTries: values.connectTries,
      probes: { everyUs: 1e6 * keepIntervalS, count: keepCount },
    };
    stream.keepAlive(this.isRemote && values.keepsAlive ? 1e6 * keepIdleS : undefined);
  }
}
