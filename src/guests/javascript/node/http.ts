import type * as Http from 'node:http';
import type { Duplex } from 'node:stream';
import { nodeModule } from './globals-snapshot.js';
import { callableWithoutNew, type Net } from './net.js';

/** What `node:http` offers: Node's own parser and messages, over simulated sockets. */
export function createHttp(net: Net): object {
  const real = nodeModule<typeof Http>('http');

  /**
   * An HTTP server over simulated sockets. It borrows the settings and the connection handler of a real `http.Server`.
   * That server never listens, since listening would start a real timer.
   */
  class Server extends net.Server {
    timeout = 0;
    /** For each connection, the number of requests that have no answer yet. */
    readonly #open = new Map<Duplex, number>();

    constructor(...args: unknown[]) {
      super({ allowHalfOpen: true });
      const model = new real.Server(typeof args[0] === 'object' ? (args[0] as Http.ServerOptions) : {});
      for (const key of Reflect.ownKeys(model)) if (!(key in this)) Reflect.set(this, key, Reflect.get(model, key));
      this.on('connection', (socket: Duplex) => {
        this.#open.set(socket, 0);
        socket.once('close', () => this.#open.delete(socket));
      });
      this.on('connection', model.listeners('connection')[0] as () => void);
      const handler = args.find((arg) => typeof arg === 'function');
      if (handler) this.on('request', handler as () => void);
    }

    override emit(event: string | symbol, ...args: unknown[]): boolean {
      const [request, response] = args as [Http.IncomingMessage, unknown];
      if (event === 'upgrade' || event === 'connect') this.#count(request.socket, 1);
      if (response instanceof real.ServerResponse) {
        // Omit the `Date` header, which Node would take from the real clock.
        response.sendDate = false;
        const { socket } = request;
        this.#count(socket, 1);
        response.once('finish', () => this.#count(socket, -1));
      }
      return super.emit(event, ...args);
    }

    setTimeout(ms: number, callback?: () => void): this {
      this.timeout = ms;
      return callback ? this.on('timeout', callback) : this;
    }

    override close(closed?: () => void): this {
      this.closeIdleConnections();
      super.close(closed);
      return this;
    }

    closeIdleConnections(): void {
      for (const [socket, requests] of this.#open) if (requests === 0) socket.destroy();
    }

    closeAllConnections(): void {
      for (const socket of this.#open.keys()) socket.destroy();
    }

    #count(socket: Duplex, change: number): void {
      if (this.#open.has(socket)) this.#open.set(socket, (this.#open.get(socket) as number) + change);
    }
  }

  // Make all agents, including those of libraries, connect over simulated sockets. `GlobalsSnapshot` restores the original
  // function.
  Object.assign(real.Agent.prototype, { createConnection: net.connect });
  real.globalAgent = new real.Agent({ keepAlive: true, scheduling: 'lifo', timeout: 5000 });
  const { Agent, ClientRequest, request, get, globalAgent } = real;
  const createServer = (...args: unknown[]) => new Server(...args);
  return { Server: callableWithoutNew(Server), createServer, Agent, ClientRequest, request, get, globalAgent };
}
