import { nodeTraitsOf } from '../../contracts/node-traits.js';
import type { Abilities, System } from '../../contracts/system.js';
import { REAL_TIME_TRAITS } from '../../contracts/traits.js';
import { FAULT_KINDS, type FaultKind } from '../../ports/faults.js';
import type { Backend, Cluster, ClusterOptions } from '../cluster.js';
import { unableAtAll, whyElsewhere } from '../runs-elsewhere.js';
import { abilitiesFor, needsOwnDisk, unable } from './abilities.js';

/**
 * Clusters in Docker containers: real processes, network and disks. Its code is loaded when it is used, because a run in
 * the simulator should start fast.
 */
export const dockerBackend: Backend = {
  name: 'docker',
  traits: REAL_TIME_TRAITS,

  async abilities(system: System, wanted: readonly FaultKind[] = []): Promise<Abilities> {
    if (!nodeTraitsOf(system).runsInContainer) return unableAtAll(whyElsewhere(system));
    const abilities = abilitiesFor(system, wanted);
    const onOwnDisk = FAULT_KINDS.filter((kind) => needsOwnDisk(system, kind) && abilities[kind].able);
    if (!onOwnDisk.some((kind) => wanted.includes(kind))) return abilities;
    const { Engine, findEngine } = await import('./engine/engine.js');
    const { whyNoOwnDisk } = await import('./containers/own-disk.js');
    const engine = await findEngine();
    const reason = engine instanceof Engine ? await whyNoOwnDisk(engine) : undefined;
    if (reason === undefined) return abilities;
    const ability = unable(
      `containers of this engine cannot have disks of their own (${reason}). See \`assay doctor\``,
    );
    return { ...abilities, ...Object.fromEntries(onOwnDisk.map((kind) => [kind, ability])) };
  },

  async unavailable() {
    const { Engine, findEngine } = await import('./engine/engine.js');
    const found = await findEngine();
    return found instanceof Engine ? undefined : found;
  },

  async start(options: ClusterOptions): Promise<Cluster> {
    const { Engine } = await import('./engine/engine.js');
    const { removeLeftovers } = await import('./containers/leftovers.js');
    const { startCluster } = await import('./start-cluster.js');
    const engine = new Engine();
    await engine.mustAnswer();
    const removed = await removeLeftovers(engine);
    if (removed.length > 0) options.onNote(`removed the leftovers of a dead run: ${removed.join(', ')}`);
    return await startCluster(engine, options);
  },
};
