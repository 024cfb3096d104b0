import type { CheckResult } from '../../core/contracts/checker.js';
import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { Abilities } from '../../core/contracts/system.js';
import { SIMULATED_TRAITS } from '../../core/contracts/traits.js';
import type { NodeStatus } from '../../core/history/events.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';
import type { Clock } from '../../core/ports/clock.js';
import type { FunctionTracer } from '../../core/ports/functions.js';
import type { Identities } from '../../core/ports/keys.js';
import type { MachineId, ProgramRunner } from '../../core/ports/programs.js';
import type { AddressOf, Requests } from '../../core/ports/requests.js';
import type { CodeHashes } from '../build/build.js';
import { type Backend, type Cluster, type ResolvedClusterOptions, resolveClusterOptions } from '../cluster.js';
import { LinkNetwork } from '../network/network.js';
import { abilitiesFor } from './abilities.js';
import { HarnessClock } from './clocks.js';
import { SimFaults } from './faults/faults.js';
import { hostedNodes } from './hosted-nodes.js';
import { MessageGate } from './message-gate.js';
import type { SimNode } from './node.js';
import { SimRequests } from './requests.js';
import type { SimContext, SimNodeSet } from './sim-context.js';
import { World } from './world.js';

/**
 * Range of the links' mean one-way delays, as between data centres of one city. At 200 operations a second, several
 * operations arrive during one round trip and sync, so protocols can batch them.
 */
const MEAN_DELAY_US: readonly [Micros, Micros] = [2000, 5000];

/** Nodes start within this time, each at its own microsecond. */
const BOOT_SPREAD_US = 5000;

/** What the simulator asks about a system whose nodes are other people's programs. `src/guests` answers. */
export interface GuestSupport
  extends Required<Pick<Backend, 'abilities' | 'requireStartable' | 'build' | 'programHash' | 'standIn'>> {
  load(options: ResolvedClusterOptions): Promise<(surroundings: SimContext) => SimNodeSet>;
}

/**
 * Clusters in one process and in virtual time: a minute takes a fraction of a second, and a seed replays a run exactly.
 */
export function simulator(guests: GuestSupport): Backend {
  const backend: Backend = {
    name: 'sim',
    traits: SIMULATED_TRAITS,
    standIn: guests.standIn,

    async abilities(system, wanted, systemOptions): Promise<Abilities> {
      return nodeTraitsOf(system).hosted ? abilitiesFor(system) : await guests.abilities(system, wanted, systemOptions);
    },

    async unavailable() {
      return undefined;
    },

    async requireStartable(system, systemOptions): Promise<void> {
      if (!nodeTraitsOf(system).hosted) await guests.requireStartable(system, systemOptions);
    },

    async build(options): Promise<CodeHashes> {
      return nodeTraitsOf(options.system).hosted ? {} : await guests.build(options);
    },

    async programHash(options): Promise<string | undefined> {
      return nodeTraitsOf(options.system).hosted ? undefined : await guests.programHash(options);
    },

    async start(given): Promise<Cluster> {
      const options = resolveClusterOptions(given);
      const { hosted } = nodeTraitsOf(options.system);
      if (hosted) return new SimCluster(options, (surroundings) => hostedNodes(surroundings, hosted));
      return new SimCluster(options, await guests.load(options));
    },
  };
  // Keeps `{ ...simBackend, name }` from copying the traits. Such a copy may start any kind of cluster, so it must
  // declare its own.
  return Object.defineProperty(backend, 'traits', { enumerable: false });
}

class SimCluster implements Cluster {
  readonly nodes: readonly NodeId[];
  readonly clock: Clock;
  readonly requests: Requests;
  readonly address: AddressOf = () => {
    const { image, guest, runsInContainer } = nodeTraitsOf(this.options.system);
    if (image || (guest && !runsInContainer)) {
      const wayOut =
        "Name the port in `ports` of the adapter's node, and set `limits: { usesOnlyRequests: false }`: the clients then run in a separate process.";
      throw new AssayError(
        'unsupported',
        'this adapter opens its own connections, but the simulator did not detect that before the run',
        wayOut,
      );
    }
    throw new AssayError(
      'plugin',
      'nodes in the simulator have no addresses',
      'Use `requests`, or run the system in Docker: --backend docker.',
    );
  };
  readonly faults: SimFaults;
  readonly identities?: Identities;
  readonly functions: FunctionTracer | undefined;
  readonly programs: ProgramRunner | undefined;
  readonly facts: Readonly<Record<string, string>>;
  private readonly ownRequests: Requests;
  private readonly population: SimNodeSet;
  private hasStarted = false;
  private readonly world: World;
  private readonly simNodes = new Map<NodeId, SimNode>();
  /** The nodes and the companions. */
  private readonly machines: ReadonlyMap<MachineId, SimNode>;
  private disposed = false;

  constructor(
    private readonly options: ResolvedClusterOptions,
    populate: (surroundings: SimContext) => SimNodeSet,
  ) {
    const { nodes, random } = options;
    this.world = new World(options.onBusy, options.isLean, options.onlooker);
    const { world, simNodes, address } = this;
    world.gate = options.raftWire && new MessageGate(world, options.raftWire);
    const network = new LinkNetwork(world, nodes, random.fork('network'), MEAN_DELAY_US);
    const clock = new HarnessClock(world);
    const population = populate({ world, clock, network, address, options });
    for (const id of nodes) simNodes.set(id, population.createNode(id, random.fork(id)));
    const machines = new Map([...simNodes, ...(population.companions ?? [])]);
    for (const [id, machine] of population.startsInOrder ? [] : machines) {
      // A run that waits for no leader can kill a node before its first start.
      const happen = () => {
        if (!this.faults.keepsDown(id)) machine.boot();
      };
      world.at(random.fork(id).fork('boot').int(0, BOOT_SPREAD_US), { happen });
    }
    const direct = new SimRequests(world, machines, random.fork('clients'));
    const { ofClients, ofHarness } = population.requests(direct);
    if (population.identities) this.identities = population.identities;
    this.functions = population.functions;
    this.programs = population.programs;
    this.machines = machines;
    this.nodes = nodes;
    this.clock = clock;
    this.population = population;
    this.ownRequests = ofHarness;
    this.requests = ofClients;
    this.faults = new SimFaults(world, clock, machines, network, population, direct, abilitiesFor(options.system), {
      system: options.system,
      nodes,
      clock: this.clock,
      electionMs: options.electionMs,
      calmFromUs: options.calmFromUs,
      isChangeHopeless: options.isChangeHopeless,
      requests: this.ownRequests,
      address: this.address,
    });
    this.facts = {
      clock: 'virtual time',
      links: 'mean one-way delay of 2 to 5 ms, different for each link',
      disks: 'a sync takes 1 to 3 ms',
      ...population.facts,
    };
    const companions = this.programs?.companions ?? [];
    options.onlooker?.onStart({
      world,
      nodes: simNodes,
      companions,
      addresses: population.addresses,
      functions: this.functions,
    });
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

  hasUnsyncedWrites(node: NodeId): boolean {
    return this.simNodes.get(node)?.disk.system.hasUnsyncedWrites ?? false;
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
    this.options.onlooker?.onEnd();
    for (const node of this.machines.values()) node.stop();
    this.population.stop?.();
  }
}
