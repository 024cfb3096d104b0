import type { StartAndVolumes } from '../../core/contracts/companions.js';
import type { ContainerNode } from '../../core/contracts/system.js';
import { forNode } from '../../core/contracts/system.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { MachineId } from '../../core/ports/programs.js';

/** A node or a companion, with its start order and volumes. */
export interface ClusterMachine extends StartAndVolumes {
  readonly id: MachineId;
  readonly isNode: boolean;
  readonly dataFolder?: string | undefined;
}

/**
 * All machines of a cluster: the nodes, and then the companions. None waits for a node that the run lacks, because a hunt
 * and shrinking choose the number of nodes. The wait for a node that no run has stays, so that it is refused.
 */
export function clusterMachines(
  server: Pick<ContainerNode, 'perNode' | 'dataFolder'>,
  nodes: readonly NodeId[],
  companions: Readonly<Record<MachineId, StartAndVolumes>>,
  mostNodes = Infinity,
): ClusterMachine[] {
  const first = nodes.includes('n0') ? 0 : 1;
  const isLacking = (id: MachineId) =>
    /^n[1-9]\d*$/.test(id) && Number(id.slice(1)) - first < mostNodes && !nodes.includes(id);
  const startAndVolumesOf = ({ dependsOn = {}, volumes = [], ...others }: StartAndVolumes): StartAndVolumes => ({
    ...others,
    dependsOn: Object.fromEntries(Object.entries(dependsOn).filter(([id]) => !isLacking(id))),
    volumes,
  });
  return [
    ...nodes.map((id) => {
      const { dataFolder } = forNode(server, id);
      return { ...startAndVolumesOf(server.perNode?.[id] ?? {}), id, isNode: true, dataFolder };
    }),
    ...Object.entries(companions).map(([id, startAndVolumes]) => ({
      ...startAndVolumesOf(startAndVolumes),
      id,
      isNode: false,
    })),
  ];
}

/** Whether the machine's first start waits for another, or has further steps. */
export function needsStartOrder({ dependsOn = {}, postStart }: StartAndVolumes): boolean {
  return Object.keys(dependsOn).length > 0 || Boolean(postStart?.length);
}
