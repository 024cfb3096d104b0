import { EventEmitter } from 'node:events';
import { nextTick } from 'node:process';
import type { Connection } from '../calls.js';
import { withErrorCode } from './errors.js';
import type { EventLoop } from './loop.js';
import { endpointOf, networkError, SimulatedSocket, type SocketOptions } from './socket.js';
import { CallFailure, type SyscallClient } from './system.js';

type Listener = (...args: unknown[]) => void;

/** The part of `node:net` that the simulated `node:http` uses. */
export interface Net {
  readonly Server: new (options: SocketOptions) => EventEmitter & { close(closed?: () => void): void };
  readonly connect: (...args: unknown[]) => SimulatedSocket;
  readonly [other: string]: unknown;
}

/** What `node:net` offers. */
export function createNet(system: SyscallClient, loop: EventLoop): Net {
  class Socket extends SimulatedSocket {
    constructor(options?: SocketOptions) {
      super(system, loop, options);
    }
  }

  class Server extends EventEmitter {
    maxConnections: number | undefined;
    readonly #allowHalfOpen: boolean;
    #listener: { id: number; port: number; address: string } | undefined;
    #connections = 0;
    #isClosing = false;
    #isHeld = true;

    constructor(...args: unknown[]) {
      super();
      this.#allowHalfOpen = (args[0] as SocketOptions | undefined)?.allowHalfOpen ?? false;
      const connected = args.find((arg) => typeof arg === 'function');
      if (connected) this.on('connection', connected as Listener);
    }

    get listening(): boolean {
      return this.#listener !== undefined;
    }

    listen(...args: unknown[]): this {
      const [{ port = 0, host: address = '0.0.0.0' }, listening] = endpointOf(system, args);
      if (this.#listener) throw withErrorCode(new Error('The server listens already.'), 'ERR_SERVER_ALREADY_LISTEN');
      if (listening) this.once('listening', listening);
      try {
        this.#listener = { ...system.call('listen', Number(port)), address };
        loop.handlers.set(this.#listener.id, (event) => event.kind === 'accepted' && this.#accept(event.connection));
        nextTick(() => this.listening && this.emit('listening'));
      } catch (error) {
        if (!(error instanceof CallFailure)) throw error;
        nextTick(() => this.emit('error', networkError(error.code, 'listen', { address, port: Number(port) })));
      }
      return this.#hold(this.#isHeld);
    }

    address(): object | null {
      return this.#listener ? { address: this.#listener.address, family: 'IPv4', port: this.#listener.port } : null;
    }

    close(closed?: Listener): this {
      const error = this.#listener
        ? []
        : [withErrorCode(new Error('Server is not running.'), 'ERR_SERVER_NOT_RUNNING')];
      if (closed) this.once('close', () => closed(...error));
      if (this.#listener) {
        system.post('close', this.#listener.id);
        loop.handlers.delete(this.#listener.id);
      }
      this.#listener = undefined;
      this.#isClosing = true;
      this.#closeIfDrained();
      return this.#hold(this.#isHeld);
    }

    getConnections(callback: Listener): this {
      nextTick(callback, null, this.#connections);
      return this;
    }

    ref(): this {
      return this.#hold(true);
    }

    unref(): this {
      return this.#hold(false);
    }

    #hold(isHeld: boolean): this {
      this.#isHeld = isHeld;
      loop.hold(this, isHeld && this.listening);
      return this;
    }

    #accept(connection: Connection): void {
      if (this.#connections >= (this.maxConnections ?? Infinity)) {
        system.post('close', connection.id);
        return;
      }
      const socket = Object.assign(new Socket({ allowHalfOpen: this.#allowHalfOpen }), { server: this });
      socket._accept(connection);
      this.#connections++;
      socket.once('close', () => {
        this.#connections--;
        this.#closeIfDrained();
      });
      this.emit('connection', socket);
    }

    #closeIfDrained(): void {
      if (!this.#isClosing || this.#connections > 0) return;
      this.#isClosing = false;
      nextTick(() => this.emit('close'));
    }
  }

  const connect = (...args: unknown[]) => new Socket(endpointOf(system, args)[0]).connect(...args);
  return {
    Socket: callableWithoutNew(Socket),
    Stream: Socket,
    Server: callableWithoutNew(Server),
    connect,
    createConnection: connect,
    createServer: (...args: unknown[]) => new Server(...args),
    setDefaultAutoSelectFamily: () => {},
  };
}

/** Lets a class be called without `new`, as Node's own classes can be. */
export function callableWithoutNew<T extends new (...args: never[]) => object>(made: T): T {
  return new Proxy(made, { apply: (target, _this, args) => Reflect.construct(target, args) });
}
