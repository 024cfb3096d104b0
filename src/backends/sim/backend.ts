import { nodeTraitsOf } from '../../contracts/node-traits.js';
import type { Abilities, HostedNode, System } from '../../contracts/system.js';
import { SIMULATED_TRAITS } from '../../contracts/traits.js';
import type { OptionValues } from '../../contracts/upgrades.js';
import type { NodeStatus } from '../../history/events.js';
import type { TraceEvent, TraceStep } from '../../history/trace.js';
import { eventOfStep } from '../../history/trace-codec.js';
import { AssayError } from '../../kernel/errors.js';
import type { NodeId } from '../../kernel/ids.js';
import type { Micros } from '../../kernel/units.js';
import { RunKeys } from '../../node/keys/run-keys.js';
import type { Clock } from '../../ports/clock.js';
import type { Faults, Link } from '../../ports/faults.js';
import type { Identities } from '../../ports/keys.js';
import type { AddressOf, Requests } from '../../ports/requests.js';
import type { Backend, Cluster, ClusterOptions } from '../cluster.js';
import { LinkNetwork } from '../network/network.js';
import { runsElsewhere } from '../runs-elsewhere.js';
import { abilitiesFor, cannotRun } from './abilities.js';
import { HarnessClock } from './clocks.js';
import { crashEvent } from './crash-event.js';
import { SimFaults } from './faults/faults.js';
import { type CreateProtocol, SimNode } from './node.js';
import { createProtocol, createWatchedProtocol } from './process-protocol.js';
import { SimRequests } from './requests.js';
import { traceEvent } from './trace-event.js';
import { World } from './world.js';

/**
 * Range of the links' mean one-way delays, as between data centres of one city. At 200 operations a second, several
 * operations arrive during one round trip and sync, so protocols can batch them.
 */
const MEAN_DELAY_US: readonly [Micros, Micros] = [2000, 5000];

/** Nodes start within this time, each at its own microsecond. */
const BOOT_SPREAD_US = 5000;

/**
 * Clusters in one process and in virtual time: a minute takes a fraction of a second, and a seed replays a run exactly.
 */
export const simBackend: Backend = {
  name: 'sim',
  traits: SIMULATED_TRAITS,

  async abilities(system: System): Promise<Abilities> {
    return abilitiesFor(system);
  },

  async unavailable() {
    return undefined;
  },

  async start(options: ClusterOptions): Promise<Cluster> {
    const { system } = options;
    const { hosted } = nodeTraitsOf(system);
    if (!hosted) throw new AssayError('unsupported', cannotRun(system), runsElsewhere(system).wayOut);
    return new SimCluster(options, hosted);
  },
};
// A program's copy under another name may start any cluster, so it has only the traits that it declares itself.
Object.defineProperty(simBackend, 'traits', { enumerable: false });

class SimCluster implements Cluster {
  readonly nodes: readonly NodeId[];
  readonly clock: Clock;
  readonly requests: Requests;
  readonly address: AddressOf = () => {
    throw new AssayError(
      'plugin',
      'nodes in the simulator have no addresses',
      'Use `requests`, or run the system in Docker: --backend docker.',
    );
  };
  readonly faults: Faults;
  readonly identities?: Identities;
  readonly facts: Readonly<Record<string, string>>;
  private readonly ownRequests: SimRequests;
  private readonly world = new World();
  private readonly simNodes = new Map<NodeId, SimNode>();
  private disposed = false;

  constructor(
    private readonly options: ClusterOptions,
    node: HostedNode,
  ) {
    const { nodes, random, systemOptions } = options;
    const { world, simNodes } = this;
    const network = new LinkNetwork(world, nodes, random.fork('network'), MEAN_DELAY_US);
    const toEvent = options.system.ownSteps?.(systemOptions as OptionValues) ? eventOfStep : traceEvent;
    const events = {
      trace(id: NodeId, step: TraceStep): void {
        let event: TraceEvent;
        try {
          event = toEvent(world.nowUs, id, step);
        } catch (error) {
          // Thrown here, it would be a crash of the node, and so a violation.
          world.at(world.nowUs, {
            happen() {
              throw error;
            },
          });
          return;
        }
        options.onTrace?.(event);
      },
      crash: (id: NodeId, error: Error) => options.onCrash?.(crashEvent(world.nowUs, id, error)),
      send: (link: Link, message: unknown) => options.onSend?.(world.nowUs, link, message),
      note: options.onNote,
    };
    const keys = node.keys ? new RunKeys(random.fork('keys'), nodes) : undefined;
    if (keys) this.identities = keys;
    for (const id of nodes) {
      const own = random.fork(id);
      const keyring = keys?.keyring(id);
      const create: CreateProtocol = (incarnation, nodeOptions, onStray) => {
        const plain = () =>
          node.create({
            id,
            nodes,
            random: own.fork(`process ${incarnation}`),
            options: nodeOptions,
            ...(keyring && { keys: keyring }),
          });
        return options.isUsers ? createWatchedProtocol(plain, world, onStray) : createProtocol(plain);
      };
      const simNode = new SimNode(world, id, network, simNodes, own, create, systemOptions as OptionValues, events);
      simNodes.set(id, simNode);
      world.at(own.fork('boot').int(0, BOOT_SPREAD_US), { happen: () => simNode.boot() });
    }
    this.nodes = nodes;
    this.clock = new HarnessClock(world);
    this.ownRequests = new SimRequests(world, simNodes, random.fork('clients'));
    this.requests = this.ownRequests.ofClients;
    this.faults = new SimFaults(world, this.clock, simNodes, network, this.ownRequests, abilitiesFor(options.system), {
      system: options.system,
      nodes,
      clock: this.clock,
      calmFromUs: options.calmFromUs ?? (() => 0),
      requests: this.ownRequests,
      address: this.address,
    });
    this.facts = {
      clock: 'virtual time',
      links: 'mean one-way delay of 2 to 5 ms, different for each link',
      disks: 'a sync takes 1 to 3 ms',
    };
  }

  status(node: NodeId): Promise<NodeStatus> {
    return this.options.system.status(this.ownRequests, node, this.nodes, this.address);
  }

  run<T>(main: () => Promise<T>): Promise<T> {
    return this.world.run(main, this.options.signal);
  }

  bugEffects(): Record<NodeId, number> {
    const counted = [...this.simNodes].filter(([, node]) => node.bugEffects !== undefined);
    return Object.fromEntries(counted.map(([id, node]) => [id, node.bugEffects ?? 0]));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.disposed) return;
    this.disposed = true;
    for (const node of this.simNodes.values()) node.stop();
  }
}
