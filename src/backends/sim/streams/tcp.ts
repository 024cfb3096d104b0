import type { NodeId } from '../../../core/kernel/ids.js';
import type { Random } from '../../../core/kernel/random.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { Link } from '../../../core/ports/faults.js';
import type { Address } from '../../../core/ports/requests.js';
import { SystemError } from '../../../core/ports/system-error.js';
import { type LinkNetwork, type NetworkLink, Packet } from '../../network/network.js';
import type { World } from '../world.js';
import { Socket } from './socket.js';

/** The host of the run's clients. Link faults do not affect its connections to the nodes. */
export const CLIENTS = 'clients';

export const LOOPBACK = '127.0.0.1';
const OWN_NAMES = /^(localhost|127\.\d+\.\d+\.\d+|0\.0\.0\.0|::1?|)$/;
const FIRST_FREE_PORT = 32_768;

/** One-way delays of connections that cross no link between nodes. */
const DELAY_US = { loopback: [20, 50], clients: [300, 1000] } as const;

/**
 * How long a connection survives a stall: each connection draws one of these. Linux waits 15 minutes, but firewalls,
 * proxies and keep-alives end connections much sooner.
 */
const PATIENCES_US: readonly Micros[] = [2e6, 5e6, 15e6, 900e6, 900e6];

/** The TCP stack of one machine. */
export class Host {
  /** The callback that accepts a connection, by port. */
  readonly listeners = new Map<number, (socket: Socket) => void>();
  /** The callback that receives a UDP datagram, by port. */
  readonly mailboxes = new Map<number, (from: Address, bytes: Uint8Array) => void>();
  hasPower = true;
  /** The number of its power failures. */
  outages = 0;
  private ports = 0;

  constructor(
    readonly name: string,
    readonly address: string,
  ) {}

  freePort(): number {
    return FIRST_FREE_PORT + (this.ports++ % FIRST_FREE_PORT);
  }
}

/** The connections of a cluster. Their packets cross the same links as other messages, and meet the same faults. */
export class Tcp {
  private readonly hosts = new Map<string, Host>();

  constructor(
    private readonly world: World,
    private readonly network: LinkNetwork,
    nodes: readonly NodeId[],
    private readonly random: Random,
    private readonly onSend: (link: Link, bytes: Uint8Array) => void,
  ) {
    for (const [at, name] of [...nodes, CLIENTS].entries()) {
      const host = new Host(name, `10.0.0.${at + 1}`);
      this.hosts.set(name, host).set(host.address, host);
    }
  }

  /** Gives a node additional names. If several nodes share a name, it resolves to the first. */
  alias(node: NodeId, names: readonly string[]): void {
    for (const name of names) if (!this.hosts.has(name)) this.hosts.set(name, this.hosts.get(node) as Host);
  }

  /** @param name a host's name or address */
  host(name: string): Host | undefined {
    return this.hosts.get(name);
  }

  /** The addresses of the nodes and of their clients, by name. */
  get addresses(): ReadonlyMap<string, string> {
    return new Map([...this.hosts].flatMap(([name, { address }]) => (name === address ? [] : [[name, address]])));
  }

  /** The address at which `from` reaches the host with this name. */
  addressOf(from: Host, name: string): string | undefined {
    return OWN_NAMES.test(name) ? LOOPBACK : (this.hosts.get(name) ?? (name === from.name ? from : undefined))?.address;
  }

  /** @throws SystemError if the cluster has no such host */
  connect(from: Host, target: Address, owner: Socket['owner']): Socket {
    const address = this.addressOf(from, target.host);
    if (address === undefined) throw new SystemError('EHOSTUNREACH');
    const to = this.hosts.get(address) ?? from;
    const near = { host: address === LOOPBACK ? LOOPBACK : from.address, port: from.freePort() };
    const far = { host: address, port: target.port };
    const [least, most] = DELAY_US[from === to ? 'loopback' : 'clients'];
    const delayUs = this.random.int(least, most);
    const socket = this.socket(from, to, near, far, delayUs);
    socket.owner = owner;
    socket.connect(this.socket(to, from, far, near, delayUs), (accepted) => {
      const listener = to.listeners.get(far.port);
      listener?.(accepted);
      return listener !== undefined;
    });
    return socket;
  }

  /** Sends a UDP datagram. It may be lost, duplicated or delayed. */
  sendDatagram(from: Host, port: number, target: Address, bytes: Uint8Array): void {
    const to = this.hosts.get(target.host) ?? from;
    const sender = { host: target.host === LOOPBACK ? LOOPBACK : from.address, port };
    const arrive = () => to.mailboxes.get(target.port)?.(sender, bytes);
    this.carry(this.network.link(from.name, to.name), DELAY_US.loopback[0], arrive, bytes);
  }

  private carry(link: NetworkLink | undefined, delayUs: Micros, arrive: () => void, bytes?: Uint8Array): void {
    if (link && bytes) this.onSend(link.link, bytes);
    if (link) link.transmit(new TcpPacket(link, arrive));
    else this.world.at(this.world.nowUs + delayUs, { happen: arrive });
  }

  private socket(host: Host, other: Host, local: Address, remote: Address, delayUs: Micros): Socket {
    const { world } = this;
    const { outages } = host;
    const link = this.network.link(host.name, other.name);
    return new Socket({
      world,
      local,
      remote,
      patienceUs: this.random.pick(PATIENCES_US),
      transmit: (arrive, bytes) => this.carry(link, delayUs, arrive, bytes),
      power: () => (host.hasPower ? (host.outages === outages ? 'on' : 'forgot') : 'off'),
    });
  }
}

class TcpPacket extends Packet {
  constructor(
    link: NetworkLink,
    protected readonly arrive: () => void,
  ) {
    super(link);
  }
}
