import { createHost } from '../../consensus/node/create-host.js';
import type { Host, HostRequest, Respond } from '../../consensus/node/host.js';
import { WAL_FILE } from '../../consensus/node/wal.js';
import type { Protocol } from '../../core/contracts/protocol.js';
import type { OptionValues } from '../../core/contracts/upgrades.js';
import { factsOfRaft } from '../../core/history/raft/facts.js';
import type { PartialMessage } from '../../core/history/raft/schema.js';
import { isRuntimeError } from '../../core/history/runtime-errors.js';
import type { TraceStep } from '../../core/history/trace.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Random } from '../../core/kernel/random.js';
import { asError, tryOrUndefined } from '../../core/kernel/thrown.js';
import type { Link, PowerDamage } from '../../core/ports/faults.js';
import type { Network } from '../../core/ports/network.js';
import { CallbackPacket, type LinkNetwork, type NetworkLink, Packet } from '../network/network.js';
import type { FlippedBit } from './files/file.js';
import { HostedNodeDisk } from './files/host-disk.js';
import { WriteFailure } from './files/write-failure.js';
import { SimNode } from './node.js';
import { unwrappedProtocol } from './process-protocol.js';
import type { StormWatch } from './storm-watch.js';
import type { OnArrival } from './wiretap.js';
import type { World } from './world.js';

/** Callbacks from a simulated machine to its cluster. */
export interface NodeCallbacks {
  trace(node: NodeId, step: TraceStep): void;
  /** The process threw an error and ended. */
  crash(node: NodeId, error: Error): void;
  send?(link: Link, message: unknown): void;
  note(text: string): void;
  /** The process gave up because a fault had broken its disk. `how` follows the node's name. */
  stopForDisk(node: NodeId, how: string, error: Error): void;
  readonly storms: StormWatch;
}

/** Creates the protocol of a process. `onStray` crashes that process. */
export type CreateProtocol = (
  incarnation: number,
  options: OptionValues,
  onStray: (error: unknown) => void,
) => Protocol<unknown>;

/** A machine whose process is a protocol in Assay's host. */
export class HostedSimNode extends SimNode {
  private readonly files = new HostedNodeDisk(this.disk, this);
  private host: Host | undefined;
  private protocol: Protocol<unknown> | undefined;
  private bugEffectsBefore = 0;
  private receive: (from: NodeId, message: unknown) => void = () => {};
  private isReceiving = false;
  private isStopped = false;

  constructor(
    private readonly world: World,
    id: NodeId,
    private readonly network: LinkNetwork,
    /** All nodes of the cluster, including this one after its construction. */
    private readonly peers: ReadonlyMap<NodeId, HostedSimNode>,
    random: Random,
    private readonly createProtocol: CreateProtocol,
    options: OptionValues,
    private readonly events: NodeCallbacks,
  ) {
    super(world, id, random, options);
  }

  get alive(): boolean {
    return this.host !== undefined;
  }

  /** For a debugger. Undefined while the node is down. */
  get ownProtocol(): Protocol<unknown> | undefined {
    return this.host && this.protocol && unwrappedProtocol(this.protocol);
  }

  override get bugEffects(): number | undefined {
    const own = bugEffectsOf(this.protocol);
    // Report the earlier processes' count even if this one has none: they may have had the bug enabled, although the
    // current options do not.
    return own === undefined && this.bugEffectsBefore === 0 ? undefined : this.bugEffectsBefore + (own ?? 0);
  }

  boot(): void {
    if (this.host) return;
    const { id, events } = this;
    this.incarnation++;
    this.bugEffectsBefore = this.bugEffects ?? 0;
    const { incarnation } = this;
    let hasCrashed = false;
    const crash = (error: Error) => {
      if (!hasCrashed) events.crash(id, error);
      hasCrashed = true;
    };
    const isCurrent = () => this.incarnation === incarnation;
    this.protocol = this.createProtocol(incarnation, this.options, (error) => {
      if (this.isStopped) return;
      // If the process is already dead, only report the crash: a real timer may fire after its process was killed in
      // virtual time.
      if (isCurrent()) this.host?.die(error);
      else crash(asError(error));
    });
    this.host = createHost(this.protocol, {
      clock: this.clock,
      network: this.connect(),
      disk: this.files,
      options: this.options,
      trace: (step) => events.trace(id, step),
      note: (text) => events.note(`${id}: ${text}`),
      refuse: (error) => {
        if (this.disk.isDamaged && !isRuntimeError(error.name)) events.stopForDisk(id, 'refuses to serve', error);
        else events.crash(id, error);
      },
      fatal: (error) => {
        if (!isCurrent()) return;
        // Only the host uses the disk, so the protocol's own errors never come from there.
        if (error instanceof WriteFailure) events.stopForDisk(id, 'stopped', error);
        else crash(error);
        this.kill();
      },
    });
    this.host.boot();
    if (this.plan) this.host?.turn(this.plan);
  }

  receiveMessage(from: NodeId, message: unknown): void {
    this.isReceiving = true;
    this.receive(from, message);
    this.isReceiving = false;
  }

  handleRequest(request: HostRequest, respond: Respond): void {
    this.host?.handle(request, respond);
  }

  override losePower(damage: readonly PowerDamage[] = []): number {
    // Close the files even if no process runs, because closing draws a random number and stored schedules depend on
    // that draw.
    if (!this.alive) this.files.close();
    // The host's own log must withstand all that POSIX allows.
    return super.losePower([...damage, 'appends']);
  }

  /** Writes the file under its base name, because a hosted node's files have no folders. */
  override putFile(path: string, text: string): void {
    super.putFile(path.slice(path.lastIndexOf('/') + 1), text);
  }

  flipBit(): FlippedBit | undefined {
    return this.files.flipBit(WAL_FILE);
  }

  terminate(): void {
    this.deliver({ handle: () => this.host?.stop(() => this.kill()) });
  }

  stop(): void {
    this.isStopped = true;
    this.host?.stop(() => {});
  }

  protected override followPlan(): void {
    this.host?.turn(this.plan);
  }

  protected endProcess(): void {
    this.host = undefined;
    this.files.close();
    // Drop incoming messages: the next process may reject its disk and never listen.
    this.receive = () => {};
  }

  private connect(): Network<unknown> {
    const routes = new Map<NodeId, Route>();
    for (const to of this.peers.values()) {
      const link = this.network.link(this.id, to.id);
      if (link) routes.set(to.id, { link, to });
    }
    return {
      send: (id, message) => {
        const route = routes.get(id);
        if (route === undefined) return;
        if (!this.isReceiving) this.events.storms.cause();
        else if (!this.events.storms.answer(this.id)) return;
        this.events.send?.(route.link.link, message);
        const { link } = route;
        const onArrival = this.world.wiretap?.({ ...link.link, link }, { kind: 'message', content: message });
        const packet = new Message(route, message, onArrival);
        const { gate } = this.world;
        if (!gate) return link.transmit(packet);
        gate.wire.note(factsOfRaft(message as PartialMessage));
        const guarded = gate.guarding(
          link.link,
          () => route.to.alive,
          () => packet.arrive(),
        );
        link.transmit(new CallbackPacket(link, guarded));
      },
      onReceive: (receive) => {
        this.receive = receive;
      },
    };
  }
}

/**
 * The protocol's count of bug effects. An error from `status` is ignored here, because the node crashes on it when the
 * host calls `status`.
 */
function bugEffectsOf(protocol: Protocol<unknown> | undefined): number | undefined {
  return tryOrUndefined(() => protocol?.status().bugEffects);
}

interface Route {
  readonly link: NetworkLink;
  readonly to: HostedSimNode;
}

class Message extends Packet {
  constructor(
    private readonly route: Route,
    private readonly message: unknown,
    private readonly onArrival: OnArrival | undefined,
  ) {
    super(route.link);
  }

  arrive(): void {
    this.onArrival?.(this.route.to.alive);
    this.route.to.deliver(this);
  }

  handle(): void {
    this.route.to.receiveMessage(this.route.link.link.from, this.message);
  }
}
