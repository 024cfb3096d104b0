import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import { type Abilities, imageOf, namedImageOf, type System } from '../../core/contracts/system.js';
import { REAL_TIME_TRAITS } from '../../core/contracts/traits.js';
import { FAULT_KINDS } from '../../core/ports/fault-kinds.js';
import type { FaultKind } from '../../core/ports/faults.js';
import { cannotInject } from '../ability.js';
import { type CodeHashes, hashOfBuild } from '../build/build.js';
import type { Backend, BuildRequest, Cluster, ClusterOptions } from '../cluster.js';
import { noAbilities, wrongBackendMessage } from '../wrong-backend.js';
import { abilitiesFor, needsOwnDisk, PRELOAD_FAULTS } from './abilities.js';
import { serverTraitsOf } from './server.js';

/**
 * Runs clusters in Docker containers, with real processes, network and disks. Most of the backend is imported lazily,
 * so that a run in the simulator starts fast.
 */
export const dockerBackend: Backend = {
  name: 'docker',
  traits: REAL_TIME_TRAITS,

  async abilities(system: System, wanted: readonly FaultKind[] = [], systemOptions = undefined): Promise<Abilities> {
    if (!nodeTraitsOf(system).runsInContainer) return noAbilities(wrongBackendMessage(system));
    const abilities = { ...abilitiesFor(system, wanted) };
    const isAtStake = (kinds: readonly FaultKind[]) =>
      kinds.some((kind) => wanted.includes(kind) && abilities[kind].able);
    const refuse = (kinds: readonly FaultKind[], reason: string) => {
      for (const kind of kinds) if (abilities[kind].able) abilities[kind] = cannotInject(reason);
    };
    const onOwnDisk = FAULT_KINDS.filter((kind) => needsOwnDisk(system, kind));
    const options = systemOptions ?? system.options.safeParse({}).data;
    const named = options && isAtStake(PRELOAD_FAULTS) ? namedImageOf(serverTraitsOf(system), [options]) : undefined;
    if (!named && !isAtStake([...onOwnDisk, 'pause'])) return abilities;
    const { Engine, findEngine } = await import('./engine/engine.js');
    const engine = await findEngine();
    if (!(engine instanceof Engine)) return abilities;
    const { traitsOfEngine } = await import('./engine/traits.js');
    if (!(await traitsOfEngine(engine)).canPause) {
      refuse(['pause'], 'a rootless engine can pause containers only with cgroups v2. Try --backend sim');
    }
    if (isAtStake(onOwnDisk)) {
      const { whyNoOwnDisk } = await import('./containers/own-disk.js');
      const reason = await whyNoOwnDisk(engine);
      if (reason !== undefined) {
        refuse(
          onOwnDisk,
          `this Docker engine cannot give containers disks of their own (${reason}). See \`assay doctor\``,
        );
      }
    }
    if (named) {
      const { whyCannotPreload } = await import('./preload-check.js');
      const reason = await whyCannotPreload(engine, system, options, named.name);
      if (reason !== undefined) refuse(PRELOAD_FAULTS, reason);
    }
    return abilities;
  },

  async unavailable() {
    const { Engine, findEngine } = await import('./engine/engine.js');
    const found = await findEngine();
    return found instanceof Engine ? undefined : found;
  },

  async requireStartable(system, systemOptions) {
    const image = imageOf(serverTraitsOf(system), [systemOptions]);
    if ('copy' in image) (await import('./containers/image-recipe.js')).requireCopies(system.name, image);
    if ('programs' in image) await (await import('../releases/build-release.js')).withBuiltPrograms(image);
  },

  build,

  async programHash(wanted): Promise<string | undefined> {
    return nodeTraitsOf(wanted.system).hosted ? undefined : hashOfBuild(await build(wanted), wanted.upgrades);
  },

  async share() {
    return await (await import('./concurrency-limit.js')).engineConcurrencyLimit();
  },

  async start(options: ClusterOptions): Promise<Cluster> {
    const { Engine } = await import('./engine/engine.js');
    const { removeLeftovers } = await import('./containers/leftovers.js');
    const { startCluster } = await import('./start-cluster.js');
    const engine = new Engine();
    await engine.mustAnswer();
    const { removed, refusals } = await removeLeftovers(engine);
    if (removed.length > 0) options.onNote(`removed the leftovers of a dead run: ${removed.join(', ')}`);
    for (const refusal of refusals) options.onNote(refusal);
    return await startCluster(engine, options);
  },
};

async function build(wanted: BuildRequest): Promise<CodeHashes> {
  if (nodeTraitsOf(wanted.system).hosted) return {};
  const { Engine } = await import('./engine/engine.js');
  const engine = new Engine();
  await engine.mustAnswer();
  return await (await import('./build.js')).buildInDocker(engine, wanted);
}
