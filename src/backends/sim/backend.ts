import type { CheckResult } from '../../core/contracts/checker.js';
import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { Abilities, System } from '../../core/contracts/system.js';
import { SIMULATED_TRAITS } from '../../core/contracts/traits.js';
import type { NodeStatus } from '../../core/history/events.js';
import { AssayError } from '../../core/kernel/errors.js';
import { type NodeId, nodeIds } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';
import type { Clock } from '../../core/ports/clock.js';
import type { Functions } from '../../core/ports/functions.js';
import type { Identities } from '../../core/ports/keys.js';
import type { AddressOf, Requests } from '../../core/ports/requests.js';
import { readText } from '../../core/reading/read-text.js';
import type { Backend, Cluster, ClusterOptions } from '../cluster.js';
import { LinkNetwork } from '../network/network.js';
import { abilitiesFor } from './abilities.js';
import { HarnessClock } from './clocks.js';
import { SimFaults } from './faults/faults.js';
import { hostedNodes } from './hosted-nodes.js';
import type { SimNode } from './node.js';
import type { Population, Surroundings } from './population.js';
import { SimRequests } from './requests.js';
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

  async abilities(system, wanted, systemOptions): Promise<Abilities> {
    const { hosted, image } = nodeTraitsOf(system);
    if (hosted) return abilitiesFor(system);
    const { opensConnections } = await import('./guests/clients/opens-connections.js');
    const options = systemOptions ?? system.options.safeParse({}).data;
    const opens = await opensConnections(system, options);
    if (image) {
      const abilities = abilitiesFor(system, { hasThreads: true, opensConnections: opens, wanted });
      if (!wanted?.includes('upgrade') || options === undefined) return abilities;
      const reason = await (await import('./guests/image/roots.js')).whyNoOtherVersion(system, image, options);
      return reason === undefined ? abilities : { ...abilities, upgrade: { able: false, reason } };
    }
    const { lacksTcp, mayHaveThreads } = await import('./guests/hosting/programs.js');
    return abilitiesFor(system, {
      hasThreads: mayHaveThreads(system, systemOptions),
      lacksTcp: lacksTcp(system, systemOptions),
      opensConnections: opens,
    });
  },

  async unavailable() {
    return undefined;
  },

  async requireStartable(system: System, systemOptions: unknown): Promise<void> {
    const { hosted, program, image } = nodeTraitsOf(system);
    if (hosted) return;
    if (image) return (await import('./guests/image/roots.js')).requireRoot(system, image, systemOptions);
    const { Programs } = await import('./guests/hosting/programs.js');
    await Programs.load(system, [systemOptions]);
    program?.protocol(systemOptions, readText);
  },

  async programHash(options): Promise<string | undefined> {
    const { system, systemOptions } = options;
    const { hosted, image } = nodeTraitsOf(system);
    if (hosted) return undefined;
    if (image) {
      const { factsOf, rootsOf } = await import('./guests/image/roots.js');
      return factsOf(await rootsOf({ ...options, nodes: nodeIds(system.defaultNodes), upgrades: [] }, image))
        .programHash;
    }
    const { Programs } = await import('./guests/hosting/programs.js');
    return (await Programs.load(system, [systemOptions])).facts().programHash;
  },

  async standIn(system, systemOptions, file): Promise<System> {
    const { image, guest } = nodeTraitsOf(system);
    if (!image && !guest) return system;
    return (await import('./guests/clients/stand-in.js')).standInFor(system, systemOptions, file);
  },

  async start(options: ClusterOptions): Promise<Cluster> {
    const { hosted } = nodeTraitsOf(options.system);
    if (hosted) return new SimCluster(options, (surroundings) => hostedNodes(surroundings, hosted));
    const { loadGuests } = await import('./guests/hosting/populate.js');
    return new SimCluster(options, await loadGuests(options));
  },
};
// Keeps `{ ...simBackend, name }` from copying the traits. Such a copy may start any kind of cluster, so it must
// declare its own.
Object.defineProperty(simBackend, 'traits', { enumerable: false });

class SimCluster implements Cluster {
  readonly nodes: readonly NodeId[];
  readonly clock: Clock;
  readonly requests: Requests;
  readonly address: AddressOf = () => {
    const { image, guest, runsInContainer } = nodeTraitsOf(this.options.system);
    if (image || (guest && !runsInContainer)) {
      const wayOut = "Name the port in `ports` of the adapter's node: its clients then run in a process of their own.";
      throw new AssayError('unsupported', 'the simulator did not expect this adapter to open connections', wayOut);
    }
    throw new AssayError(
      'plugin',
      'nodes in the simulator have no addresses',
      'Use `requests`, or run the system in Docker: --backend docker.',
    );
  };
  readonly faults: SimFaults;
  readonly identities?: Identities;
  readonly functions: Functions | undefined;
  readonly facts: Readonly<Record<string, string>>;
  private readonly ownRequests: Requests;
  private readonly population: Population;
  private hasStarted = false;
  private readonly world: World;
  private readonly simNodes = new Map<NodeId, SimNode>();
  private disposed = false;

  constructor(
    private readonly options: ClusterOptions,
    populate: (surroundings: Surroundings) => Population,
  ) {
    const { nodes, random } = options;
    this.world = new World(options.onBusy, options.isLean);
    const { world, simNodes, address } = this;
    const network = new LinkNetwork(world, nodes, random.fork('network'), MEAN_DELAY_US);
    const clock = new HarnessClock(world);
    const population = populate({ world, clock, network, address, options });
    for (const id of nodes) {
      const own = random.fork(id);
      const node = population.createNode(id, own);
      simNodes.set(id, node);
      world.at(own.fork('boot').int(0, BOOT_SPREAD_US), { happen: () => node.boot() });
    }
    const direct = new SimRequests(world, simNodes, random.fork('clients'));
    const { ofClients, ofHarness } = population.requests(direct);
    if (population.identities) this.identities = population.identities;
    this.functions = population.functions;
    this.nodes = nodes;
    this.clock = clock;
    this.population = population;
    this.ownRequests = ofHarness;
    this.requests = ofClients;
    this.faults = new SimFaults(
      world,
      clock,
      simNodes,
      network,
      population.resets,
      direct,
      abilitiesFor(options.system),
      {
        system: options.system,
        nodes,
        clock: this.clock,
        calmFromUs: options.calmFromUs ?? (() => 0),
        isChangeHopeless: options.isChangeHopeless,
        requests: this.ownRequests,
        address: this.address,
      },
    );
    this.facts = {
      clock: 'virtual time',
      links: 'mean one-way delay of 2 to 5 ms, different for each link',
      disks: 'a sync takes 1 to 3 ms',
      ...population.facts,
    };
  }

  status(node: NodeId): Promise<NodeStatus> {
    const machine = this.simNodes.get(node);
    // Report a paused program as down without asking: a `LineProtocol` may answer status requests on its node's behalf.
    if (nodeTraitsOf(this.options.system).program && machine?.isPaused) return Promise.resolve({ up: false });
    const { system } = this.options;
    const own = this.population.status?.(node);
    if (own) return own;
    if (system.lacksStatus) return Promise.resolve({ up: machine?.alive === true && !machine.isPaused });
    return system.status(this.ownRequests, node, this.nodes, this.address);
  }

  run<T>(main: () => Promise<T>): Promise<T> {
    const { population, world, options } = this;
    // After the history, an idle server may cause no event before a client's time limit.
    if (this.hasStarted) world.alwaysLingers = true;
    if (!population.start) return world.run(main, options.signal);
    const isFirst = !this.hasStarted;
    this.hasStarted = true;
    const startFirst = async () => {
      await population.start?.();
      return main();
    };
    return world.run(isFirst ? startFirst : main, options.signal).finally(() => {
      population.examineLogs?.();
      if (isFirst) population.handOverLogs?.();
    });
  }

  systemCalls(): string | undefined {
    return this.population.systemCalls?.();
  }

  caveats(): Record<string, string> {
    return this.population.caveats?.() ?? {};
  }

  checks(): CheckResult[] {
    return this.population.checks?.() ?? [];
  }

  letLeave(node: NodeId): () => Promise<void> {
    return this.faults.letLeave(node);
  }

  bugEffects(): Record<NodeId, number> {
    const counted = [...this.simNodes].filter(([, node]) => node.bugEffects !== undefined);
    return Object.fromEntries(counted.map(([id, node]) => [id, node.bugEffects ?? 0]));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.disposed) return;
    this.disposed = true;
    for (const node of this.simNodes.values()) node.stop();
    this.population.stop?.();
  }
}
