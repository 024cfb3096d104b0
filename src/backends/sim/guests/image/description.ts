import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import type { ServerImage } from '../../../../core/contracts/system.js';
import { contextOf } from '../../../docker/containers/build-context.js';
import { tagOf } from '../../../docker/containers/image-build.js';
import { localPath, recipeBuild } from '../../../docker/containers/image-recipe.js';
import type { TarFile } from '../../../docker/containers/tar.js';

/** A name for all that the adapter says about an image, with the files that it is built from. It needs no engine. */
export function descriptionOf(system: string, image: ServerImage): string {
  return tagOf({ name: 'image', basis: [JSON.stringify(image)], files: sourcesOf(system, image) }).replace(':', '-');
}

/** The same without reading any file. It misses a change inside a folder. */
export function stampOf(image: ServerImage): string {
  const places = [dockerfileOf(image) ?? [], 'copy' in image ? Object.values(image.copy ?? {}) : []].flat();
  const versions = places.map((place) => statSync(localPath(place), { throwIfNoEntry: false })?.mtimeMs);
  return JSON.stringify([image, versions]);
}

function sourcesOf(system: string, image: ServerImage): readonly TarFile[] {
  const dockerfile = dockerfileOf(image);
  if (dockerfile === undefined)
    return 'name' in image || 'target' in image ? [] : recipeBuild(system, image as object).files;
  // The build names a Dockerfile that is missing.
  if (!statSync(dockerfile, { throwIfNoEntry: false })) return [];
  return contextOf(dockerfile, 'name' in image && image.build ? localPath(image.build.context) : undefined);
}

function dockerfileOf(image: ServerImage): string | undefined {
  if ('dockerfile' in image) return localPath(image.dockerfile);
  if (!('name' in image) || !image.build) return undefined;
  return resolve(localPath(image.build.context), image.build.dockerfile ?? 'Dockerfile');
}
