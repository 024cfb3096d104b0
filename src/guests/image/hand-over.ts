// Assay starts itself again in a container if this machine cannot run the supervisor. There it has no engine, so images
// are handed over first. They are unpacked inside: the disks of macOS and Windows do not hold a Linux tree faithfully.

import { createHash } from 'node:crypto';
import {
  createReadStream,
  createWriteStream,
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { exportImage } from '../../backends/docker/containers/image-export.js';
import { Engine } from '../../backends/docker/engine/engine.js';
import type { WantedImages } from '../../backends/needs-container.js';
import type { ServerImage } from '../../core/contracts/system.js';
import { AssayError } from '../../core/kernel/errors.js';
import { announcingBuild } from '../../core/modules/builds.js';
import { type CachedImage, cachedImage, cacheImage, updatedImage } from './cache.js';
import { describeImage, type ImageDescription } from './engine-image.js';
import { unpack } from './unpack.js';

/** The variable that gives the container the digest of each image, by {@link keyOf}. */
const DIGESTS = 'ASSAY_IMAGES';
const SETTINGS = 'settings.json';
const ARCHIVE = 'files.tar';

/**
 * Outside the container: has each image unpacked inside, unless it is there from an earlier command.
 *
 * @param receive calls {@link receiveImage} in the container
 */
export async function handOverImages(
  { system, images }: WantedImages,
  receive: (folder: string) => Promise<boolean>,
  onProgress: (text: string) => void,
): Promise<void> {
  const engine = new Engine();
  const digests: Record<string, string> = {};
  for (const [key, image] of new Map(images.map((each) => [keyOf(each), each]))) {
    const described = await describeImage(engine, system, image, onProgress);
    digests[key] = described.digest;
    const folder = mkdtempSync(join(sharedWithEngine(), '.assay-image-'));
    try {
      writeFileSync(join(folder, SETTINGS), JSON.stringify(described));
      if (await receive(folder)) continue;
      onProgress(`unpacking the image ${described.name}`);
      await announcingBuild(`unpacking the image ${described.name} for the simulator`, () =>
        exportImage(engine, described.name, (archive) => pipeline(archive, createWriteStream(join(folder, ARCHIVE)))),
      );
      if (!(await receive(folder)))
        throw new AssayError(
          'harness',
          `the image ${described.name} could not be unpacked`,
          'Check that the disk has enough free space.',
        );
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  }
  process.env[DIGESTS] = JSON.stringify(digests);
}

/** Of a Mac's folders, Colima shares only the home folder. */
function sharedWithEngine(): string {
  return process.platform === 'darwin' ? homedir() : tmpdir();
}

/** Inside the container: unpacks the image in this folder. False if it needs the image's files, and they are not there. */
export async function receiveImage(folder: string): Promise<boolean> {
  const described = JSON.parse(readFileSync(join(folder, SETTINGS), 'utf8')) as ImageDescription;
  const archive = join(folder, ARCHIVE);
  if (updatedImage(described)) return true;
  if (!existsSync(archive)) return false;
  await cacheImage(described.digest, async (root) => ({
    ...described,
    ...(await unpack(createReadStream(archive), root)),
  }));
  return true;
}

/** Inside the container: the image, if it was handed over. */
export function handedOverImage(image: ServerImage): CachedImage | undefined {
  const digest = JSON.parse(process.env[DIGESTS] ?? '{}')[keyOf(image)];
  return digest && cachedImage(digest);
}

/** The same outside and inside, where a path of Windows has another drive and other separators. */
function keyOf(image: ServerImage): string {
  const text = JSON.stringify(image, (_, value) =>
    typeof value === 'string'
      ? value
          .replaceAll('\\', '/')
          .replace(/^(file:\/\/)?\/?([a-z]):?\//i, (_all, _url, drive) => `/${drive.toLowerCase()}/`)
      : value,
  );
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}
