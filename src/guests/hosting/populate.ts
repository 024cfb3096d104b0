import { hashOfBuild } from '../../backends/build/build.js';
import type { ClusterOptions, ResolvedClusterOptions } from '../../backends/cluster.js';
import type { SimContext, SimNodeSet } from '../../backends/sim/sim-context.js';
import { DEFAULT_START_DATE_MS } from '../../backends/sim/world.js';
import { clusterMachines, needsStartOrder } from '../../backends/start-and-volumes/machines.js';
import { optionSetsOf } from '../../backends/upgrades.js';
import { companionsOf } from '../../core/contracts/adapter/companions.js';
import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { GuestServer } from '../../core/contracts/system.js';
import { queryHost } from '../archive/host.js';
import { buildOfGuests } from './build.js';
import type { GuestRole, RoleContext } from './guest-role.js';
import { Guests } from './guests.js';
import { LineGuests } from './line-guests.js';
import type { LoadedCompanions } from './load-companions.js';
import { GuestPrograms } from './programs.js';
import { ServerGuests } from './server-guests.js';
import type { SimStartAndVolumes } from './start-and-volumes.js';
import { startDateOf } from './start-date.js';

type Wanted = Pick<ClusterOptions, 'system' | 'systemOptions' | 'upgrades' | 'nodes' | 'onProgress'>;

interface Loaded {
  readonly facts: Record<string, string>;
  readonly roleIn: (context: RoleContext) => GuestRole;
  /** Where this machine has a path that the nodes see. */
  readonly locate: (path: string) => string;
  readonly companions?: LoadedCompanions;
}

export async function loadGuests(options: ResolvedClusterOptions): Promise<(surroundings: SimContext) => SimNodeSet> {
  const { facts, roleIn, locate, companions } = await loadMachines(options);
  const startAndVolumesIn = await loadStartAndVolumes(options);
  const startMs = startDateOf(options, locate);
  if (startMs !== DEFAULT_START_DATE_MS) facts.startDate = new Date(startMs).toISOString();
  return (surroundings) => {
    surroundings.world.startMs = startMs;
    return new Guests(surroundings, facts, roleIn, companions, startAndVolumesIn?.(surroundings));
  };
}

/** Undefined if no machine needs an order, or has a fixed address or a volume. */
async function loadStartAndVolumes({
  system,
  systemOptions,
  nodes,
}: Wanted): Promise<((surroundings: SimContext) => SimStartAndVolumes) | undefined> {
  const { guest, image } = nodeTraitsOf(system);
  const machines = clusterMachines(guest ?? image ?? {}, nodes, companionsOf(system, systemOptions), system.mostNodes);
  if (!machines.some((machine) => needsStartOrder(machine) || machine.address || machine.volumes?.length))
    return undefined;
  const loaded = await import('./start-and-volumes.js');
  return (surroundings) => new loaded.SimStartAndVolumes(machines, surroundings);
}

/** Loads the programs or images of a cluster's nodes and companions. */
export async function loadMachines(options: Wanted): Promise<Loaded> {
  const loaded = await withCompanions(options);
  const find = async (): Promise<string> => hashOfBuild(await buildOfGuests(options), options.upgrades);
  const ofCode = await queryHost<Promise<string> | null>('the hash of the build', options.upgrades ?? [], find, null);
  const programHash = [loaded.facts.programHash, ofCode].filter(Boolean).join(', ');
  return { ...loaded, facts: { ...loaded.facts, programHash } };
}

async function withCompanions(options: Wanted): Promise<Loaded> {
  const nodes = await loadNodes(options);
  const wanted = companionsOf(options.system, options.systemOptions);
  if (Object.keys(wanted).length === 0) return nodes;
  const companions = await (await import('./load-companions.js')).LoadedCompanions.load(wanted, options);
  return { ...nodes, facts: companions.facts(nodes.facts), companions };
}

async function loadNodes(options: Wanted): Promise<Loaded> {
  const { program, guest, image } = nodeTraitsOf(options.system);
  if (image) {
    const [{ imageFactsOf, hostPathInImage, nodeImagesOf }, { ContainerGuests }] = await Promise.all([
      import('../image/roots.js'),
      import('../image/container-guests.js'),
    ]);
    const roots = await nodeImagesOf(options, image);
    return {
      facts: imageFactsOf(roots, options),
      locate: (path) => hostPathInImage(roots, path),
      roleIn: (context) => new ContainerGuests(context, image, roots),
    };
  }
  const programs = await GuestPrograms.load(options.system, optionSetsOf(options));
  return {
    facts: programs.facts(),
    // A relative path is on the node's own disk.
    locate: (path) => (path.startsWith('/') ? path : ''),
    roleIn: (context) =>
      program
        ? new LineGuests({ ...context, programs }, program)
        : new ServerGuests(context, guest as GuestServer, programs),
  };
}
