import { appendTo } from '../../../core/kernel/maps.js';
import type { TcpHost } from './host.js';
import type { Socket } from './socket.js';

/** The clients' open connections that carry no request. */
export class IdleConnections {
  private readonly byPort = new Map<string, { readonly socket: Socket; readonly outages: number }[]>();

  /** Takes the socket from its owner. */
  keep(host: TcpHost, socket: Socket): void {
    socket.owner = { defer: (happen) => happen(), wake: () => {} };
    appendTo(this.byPort, `${host.name}:${socket.remote.port}`, { socket, outages: host.outages });
  }

  /**
   * The latest connection that the host still has. One that it has lost with its power is dropped too, as keep-alive
   * probes would do: a request on it would have an unknown outcome, and so weaken the history.
   */
  take(host: TcpHost, port: number): Socket | undefined {
    const idle = this.byPort.get(`${host.name}:${port}`) ?? [];
    for (let last = idle.pop(); last; last = idle.pop()) {
      if (!last.socket.isReadable && host.hasPower && last.outages === host.outages) return last.socket;
      last.socket.close();
    }
    return undefined;
  }
}
