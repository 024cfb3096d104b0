import type { System } from '../../core/contracts/system.js';
import { AssayError } from '../../core/kernel/errors.js';
import { nodeIds } from '../../core/kernel/ids.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { Random } from '../../core/kernel/random.js';
import { PRELOAD_FAULTS } from './abilities.js';
import { imageId } from './containers/image-pull.js';
import { imagesOf } from './containers/images.js';
import type { Engine } from './engine/engine.js';
import { startCluster } from './start-cluster.js';

/** Caches {@link whyCannotPreload} by engine, system and image, because a campaign asks once for every run. */
const answers = new Map<string, Promise<string | undefined>>();

/**
 * Why the libraries for clock jumps and slow disks do not reach the server of a named image; undefined if they do. It
 * starts a cluster, because only a running server shows this.
 *
 * @throws AssayError `image-build` if the image cannot be built or pulled
 */
export async function whyCannotPreload(
  engine: Engine,
  system: System,
  options: unknown,
  name: string,
): Promise<string | undefined> {
  const { server } = await imagesOf(engine, system, () => undefined, [options]);
  const key = JSON.stringify([engine.name, system.name, await imageId(engine, server.tag)]);
  const reason = await getOrAdd(answers, key, () => tryLibraries(engine, system, options));
  return reason && `the library that injects this fault has no effect on the server in the image ${name}: ${reason}`;
}

async function tryLibraries(engine: Engine, system: System, systemOptions: unknown): Promise<string | undefined> {
  const { setUp: _, afterStart, ...unprepared } = system;
  try {
    await using cluster = await startCluster(engine, {
      system: { ...unprepared, leaderless: true, ...(afterStart && { lacksStatus: true }) },
      systemOptions,
      nodes: nodeIds(system.defaultNodes),
      kinds: PRELOAD_FAULTS,
      random: new Random(1),
      onNote: () => undefined,
      onProgress: () => undefined,
      signal: new AbortController().signal,
    });
    return cluster.whyNoLibraries;
  } catch (error) {
    if (!(error instanceof AssayError) || error.code !== 'not-ready') throw error;
    return `the server did not start with the library (${error.message})`;
  }
}
