import { posix } from 'node:path';
import { AssayError } from '../../core/kernel/errors.js';
import type { MachineId } from '../../core/ports/programs.js';
import type { ClusterMachine } from './machines.js';

/** One machine's use of a volume. */
export interface Mount {
  readonly machine: ClusterMachine;
  /** Absolute, and without a slash at its end. */
  readonly path: string;
  readonly isReadOnly: boolean;
}

export interface OwnedVolume {
  readonly name: string;
  /** One of `mounts`. The volume lies on that machine's disk, so that only its power failures and disk faults strike it. */
  readonly owner: Mount;
  readonly mounts: readonly Mount[];
  /** If so, the owner has no part: no fault strikes the volume. */
  readonly holdsNoData: boolean;
}

/**
 * The volumes of a cluster. A volume's owner is the node whose data it holds, or else the only node that may write to it.
 * Otherwise it is a companion, and one that is no job if possible.
 *
 * @throws AssayError `unsupported` for a volume with the data of several nodes; `plugin` for two volumes at one path
 */
export function ownedVolumes(machines: readonly ClusterMachine[]): OwnedVolume[] {
  const mountsByName = new Map<string, Mount[]>();
  for (const machine of machines) {
    const paths = new Set<string>();
    for (const { name, path: given, isReadOnly = false } of machine.volumes ?? []) {
      const path = posix.resolve('/', given);
      if (paths.has(path))
        throw new AssayError('plugin', `${machine.id} has two volumes at ${path}`, 'Remove one of the two volumes.');
      paths.add(path);
      mountsByName.set(name, [...(mountsByName.get(name) ?? []), { machine, path, isReadOnly }]);
    }
  }
  const isJob = (id: MachineId) => machines.some(({ dependsOn }) => dependsOn?.[id] === 'completed');
  const ownerless = machines.flatMap(({ volumes = [] }) =>
    volumes.flatMap((each) => (each.holdsNoData ? each.name : [])),
  );
  return [...mountsByName].map(([name, mounts]) => {
    const owner = ownerOf(name, mounts, isJob);
    const holdsNoData = ownerless.includes(name);
    if (holdsNoData && hasData(owner)) {
      const what = `the volume ${name} has \`holdsNoData\`, but holds the \`dataFolder\` of ${owner.machine.id}`;
      throw new AssayError('plugin', what, 'Remove `holdsNoData`, or move the `dataFolder` out of the volume.');
    }
    return { name, mounts, owner, holdsNoData };
  });
}

/** Whether a path is a folder's, or lies below it. */
export function isInFolder(path: string, folder: string): boolean {
  return `${path}/`.startsWith(`${folder}/`);
}

function hasData({ machine: { dataFolder }, path }: Mount): boolean {
  return Boolean(dataFolder && isInFolder(dataFolder, path));
}

function ownerOf(name: string, mounts: readonly Mount[], isJob: (id: MachineId) => boolean): Mount {
  const writers = mounts.filter(({ machine, isReadOnly }) => machine.isNode && !isReadOnly);
  const keepers = writers.filter(hasData);
  const idsOf = (some: readonly Mount[]) => [...new Set(some.map(({ machine }) => machine.id))];
  if (idsOf(keepers).length > 1) {
    throw new AssayError(
      'unsupported',
      `the volume ${name} holds the data of ${idsOf(keepers).join(', ')}, but Assay can simulate power failures only on a volume that belongs to a single node`,
      'Give each node a volume of its own. An auxiliary machine can mount them all.',
    );
  }
  const companions = mounts.filter(({ machine }) => !machine.isNode);
  const candidates = [
    ...keepers,
    ...(idsOf(writers).length === 1 ? writers : []),
    ...companions.filter(({ machine, isReadOnly }) => !isReadOnly && !isJob(machine.id)),
    ...companions,
    ...writers,
    ...mounts,
  ];
  return candidates[0] as Mount;
}
