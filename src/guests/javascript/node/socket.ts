import { Duplex } from 'node:stream';
import { MAX_MESSAGE_BYTES } from '../../threads/channel.js';
import type { Connection, IoEvent } from '../calls.js';
import { withErrorCode } from './errors.js';
import { unknownHostError } from './host.js';
import type { EventLoop } from './loop.js';
import { CallFailure, errnoOf, type SyscallClient } from './system.js';
import { Timeout } from './timers.js';

export interface SocketOptions {
  readonly host?: string;
  readonly port?: number | string;
  readonly path?: string | null;
  readonly timeout?: number;
  readonly allowHalfOpen?: boolean;
  readonly signal?: AbortSignal;
}

type Done = (error?: Error | null) => void;

/**
 * Parses the arguments of `connect` and `listen`. They are an options object, a port and a host, or a path, optionally
 * followed by a callback.
 */
export function endpointOf(system: SyscallClient, args: readonly unknown[]): [SocketOptions, (() => void) | undefined] {
  const [first, second] = args;
  const isPath = typeof first === 'string' && Number.isNaN(Number(first));
  const plain = { port: typeof first === 'function' ? 0 : first, ...(typeof second === 'string' && { host: second }) };
  const options = (typeof first === 'object' && first !== null ? first : plain) as SocketOptions;
  if (isPath || options.path) system.refuse('uses a Unix socket, which the simulator does not offer', 'Use TCP.');
  return [options, args.findLast((arg) => typeof arg === 'function') as (() => void) | undefined];
}

export function networkError(code: string, syscall: string, where?: { address: string; port: number }): Error {
  const message = `${syscall} ${code}${where ? ` ${where.address}:${where.port}` : ''}`;
  return withErrorCode(new Error(message), code, { errno: errnoOf(code), syscall, ...where });
}

/** `net.Socket`, over a stream of the machine. */
export class SimulatedSocket extends Duplex {
  connecting = false;
  bytesRead = 0;
  bytesWritten = 0;
  timeout: number | undefined;
  localAddress: string | undefined;
  localPort: number | undefined;
  remoteAddress: string | undefined;
  remotePort: number | undefined;
  remoteFamily: string | undefined;
  readonly #system: SyscallClient;
  readonly #loop: EventLoop;
  #connection: Connection | undefined;
  /** Resumes a pending write or `end` once the stream accepts more data. */
  #resume: Done | undefined;
  #idle: Timeout | undefined;
  #isHeld = true;
  #resets = false;

  constructor(system: SyscallClient, loop: EventLoop, { allowHalfOpen = false, signal }: SocketOptions = {}) {
    super({ allowHalfOpen, emitClose: false, ...(signal && { signal }) });
    this.#system = system;
    this.#loop = loop;
  }

  get pending(): boolean {
    return this.connecting || !this.#connection;
  }

  get readyState(): string {
    if (this.connecting) return 'opening';
    if (this.readable) return this.writable ? 'open' : 'readOnly';
    return this.writable ? 'writeOnly' : 'closed';
  }

  get bufferSize(): number {
    return this.writableLength;
  }

  connect(...args: unknown[]): this {
    const [{ host, port, timeout }, connected] = endpointOf(this.#system, args);
    if (!(Number(port) >= 0 && Number(port) < 65_536))
      throw withErrorCode(new RangeError(`Port should be >= 0 and < 65536. Received ${port}.`), 'ERR_SOCKET_BAD_PORT');
    // As in Node, a socket that has closed can connect again.
    if (this.destroyed) (this as unknown as { _undestroy(): void })._undestroy();
    if (connected) this.once('connect', connected);
    if (timeout) this.setTimeout(timeout);
    this.connecting = true;
    const name = host || 'localhost';
    try {
      this.#attach(this.#system.call('connect', name, Number(port)), 'write');
    } catch (error) {
      if (!(error instanceof CallFailure)) throw error;
      const isKnown = /^[\d.]+$/.test(name) || this.#system.call('addressOf', name) !== undefined;
      const failure = isKnown
        ? networkError(error.code, 'connect', { address: name, port: Number(port) })
        : unknownHostError(name);
      this.#loop.complete(() => this.destroy(failure));
    }
    return this;
  }

  /** Takes over a connection that a server has accepted. */
  _accept(connection: Connection): void {
    this.#attach(connection, 'read');
  }

  address(): object {
    return this.#connection ? { address: this.localAddress, family: 'IPv4', port: this.localPort } : {};
  }

  setTimeout(ms: number, callback?: () => void): this {
    this.timeout = ms;
    this.#idle?.close();
    this.#idle =
      ms > 0 && !this.destroyed ? new Timeout(this.#loop, () => this.emit('timeout'), ms).unref() : undefined;
    if (callback) this[ms > 0 ? 'once' : 'off']('timeout', callback);
    return this;
  }

  setNoDelay(): this {
    return this;
  }

  setKeepAlive(): this {
    return this;
  }

  ref(): this {
    return this.#hold(true);
  }

  unref(): this {
    return this.#hold(false);
  }

  resetAndDestroy(): this {
    this.#resets = true;
    return this.destroy();
  }

  destroySoon(): void {
    if (this.writable) this.end();
    if (this.writableFinished) this.destroy();
    else this.once('finish', () => this.destroy());
  }

  override _read(): void {
    if (this.#connection && !this.connecting) this.#system.post('want', this.#connection.id, 'read');
  }

  override _writev(chunks: { chunk: Buffer }[], done: Done): void {
    this._write(Buffer.concat(chunks.map(({ chunk }) => chunk)), 'binary', done);
  }

  override _write(bytes: Buffer, encoding: BufferEncoding, done: Done): void {
    let sent = 0;
    try {
      if (!this.connecting) sent = this.#send(bytes);
    } catch (error) {
      if (!(error instanceof CallFailure)) throw error;
      done(networkError(error.code, 'write'));
      return;
    }
    if (sent === bytes.length) done();
    else this.#resume = (error) => (error ? done(error) : this._write(bytes.subarray(sent), encoding, done));
  }

  override _final(done: Done): void {
    if (this.connecting) {
      this.#resume = (error) => (error ? done(error) : this._final(done));
      return;
    }
    if (this.#connection) this.#system.post('end', this.#connection.id);
    done();
  }

  override _destroy(error: Error | null, done: Done): void {
    if (this.#connection) {
      this.#system.post('close', this.#connection.id, this.#resets ? 'reset' : 'close');
      this.#loop.handlers.delete(this.#connection.id);
    }
    this.#connection = undefined;
    this.connecting = false;
    this.#idle?.close();
    this.#hold(this.#isHeld);
    done(error);
    this.#loop.complete(() => {
      this.#proceed(error ?? networkError('ECANCELED', 'write'));
      this.emit('close', error !== null);
    });
  }

  /** @returns how many bytes the stream accepted; an event follows when it accepts more */
  #send(bytes: Buffer): number {
    if (!this.#connection) throw new CallFailure('EBADF');
    const { id } = this.#connection;
    const sent = this.#system.call('send', id, bytes.subarray(0, MAX_MESSAGE_BYTES));
    this.bytesWritten += sent;
    this.#idle?.refresh();
    if (sent < bytes.length) this.#system.post('want', id, 'write');
    return sent;
  }

  #attach(connection: Connection, want: 'read' | 'write'): void {
    const { id, local, remote } = connection;
    this.#connection = connection;
    Object.assign(this, { localAddress: local.host, localPort: local.port });
    Object.assign(this, { remoteAddress: remote.host, remotePort: remote.port, remoteFamily: 'IPv4' });
    this.#loop.handlers.set(id, (event) => this.#handle(event, connection));
    this.#system.post('want', id, want);
    this.#hold(this.#isHeld);
  }

  #hold(isHeld: boolean): this {
    this.#isHeld = isHeld;
    this.#loop.hold(this, isHeld && this.#connection !== undefined);
    return this;
  }

  #proceed(error?: Error): void {
    const resume = this.#resume;
    this.#resume = undefined;
    resume?.(error);
  }

  #handle(event: IoEvent, { remote }: Connection): void {
    this.#idle?.refresh();
    if (event.kind === 'failed') {
      const where = { address: remote.host, port: remote.port };
      this.destroy(this.connecting ? networkError(event.errno, 'connect', where) : networkError(event.errno, 'read'));
    } else if (event.kind === 'read') {
      this.bytesRead += event.bytes.length;
      // Keep reading. This includes the end of the stream, which would otherwise go unnoticed if nobody reads the
      // socket.
      if (this.push(event.bytes.length > 0 ? event.bytes : null) || event.bytes.length === 0) this.read(0);
    } else if (this.connecting) {
      this.connecting = false;
      this._read();
      this.#proceed();
      this.emit('connect');
      this.emit('ready');
    } else this.#proceed();
  }
}
