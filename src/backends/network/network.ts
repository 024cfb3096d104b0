import type { NodeId } from '../../core/kernel/ids.js';
import type { Random } from '../../core/kernel/random.js';
import type { Micros } from '../../core/kernel/units.js';
import type { Link } from '../../core/ports/faults.js';
import type { Scheduler, TimedEvent } from './event-queue.js';

/** The least and the greatest mean delay that a link may have without faults. */
type DelayRange = readonly [Micros, Micros];

/** A packet on a link: a message or a probe. It may arrive more than once. */
export abstract class Packet implements TimedEvent {
  constructor(private readonly link: NetworkLink) {}

  happen(): void {
    if (this.link.faults.cuts === 0) this.arrive();
  }

  protected abstract arrive(): void;
}

/** A packet that calls a function when it arrives. */
export class CallbackPacket extends Packet {
  constructor(
    link: NetworkLink,
    protected readonly arrive: () => void,
  ) {
    super(link);
  }
}

/** The faults in force on a link. Each fault adds its part and removes it again. */
export interface LinkFaults {
  cuts: number;
  readonly losses: number[];
  readonly duplications: number[];
  readonly reorderings: { readonly probability: number; readonly byUs: Micros }[];
  readonly delays: { readonly meanUs: Micros; readonly jitterUs: Micros }[];
}

/**
 * One direction of one connection. Without faults it keeps the order and loses nothing, like TCP. A cut loses the
 * packets in flight.
 */
export class NetworkLink {
  readonly faults: LinkFaults = { cuts: 0, losses: [], duplications: [], reorderings: [], delays: [] };
  readonly meanDelayUs: Micros;
  /** Number of changes to its faults. */
  revision = 0;
  private readonly name: string;
  private readonly random: Random;
  /**
   * Arrival time of the last packet that was not reordered. Later packets are not scheduled before it, so the link
   * stays FIFO unless a fault reorders them.
   */
  private horizonUs: Micros = 0;
  /** Whether any fault other than a cut is in force. Keeps the common case fast. */
  private disturbed = false;

  constructor(
    private readonly scheduler: Scheduler,
    readonly link: Link,
    random: Random,
    meanDelayUs: DelayRange,
  ) {
    this.name = `${link.from}→${link.to}`;
    this.random = random;
    this.meanDelayUs = random.int(...meanDelayUs);
  }

  toString(): string {
    return this.name;
  }

  /** Whether no packet can arrive. */
  get isSilent(): boolean {
    return this.faults.cuts > 0 || this.faults.losses.includes(1);
  }

  /** The longest delay without faults. */
  get maxDelayUs(): Micros {
    return 2 * this.meanDelayUs;
  }

  /** The longest delay with all faults in force. */
  get maxDisturbedDelayUs(): Micros {
    const { delays, duplications, reorderings } = this.faults;
    return (
      this.maxDelayUs +
      delays.reduce((sum, { meanUs, jitterUs }) => sum + meanUs + jitterUs, 0) +
      reorderings.reduce((longest, { byUs }) => Math.max(longest, 2 * byUs), 0) +
      duplications.length * this.maxDelayUs
    );
  }

  /** Call after every change of `faults`. Packets in flight keep their arrival times. */
  changed(): void {
    const { losses, duplications, reorderings, delays } = this.faults;
    this.disturbed = losses.length + duplications.length + reorderings.length + delays.length > 0;
    this.horizonUs = 0;
    this.revision++;
  }

  transmit(packet: Packet): void {
    if (this.faults.cuts > 0) return;
    if (this.disturbed) this.transmitDisturbed(packet);
    else this.inOrder(packet, this.drawDelayUs());
  }

  private transmitDisturbed(packet: Packet): void {
    const { random } = this;
    const { losses, duplications, reorderings, delays } = this.faults;
    if (losses.some((probability) => random.chance(probability))) return;
    let delayUs = this.drawDelayUs();
    for (const { meanUs, jitterUs } of delays) delayUs += meanUs + random.int(-jitterUs, jitterUs);
    const held = reorderings.find(({ probability }) => random.chance(probability));
    if (held) {
      this.scheduler.at(this.scheduler.nowUs + delayUs + random.int(Math.ceil(held.byUs / 2), 2 * held.byUs), packet);
    } else this.inOrder(packet, delayUs);
    for (const probability of duplications) {
      if (random.chance(probability)) this.inOrder(packet, delayUs + this.drawDelayUs());
    }
  }

  private inOrder(packet: Packet, delayUs: Micros): void {
    const timeUs = Math.max(this.scheduler.nowUs + delayUs, this.horizonUs);
    this.horizonUs = timeUs;
    this.scheduler.at(timeUs, packet);
  }

  /**
   * Draws a delay between half and twice the mean, skewed to the right. It uses only arithmetic that gives the same
   * result on every machine.
   */
  private drawDelayUs(): Micros {
    const uniform = this.random.float();
    return Math.round(this.meanDelayUs * (0.5 + 1.5 * uniform * uniform));
  }
}

/** All links of a cluster. */
export class LinkNetwork {
  private readonly links = new Map<NodeId, Map<NodeId, NetworkLink>>();

  constructor(
    private readonly scheduler: Scheduler,
    nodes: readonly NodeId[],
    private readonly random: Random,
    meanDelayUs: DelayRange,
  ) {
    for (const node of nodes) this.add(node, meanDelayUs);
  }

  /** Links a machine with all earlier ones. */
  add(machine: NodeId, meanDelayUs: DelayRange): void {
    const linkOf = (from: NodeId, to: NodeId) =>
      new NetworkLink(this.scheduler, { from, to }, this.random.fork(`${from}→${to}`), meanDelayUs);
    for (const [other, links] of this.links) links.set(machine, linkOf(other, machine));
    this.links.set(machine, new Map([...this.links.keys()].map((other) => [other, linkOf(machine, other)])));
  }

  /** Looks up these links. Links that the cluster does not have are left out. */
  linksOf(links: readonly Link[]): NetworkLink[] {
    return links.flatMap(({ from, to }) => this.link(from, to) ?? []);
  }

  /** The link between two nodes; undefined for unknown nodes, and from a node to itself. */
  link(from: NodeId, to: NodeId): NetworkLink | undefined {
    return this.links.get(from)?.get(to);
  }
}
