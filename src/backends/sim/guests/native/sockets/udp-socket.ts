import type { Address } from '../../../../../core/ports/requests.js';
import type { ProcessStreams } from '../../../streams/process-streams.js';
import { LOOPBACK } from '../../../streams/tcp.js';
import { ERROR } from '../errno.js';
import { READINESS } from '../wire.js';
import { ANY, LEVEL, LinuxSocket, OPTION, type Reply } from './socket.js';

const MOST_BYTES = 65_507;
/** The most datagrams that can be queued. Further ones are dropped until the program reads. */
const MOST_WAITING = 256;
const UDP = 17;

/** A UDP socket. A datagram sent to a port without a listener is dropped silently. */
export class UdpSocket extends LinuxSocket {
  remote: Address | undefined;
  private readonly waiting: { readonly from: Address; readonly bytes: Uint8Array }[] = [];
  private stopReceiving: (() => void) | undefined;
  private isShut = false;

  constructor(
    private readonly streams: ProcessStreams,
    private readonly ownAddress: string,
  ) {
    super();
  }

  get unread(): number {
    return this.waiting[0]?.bytes.length ?? 0;
  }

  readiness(): number {
    return READINESS.writable | (this.waiting.length > 0 || this.isShut ? READINESS.readable : 0);
  }

  bind({ host, port: wanted }: Address): number {
    if (this.local) return ERROR.EINVAL;
    const port = wanted || this.streams.freePort();
    this.stopReceiving = this.streams.receiveDatagrams(port, (from, bytes) => {
      const isStranger = this.remote && (this.remote.host !== from.host || this.remote.port !== from.port);
      if (isStranger || this.waiting.length === MOST_WAITING) return;
      this.waiting.push({ from, bytes });
      this.hasNews = true;
    });
    this.local = { host, port };
    return 0;
  }

  /** Accepts any address, because programs may connect a UDP socket just to learn their own address. */
  connect({ host, port }: Address): number {
    const remote = { host: this.streams.addressOf(host) ?? host, port };
    this.remote = host === ANY && port === 0 ? undefined : remote;
    const local = this.bound();
    if (local.host === ANY) this.local = { ...local, host: remote.host === LOOPBACK ? LOOPBACK : this.ownAddress };
    return 0;
  }

  send(bytes: Uint8Array, to: Address): number {
    const target = to.port === 0 ? this.remote : to;
    if (!target) return ERROR.EDESTADDRREQ;
    if (bytes.length > MOST_BYTES) return ERROR.EMSGSIZE;
    this.streams.sendDatagram(this.bound().port, target, bytes);
    return bytes.length;
  }

  receive(most: number, peeks: boolean): Reply {
    const first = peeks ? this.waiting[0] : this.waiting.shift();
    return first ? { result: first.bytes.length, address: first.from, bytes: first.bytes.subarray(0, most) } : 0;
  }

  shutdown(how: number): number {
    this.isShut ||= how !== 1;
    return this.remote ? 0 : ERROR.ENOTCONN;
  }

  close(): void {
    this.stopReceiving?.();
  }

  override option(level: number, name: number): number {
    if (level === LEVEL.socket && name === OPTION.type) return 2;
    return level === LEVEL.socket && name === OPTION.protocol ? UDP : super.option(level, name);
  }

  private bound(): Address {
    this.bind({ host: ANY, port: 0 });
    return this.local as Address;
  }
}
