import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { imageOf, type ServerImage, type System } from '../../../core/contracts/system.js';
import { AssayError, messageOf } from '../../../core/kernel/errors.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { dockerScript, packageFolder, runsFromSource } from '../../package-files.js';
import { withBuiltPrograms } from '../../releases/build-release.js';
import type { Engine } from '../engine/engine.js';
import { traitsOfEngine } from '../engine/traits.js';
import { serverTraitsOf } from '../server.js';
import { ensureAdapterImage, ensurePlainBuild } from './adapter-image.js';
import { BuildFailure, ensureBuilt } from './image-build.js';
import { adviceOnPlatform, platformOfImage } from './image-platform.js';
import { ensurePulled, imageId } from './image-pull.js';
import type { TarFile } from './tar.js';

/** The base image that `docker/base-image` makes on machines without a registry. */
const LOCAL_BASE = 'assay-base:local';
const REGISTRY_BASE = 'node:24-bookworm-slim';

/** Files of `docker/` that every image is built from. */
const CONTEXT = [
  'Dockerfile',
  'sidecar.mjs',
  'relay.mjs',
  'wall-clock.c',
  'slow-disk.c',
  'own-disk',
  'name-user',
  'lend-tools',
  'borrowed.bash',
  'collect-files',
  'capture-packets',
  'voidstar.c',
  'stop-faults.c',
  'sdk-lines.h',
  'debian-mirror',
];

export interface Image {
  /**
   * Name and tag, such as `assay-node:5c1f0a2b9e44`. The tag is a digest of everything that the image is built from.
   */
  readonly tag: string;
  readonly base: string;
}

/**
 * The base image: `ASSAY_BASE_IMAGE` if set, else the one made on this machine, else the registry's. `id` is undefined
 * if the engine does not have it yet.
 */
export async function baseImage(engine: Engine): Promise<{ name: string; id: string | undefined }> {
  const chosen = process.env.ASSAY_BASE_IMAGE;
  for (const name of chosen ? [chosen] : [LOCAL_BASE, REGISTRY_BASE]) {
    const id = await imageId(engine, name);
    if (id !== undefined) return { name, id };
  }
  return { name: chosen ?? REGISTRY_BASE, id: undefined };
}

/**
 * The base image, which is pulled if the engine lacks it.
 *
 * @throws AssayError `image-build` if that fails, `unsupported` if it is for another platform than the engine's
 */
export async function ensureBase(
  engine: Engine,
  onProgress: (text: string) => void,
): Promise<{ name: string; id: string }> {
  const { name, id } = await baseImage(engine);
  const base = { name, id: id ?? (await ensurePulled(engine, { name, wayOut: adviceOnBaseImage() }, onProgress)) };
  const its = await platformOfImage(engine, name);
  const { platform: wanted } = await traitsOfEngine(engine);
  if (its === wanted) return base;
  // The tools that inject faults, and the supervisor, do not work in an emulator.
  throw new AssayError(
    'unsupported',
    `The base image ${name} is for ${its}, but the engine runs on ${wanted}`,
    name === LOCAL_BASE
      ? `Remove it: \`docker image rm ${name}\`. ${adviceOnBaseImage()}`
      : adviceOnPlatform({ name }, name, wanted),
  );
}

/** How to get a base image if the engine has none. */
export function adviceOnBaseImage(): string {
  const script = dockerScript('base-image');
  const maker = script === undefined ? '' : `Without a registry, \`sudo ${script}\` makes a base image. `;
  return `${maker}To use another base image, set ASSAY_BASE_IMAGE to a Debian image with Node 20 or newer.`;
}

/**
 * The image of one target of `docker/Dockerfile`. It is built unless the engine has one with the same content.
 *
 * @throws AssayError `image-build` with the last lines of the build
 */
export async function ensureImage(engine: Engine, target: string, onProgress: (text: string) => void): Promise<Image> {
  const base = await ensureBase(engine, onProgress);
  const build = {
    name: target,
    basis: [base.id, target],
    files: await contextFor(target),
    target,
    arguments: { BASE_IMAGE: base.name },
  };
  try {
    return { tag: await ensureBuilt(engine, build, onProgress), base: base.name };
  } catch (error) {
    if (!(error instanceof BuildFailure)) throw error;
    const { tag, message, lines } = error;
    const what = `The image ${tag} could not be built on ${base.name}: ${message}\n${lines.join('\n')}`;
    throw new AssayError('image-build', what, adviceOnBaseImage(), { cause: error });
  }
}

/** The images of one system's containers. */
export interface SystemImages {
  readonly server: Image;
  /** The sidecar's image, which contains the tools for faults. It may be the server's image. */
  readonly sidecar: Image;
}

/**
 * The images of one system. Missing ones are built or pulled.
 *
 * @param versions the system's options at the start, and those with which nodes may restart
 * @param id a node that may have an image of its own
 */
export async function imagesOf(
  engine: Engine,
  { name: system, node }: Pick<System, 'name' | 'node'>,
  onProgress: (text: string) => void,
  versions: readonly unknown[] = [],
  id?: NodeId,
): Promise<SystemImages> {
  const image = imageOf(serverTraitsOf({ node }, id), versions);
  const server = await serverImageOf(engine, system, image, onProgress);
  return { server, sidecar: 'target' in image ? server : await ensureImage(engine, 'tools', onProgress) };
}

/** The image that an adapter describes. It is built or pulled if it is missing. */
export async function serverImageOf(
  engine: Engine,
  system: string,
  image: ServerImage,
  onProgress: (text: string) => void,
): Promise<Image> {
  if ('target' in image) return await ensureImage(engine, image.target, onProgress);
  if ('name' in image) {
    const { name, build } = image;
    const wayOut = `Otherwise build it (docker build -t ${name} …), load it (docker load), or correct its name.`;
    if (!build) await ensurePulled(engine, { name, wayOut }, onProgress);
    return { tag: build ? await ensurePlainBuild(engine, { system, name, build }, onProgress) : name, base: name };
  }
  const built = await withBuiltPrograms(image);
  const tools = await ensureImage(engine, 'tools', onProgress);
  return {
    tag: await ensureAdapterImage(engine, { system, image: built, tools: tools.tag }, onProgress),
    base: tools.base,
  };
}

let bundled: Uint8Array | undefined;

async function contextFor(target: string): Promise<TarFile[]> {
  const folder = join(packageFolder(), 'docker');
  const read = async (name: string) => ({ name, content: await readFile(join(folder, name)) });
  const files = await Promise.all(CONTEXT.map(read));
  if (target !== 'node') return files;
  bundled ??= await nodeBundle();
  return [...files, { name: 'assay-node.mjs', content: bundled }];
}

/**
 * `src/cli/node/main.ts` and all its imports as one file. From source, each process bundles it, so that it is never outdated.
 */
async function nodeBundle(): Promise<Uint8Array> {
  const folder = packageFolder();
  const wayOut = 'Run `npm run build`, then try again.';
  try {
    if (!runsFromSource()) return await readFile(join(folder, 'dist', 'assay-node.mjs'));
    const { build: bundle } = await import('esbuild');
    const { outputFiles } = await bundle({
      entryPoints: [join(folder, 'src', 'cli', 'node', 'main.ts')],
      bundle: true,
      platform: 'node',
      format: 'esm',
      target: 'node20',
      alias: {
        'assay/plugin': join(folder, 'src', 'systems', 'plugin', 'index.ts'),
        'assay/spec': join(folder, 'src', 'conformance', 'spec', 'index.ts'),
      },
      write: false,
      logLevel: 'silent',
    });
    const [output] = outputFiles;
    if (!output) throw new Error('esbuild gave no output');
    return output.contents;
  } catch (error) {
    throw new AssayError('image-build', `The node program could not be bundled: ${messageOf(error)}`, wayOut, {
      cause: error,
    });
  }
}
