import type { NodeId } from '../../../core/kernel/ids.js';
import { appendTo, getOrAdd } from '../../../core/kernel/maps.js';
import { originalOf, twinOf } from '../../../core/ports/traitors.js';
import { TwinReachability } from '../twins/sides.js';
import { CLIENTS_HOST, TcpHost } from './host.js';
import type { Socket } from './socket.js';

type Pair = readonly [original: TcpHost, twin: TcpHost];

/**
 * Leads each connection to one of two twins, which share an address. The simulator cannot tell the clients on one machine
 * apart, so it shares out their connections.
 */
export class TwinRoutes {
  readonly sides: TwinReachability;
  private readonly pairs = new Map<NodeId, Pair>();
  /** Each pair takes its own turns. Otherwise a client that asks two traitors would always get the same two machines. */
  private readonly turns = new Map<Pair, number>();
  private readonly byDatagrams = new Map<string, TcpHost>();

  constructor(private readonly nodes: readonly NodeId[]) {
    this.sides = new TwinReachability(nodes);
    this.sides.onChange = (traitor) => this.resetMisled(traitor);
  }

  /** The host of a node's twin. */
  twinHost(original: TcpHost): TcpHost {
    const { name, address } = original;
    return getOrAdd(this.pairs, name, (): Pair => [original, new TcpHost(name, address, twinOf(name))])[1];
  }

  /** The host at which a new connection to this port of `to` arrives. */
  reachedByConnection(from: TcpHost, to: TcpHost, port: number): TcpHost {
    return this.reached(from, to, (pair) => {
      const source = key(from.machine, port);
      const [ofOriginal = 0, ofTwin = 0] = pair.map((host) => this.clientsOf(host).get(source)?.length);
      return ofOriginal === ofTwin ? this.nextInTurn(pair) : pair[ofTwin < ofOriginal ? 1 : 0];
    });
  }

  /** The host at which a datagram from this port of `from` arrives. A client's socket stays with one twin. */
  reachedByDatagram(from: TcpHost, to: TcpHost, port: number): TcpHost {
    return this.reached(from, to, (pair) =>
      getOrAdd(this.byDatagrams, `${key(from.machine, port)} ${to.name}`, () => this.nextInTurn(pair)),
    );
  }

  /** Whether a packet that has come this far is let in. */
  admits(from: string, to: string): boolean {
    return from === to || this.isClient(from) || this.isClient(to) || this.sides.meet(from, to);
  }

  /** @param share chooses for a client, while the clients are shared out */
  private reached(from: TcpHost, to: TcpHost, share: (pair: Pair) => TcpHost): TcpHost {
    const pair = from === to ? undefined : this.pairs.get(to.name);
    if (!pair) return to;
    const { sides } = this;
    const machine = this.isClient(from.machine)
      ? sides.reachedByClients(to.name)
      : sides.reached(from.machine, to.name);
    return machine === undefined ? share(pair) : pair[machine === to.name ? 0 : 1];
  }

  private nextInTurn(pair: Pair): TcpHost {
    const turn = this.turns.get(pair) ?? 0;
    this.turns.set(pair, turn + 1);
    return pair[turn % 2 === 0 ? 1 : 0];
  }

  private resetMisled(traitor: NodeId): void {
    const pair = this.pairs.get(traitor);
    if (!pair) return;
    // The sides of one traitor decide whom the twins of the others reach.
    for (const { machine, sockets } of [...this.pairs.values()].flat()) {
      for (const socket of sockets) if (!this.admits(machine, socket.farMachine)) socket.sever();
    }
    if (this.sides.hasTwin(traitor)) this.shareClients(pair, this.sides.reachedByClients(traitor));
  }

  /**
   * Resets the connections that a twin has beyond half. A client's library may take seconds to reconnect, so the others
   * stay. The harness's own all go to the `only` twin, if there is one, so that a status tells about it.
   */
  private shareClients(pair: Pair, only: string | undefined): void {
    const [ofOriginal, ofTwin] = [this.clientsOf(pair[0]), this.clientsOf(pair[1])];
    for (const [{ machine }, own, others] of [
      [pair[0], ofOriginal, ofTwin],
      [pair[1], ofTwin, ofOriginal],
    ] as const) {
      for (const [source, sockets] of machine === only ? [] : own) {
        const half = Math.ceil((sockets.length + (others.get(source)?.length ?? 0)) / 2);
        const kept = only !== undefined && sockets[0]?.farMachine === CLIENTS_HOST ? 0 : half;
        for (const socket of sockets.slice(kept)) socket.sever();
      }
    }
  }

  /** The open connections with clients, by their machine and the host's port. */
  private clientsOf({ sockets }: TcpHost): Map<string, Socket[]> {
    const bySource = new Map<string, Socket[]>();
    for (const socket of sockets) {
      const { farMachine, local, error, hasPeerEnded } = socket;
      if (this.isClient(farMachine) && !error && !hasPeerEnded) appendTo(bySource, key(farMachine, local.port), socket);
    }
    return bySource;
  }

  private isClient(machine: string): boolean {
    return !this.nodes.includes(originalOf(machine));
  }
}

function key(machine: string, port: number): string {
  return `${machine} ${port}`;
}
