import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { exportImage } from '../../backends/docker/containers/image-export.js';
import { Engine, findEngine } from '../../backends/docker/engine/engine.js';
import { IN_CONTAINER_VARIABLE } from '../../backends/docker/relaunch/view.js';
import { withBuiltPrograms } from '../../backends/releases/build-release.js';
import { runsOnHost } from '../../core/contracts/node-traits.js';
import type { ServerImage } from '../../core/contracts/system.js';
import { AssayError } from '../../core/kernel/errors.js';
import { announcingBuild } from '../../core/modules/builds.js';
import { rememberSecrets } from '../../core/secrets/hide-secrets.js';
import { secretsIn } from '../../core/secrets/plain-data.js';
import { hostAccess, openedArchivePart, queryHost } from '../archive/host.js';
import type { SupervisorBinaries } from '../linux/build.js';
import { hostFacts } from '../linux/host.js';
import { describeProcessor } from '../linux/load.js';
import { NativeProcess } from '../linux/process.js';
import { workingSupervisor } from '../linux/supervisor.js';
import { type CachedImage, cacheImage, markUsed, rememberedImage, rememberImage, updatedImage } from './cache.js';
import { imageCacheKey, quickImageKey } from './description.js';
import { describeImage } from './engine-image.js';
import { handedOverImage } from './hand-over.js';
import { hostAsRootFs, type ImageSubstitute, imageSubstituteFor } from './machine-root.js';
import type { RootFileSystem } from './root.js';
import { unpack } from './unpack.js';
import { passwdAndGroupFiles } from './users.js';

interface Wanted {
  readonly system: string;
  readonly image: ServerImage;
  /** The first word of the server's command line. */
  readonly program: string;
  readonly onProgress: (text: string) => void;
}

interface Found {
  readonly root: RootFileSystem;
  readonly image?: CachedImage;
}

/** A cache, so that a campaign looks up each root only once per thread. */
const found = new Map<string, Promise<Found>>();

/**
 * Finds the root file system for a node. It prefers the image that the engine has or builds. Without an engine it falls
 * back to the image last unpacked for this description, and then to this machine's own files. For a recipe that
 * `runsOnHost`, those come first.
 *
 * @throws AssayError `no-engine` if none of them is there, `unsupported` if the supervisor cannot run it, and what building an image throws
 */
export async function findRootFs(wanted: Wanted): Promise<RootFileSystem> {
  const key = keyOf(wanted);
  const known = await found.get(key);
  if (known && (known.image === undefined || markUsed(known.image))) return known.root;
  const search = lookFor(wanted);
  found.set(key, search);
  search.catch(() => found.delete(key));
  const { root, image } = await search;
  if (image) markUsed(image);
  return root;
}

/**
 * Checks early that a root can be found, without building the image.
 *
 * @throws AssayError as {@link findRootFs} does
 */
export async function requireRootFsSource(wanted: Wanted): Promise<void> {
  if (found.has(keyOf(wanted))) return;
  await workingSupervisor();
  // An archive has its images, and packing must not take the engine's settings for files of the project.
  if (openedArchivePart('images') || hostAccess.observer) return;
  if (runsOnHost(wanted.image) || !((await findEngine()) instanceof Engine)) await findRootFs(wanted);
}

/** A root names files in Assay's cache, which lies in the temporary folder. */
function keyOf({ image, program }: Wanted): string {
  return `${tmpdir()} ${quickImageKey(image)} ${program}`;
}

async function lookFor(wanted: Wanted): Promise<Found> {
  const { system, image, program } = wanted;
  const build = await workingSupervisor();
  const source = await queryHost(`an image of ${system}`, [image, program], () => sourceOf(wanted));
  if (!('digest' in source)) return { root: hostAsRootFs(build, image, source) };
  const images = openedArchivePart('images');
  if (images) return { root: rootOf(build, { ...source, root: join(images, source.digest) }) };
  hostAccess.observer?.onImage?.(source.root, source.digest);
  return { root: rootOf(build, source), image: source };
}

async function sourceOf(wanted: Wanted): Promise<CachedImage | ImageSubstitute> {
  const { system, program } = wanted;
  const handed = handedOverImage(wanted.image);
  if (handed) return handed;
  const image = await withBuiltPrograms(wanted.image);
  const description = imageCacheKey(system, image);
  const onHost = runsOnHost(image) && (await imageSubstituteFor(image, program, description));
  if (typeof onHost === 'object') return onHost;
  const engine = await findEngine();
  if (engine instanceof Engine) {
    const unpacked = await fromEngine(engine, wanted);
    rememberImage(description, unpacked);
    return unpacked;
  }
  const root = rememberedImage(description) ?? (await imageSubstituteFor(image, program, description));
  if (typeof root !== 'string') return root;
  if (process.env[IN_CONTAINER_VARIABLE]) {
    const what = `Assay runs in a container and cannot load another image there. It has only the images that ${system} uses with the given options`;
    throw new AssayError(
      'unsupported',
      `${what}, and ${root}`,
      'Leave out the nemesis upgrade, or try --backend docker.',
    );
  }
  throw new AssayError(
    'no-engine',
    `Assay needs a Docker engine once to get the image of ${system}, because ${root}. But ${engine.reason}`,
    engine.wayOut,
  );
}

async function fromEngine(engine: Engine, { system, image, onProgress }: Wanted): Promise<CachedImage> {
  const described = await describeImage(engine, system, image, onProgress);
  return (
    updatedImage(described) ??
    (await cacheImage(described.digest, async (root) => {
      onProgress(`unpacking the image ${described.name}`);
      const exported = await announcingBuild(`unpacking the image ${described.name} for the simulator`, () =>
        exportImage(engine, described.name, (archive) => unpack(archive, root)),
      );
      return { ...described, ...exported };
    }))
  );
}

function rootOf(build: SupervisorBinaries, { root: folder, digest, ...settings }: CachedImage): RootFileSystem {
  rememberSecrets(secretsIn([settings.env, settings.entrypoint, settings.command]));
  const texts = passwdAndGroupFiles(folder);
  return {
    ...settings,
    folder,
    files: {},
    program: {
      hash: digest,
      way: 'an image under the supervisor',
      root: folder,
      facts: { processor: describeProcessor(), ...hostFacts() },
      start(machine) {
        const { args, env } = machine;
        const launch = { file: args[0] ?? '', args, env, shared: [], image: folder, texts, folder: env.PWD as string };
        return new NativeProcess(build, launch, machine);
      },
    },
  };
}
