import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { messageOf } from '../../../core/kernel/errors.js';
import { announcingBuild } from '../../../core/modules/builds.js';
import type { Engine } from '../engine/engine.js';
import { followProgress } from '../engine/progress.js';
import { BuildLog, type BuildStep } from './build-log.js';
import { imageId } from './image-pull.js';
import { packTar, type TarFile } from './tar.js';

/** Label of our images; its value is the image's name without its tag and prefix. */
export const IMAGE_LABEL = 'assay.image';
const IMAGES_KEPT = 5;
const LINES_SHOWN = 12;

export interface ImageBuild {
  /** The image is called `assay-NAME`. */
  readonly name: string;
  /** Content that the image depends on in addition to its files, such as the id of its base image. */
  readonly basis: readonly string[];
  /** The build context. It contains the Dockerfile. */
  readonly files: readonly TarFile[];
  /** Path of the Dockerfile in the context. Default: `Dockerfile`. */
  readonly dockerfile?: string;
  readonly target?: string;
  /** Default: the classic builder, which every engine has. */
  readonly withBuildKit?: boolean;
  readonly arguments: Readonly<Record<string, string>>;
}

/** A build that failed on the engine. */
export class BuildFailure extends Error {
  /** The last lines of the build's output. */
  readonly lines: readonly string[];
  /** The instruction that failed. Undefined if the build did not start. */
  readonly step: BuildStep | undefined;
  /** Images that the builder could not get. */
  readonly missing: readonly string[];

  constructor(
    readonly tag: string,
    reason: string,
    log: { lines: readonly string[]; step: BuildStep | undefined; missing: Iterable<string> },
    cause: unknown,
  ) {
    super(reason, { cause });
    this.lines = log.lines.slice(-LINES_SHOWN);
    this.step = log.step;
    this.missing = [...log.missing];
  }
}

/** The tag of a build: a digest of everything that goes into the image. */
export function tagOf({ name, basis, files }: Pick<ImageBuild, 'name' | 'basis' | 'files'>): string {
  const digest = createHash('sha256').update(JSON.stringify(basis));
  for (const { name: file, content, mode, link } of files) {
    // The length is hashed too, so that the boundary between two files is unambiguous.
    digest.update(JSON.stringify([file, mode, Buffer.byteLength(content), link])).update(content);
  }
  return `assay-${name}:${digest.digest('hex').slice(0, 12)}`;
}

/**
 * Builds an image unless the engine has one with the same content.
 *
 * @param make builds the image, if one request to the engine is not enough
 * @returns its name and tag
 * @throws BuildFailure
 */
export async function ensureBuilt(
  engine: Engine,
  build: ImageBuild,
  onProgress: (text: string) => void,
  make: (tag: string) => Promise<void> = (tag) => buildOnEngine(engine, build, tag),
): Promise<string> {
  const tag = tagOf(build);
  if ((await imageId(engine, tag)) !== undefined) return tag;
  onProgress(`building the image ${tag}`);
  await announcingBuild(`building the Docker image ${tag}`, () => make(tag));
  await removeSuperseded(engine, build.name);
  return tag;
}

/** @throws BuildFailure */
export async function buildOnEngine(engine: Engine, build: ImageBuild, tag: string): Promise<void> {
  const log = new BuildLog();
  try {
    const context = Readable.from([packTar(build.files)]) as unknown as NodeJS.ReadableStream;
    const stream = await engine.docker.buildImage(context, {
      t: tag,
      ...(build.dockerfile !== undefined && { dockerfile: build.dockerfile }),
      ...(build.target !== undefined && { target: build.target }),
      // Passed as a number: given the string '2', dockerode would open a session, which has credentials for only one registry.
      ...(build.withBuildKit && { version: 2 as unknown as '2' }),
      buildargs: { ...build.arguments },
      labels: { [IMAGE_LABEL]: build.name },
      // Also removes the container of a failed step.
      forcerm: true,
    });
    await followProgress(stream, (message) => log.add(message));
  } catch (error) {
    throw new BuildFailure(tag, messageOf(error), log, error);
  }
}

/**
 * Removes old images of this name: each version of Assay or of an adapter builds a new one. The latest five stay,
 * because harnesses of other checkouts may be using them. The engine also keeps any image that a container still uses.
 */
async function removeSuperseded(engine: Engine, name: string): Promise<void> {
  // The list may fail while another harness removes an image. Then the next build removes them.
  const images = await engine
    .ask('list images', (docker) => docker.listImages({ filters: { label: [`${IMAGE_LABEL}=${name}`] } }))
    .catch(() => []);
  const tagged = images.filter(({ RepoTags }) => RepoTags?.some((tag) => tag.startsWith(`assay-${name}:`)));
  const superseded = tagged.sort((a, b) => b.Created - a.Created).slice(IMAGES_KEPT);
  await Promise.allSettled(superseded.map(({ Id }) => engine.docker.getImage(Id).remove()));
}
