import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { buildContextOf } from '../../backends/docker/containers/build-context.js';
import { tagOf } from '../../backends/docker/containers/image-build.js';
import { recipeBuild } from '../../backends/docker/containers/image-recipe.js';
import type { TarFile } from '../../backends/docker/containers/tar.js';
import type { ServerImage } from '../../core/contracts/system.js';
import { localPath } from '../../core/reading/local-path.js';

/**
 * A key that covers the adapter's description of an image and the files that the image is built from. Computing it
 * needs no engine.
 */
export function imageCacheKey(system: string, image: ServerImage): string {
  return tagOf({ name: 'image', basis: [JSON.stringify(image)], files: sourcesOf(system, image) }).replace(':', '-');
}

/** A cheaper key than {@link imageCacheKey} that reads no file contents. It misses changes inside a folder. */
export function quickImageKey(image: ServerImage): string {
  const places = [dockerfileOf(image) ?? [], 'copy' in image ? Object.values(image.copy ?? {}) : []].flat();
  const versions = places.map((place) => statSync(localPath(place), { throwIfNoEntry: false })?.mtimeMs);
  return JSON.stringify([image, versions]);
}

function sourcesOf(system: string, image: ServerImage): readonly TarFile[] {
  const dockerfile = dockerfileOf(image);
  if (dockerfile === undefined)
    return 'name' in image || 'target' in image ? [] : recipeBuild(system, image as object).files;
  // A missing Dockerfile is reported later, by the build.
  if (!statSync(dockerfile, { throwIfNoEntry: false })) return [];
  return buildContextOf(dockerfile, 'name' in image && image.build ? localPath(image.build.context) : undefined);
}

function dockerfileOf(image: ServerImage): string | undefined {
  if ('dockerfile' in image) return localPath(image.dockerfile);
  if (!('name' in image) || !image.build) return undefined;
  return resolve(localPath(image.build.context), image.build.dockerfile ?? 'Dockerfile');
}
