import type { Address } from '../../../../../core/ports/requests.js';
import type { Listener, Stream, Streams } from '../../../../../core/ports/streams.js';
import { ANY } from './socket.js';

/** The connections that wait for one listening socket. */
export interface Backlog {
  readonly address: Address;
  readonly waiting: Stream[];
  onArrival(): void;
}

/**
 * Lets several sockets listen on one port at different addresses, although the simulator has only one listener per
 * port.
 */
export class Listeners {
  private readonly ports = new Map<number, { readonly listener: Listener; readonly backlogs: Set<Backlog> }>();

  constructor(private readonly streams: Streams) {}

  isTaken({ host, port }: Address): boolean {
    const others = [...(this.ports.get(port)?.backlogs ?? [])];
    return others.some(({ address }) => address.host === host || address.host === ANY || host === ANY);
  }

  add(backlog: Backlog): void {
    const { port } = backlog.address;
    const shared = this.ports.get(port) ?? { listener: this.streams.listen(port), backlogs: new Set() };
    this.ports.set(port, shared);
    shared.backlogs.add(backlog);
  }

  remove(backlog: Backlog): void {
    const { port } = backlog.address;
    const shared = this.ports.get(port);
    for (const stream of backlog.waiting.splice(0)) stream.reset();
    if (!shared?.backlogs.delete(backlog) || shared.backlogs.size > 0) return;
    shared.listener.close();
    this.ports.delete(port);
  }

  /**
   * Gives each new connection to the socket that listens on its address, or else to the port's first socket. So a
   * server that listens only on 127.0.0.1 gets all connections.
   */
  distribute(): void {
    for (const { listener, backlogs } of this.ports.values()) {
      for (let stream = listener.accept(); stream; stream = listener.accept()) {
        const { host } = stream.local;
        const all = [...backlogs];
        const backlog = all.find(({ address }) => address.host === host) ?? (all[0] as Backlog);
        backlog.waiting.push(stream);
        backlog.onArrival();
      }
    }
  }
}
