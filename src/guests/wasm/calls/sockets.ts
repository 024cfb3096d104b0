import type { Listener, Stream, TcpStack } from '../../../core/ports/streams.js';
import { CallError, ERRNO, FD_FLAG, FILE_TYPE, type WasiCalls, WOULD_BLOCK } from './abi.js';
import type { CallContext } from './context.js';
import { Descriptor, type Descriptors } from './descriptors.js';
import { descriptorCalls } from './transfers.js';

/** WASI preview 1 has no calls to listen or connect. Guests do both by opening a path in this folder under the root. */
export const SOCKET_FOLDER = '.assay';

const LINUX_IDLE_SECONDS = 7200;

const SHUT = { read: 1, write: 2 } as const;

class ListeningSocket extends Descriptor {
  readonly type = FILE_TYPE.socket;

  constructor(readonly listener: Listener) {
    super();
  }

  override get isReadable(): boolean {
    return this.listener.isReady;
  }

  override get isWritable(): boolean {
    return false;
  }

  override read(): never {
    throw new CallError('ENOTCONN');
  }

  override write(): never {
    throw new CallError('ENOTCONN');
  }

  override close(): void {
    this.listener.close();
  }
}

class StreamSocket extends Descriptor {
  readonly type = FILE_TYPE.socket;
  hasStoppedReading = false;
  private keepsAlive = false;
  private idleSeconds = LINUX_IDLE_SECONDS;

  constructor(readonly stream: Stream) {
    super();
  }

  override get isReadable(): boolean {
    return this.hasStoppedReading || this.stream.isReadable;
  }

  override get readableBytes(): number {
    return this.hasStoppedReading ? 0 : this.stream.readableBytes;
  }

  override get isWritable(): boolean {
    return !this.stream.isConnecting && this.stream.isWritable;
  }

  override read(most: number): Uint8Array | undefined {
    return this.stream.read(most) ?? (this.hasStoppedReading ? new Uint8Array() : undefined);
  }

  /** An empty write reports the result of connecting: `EAGAIN`, the error, or success. */
  override write(bytes: Uint8Array): number | undefined {
    if (this.stream.error !== undefined) throw this.stream.error;
    if (this.stream.isConnecting) return undefined;
    return bytes.length === 0 ? 0 : this.stream.write(bytes) || undefined;
  }

  /** @param setting `on`, `off`, or the seconds between two probes */
  setKeepAlive(setting: string): void {
    if (setting === 'on' || setting === 'off') this.keepsAlive = setting === 'on';
    else this.idleSeconds = Number(setting);
    this.stream.keepAlive(this.keepsAlive ? 1e6 * this.idleSeconds : undefined);
  }

  override close(): void {
    this.stream.close();
  }
}

/** A descriptor from which the guest reads a text that the simulator provides, such as an address. */
class Answer extends Descriptor {
  readonly type = FILE_TYPE.pipe;
  private unread: Uint8Array;

  constructor(text: string | undefined) {
    super();
    if (text === undefined) throw new CallError('ENOENT');
    this.unread = Buffer.from(text);
  }

  override read(most: number): Uint8Array {
    const bytes = this.unread.subarray(0, most);
    this.unread = this.unread.subarray(most);
    return bytes;
  }
}

/** @param path below {@link SOCKET_FOLDER} */
export function openSocketPath(streams: TcpStack, descriptors: Descriptors, path: string): Descriptor {
  const [, host] = /^address\/(.+)$/.exec(path) ?? [];
  if (host !== undefined) return new Answer(streams.addressOf(host));
  const [, end, fd] = /^(local|remote)\/(\d+)$/.exec(path) ?? [];
  if (end === 'local' || end === 'remote') return new Answer(addressOf(descriptors.get(Number(fd)), end));
  const [, kept, setting] = /^keep-alive\/(\d+)\/(on|off|[1-9]\d{0,8})$/.exec(path) ?? [];
  if (setting === undefined) return openSocket(streams, path);
  streamOf(descriptors.get(Number(kept))).setKeepAlive(setting);
  return new Answer('');
}

function addressOf(socket: Descriptor, end: 'local' | 'remote'): string {
  if (socket instanceof ListeningSocket && end === 'local') return `0.0.0.0:${socket.listener.port}`;
  const { host, port } = streamOf(socket).stream[end];
  return `${host}:${port}`;
}

function streamOf(socket: Descriptor): StreamSocket {
  if (socket instanceof StreamSocket) return socket;
  throw new CallError(socket instanceof ListeningSocket ? 'ENOTCONN' : 'ENOTSOCK');
}

/** @param path `listen/PORT` or `connect/HOST/PORT` */
function openSocket(streams: TcpStack, path: string): Descriptor {
  const [, host, port] = /^(?:listen|connect\/([^/]+))\/(\d+)$/.exec(path) ?? [];
  if (port === undefined) throw new CallError('ENOENT');
  if (Number(port) > 65_535) throw new CallError('EINVAL');
  const socket =
    host === undefined
      ? new ListeningSocket(streams.listen(Number(port)))
      : new StreamSocket(streams.connect(host, Number(port)));
  socket.flags = FD_FLAG.nonBlocking;
  return socket;
}

export function socketCalls(context: CallContext) {
  const { memory, descriptors } = context;
  const { fd_read, fd_write } = descriptorCalls(context);

  return {
    sock_accept(fd, flags, resultAt) {
      const socket = descriptors.get(fd);
      if (!(socket instanceof ListeningSocket)) return socket instanceof StreamSocket ? ERRNO.EINVAL : ERRNO.ENOTSOCK;
      memory.check(resultAt, 4);
      const stream = socket.listener.accept();
      if (stream === undefined) return socket.notReady();
      const accepted = new StreamSocket(stream);
      accepted.flags = flags & FD_FLAG.nonBlocking;
      return memory.write32(resultAt, descriptors.add(accepted));
    },
    sock_recv(fd, spansAt, count, flags, resultAt, resultFlagsAt) {
      streamOf(descriptors.get(fd));
      // The only flags are MSG_PEEK and MSG_WAITALL, and neither is supported.
      if (flags !== 0) return ERRNO.ENOTSUP;
      const errno = fd_read(fd, spansAt, count, resultAt);
      if (errno !== WOULD_BLOCK) memory.write(resultFlagsAt, new Uint8Array(2));
      return errno;
    },
    sock_send(fd, spansAt, count, _flags, resultAt) {
      streamOf(descriptors.get(fd));
      return fd_write(fd, spansAt, count, resultAt);
    },
    sock_shutdown(fd, how) {
      const socket = streamOf(descriptors.get(fd));
      if (how === 0 || how > (SHUT.read | SHUT.write)) throw new CallError('EINVAL');
      if (how & SHUT.read) socket.hasStoppedReading = true;
      if (how & SHUT.write) socket.stream.end();
    },
  } satisfies Partial<WasiCalls>;
}
