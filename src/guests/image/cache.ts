import { randomUUID } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { HealthCheck } from '../../backends/start-and-volumes/health-check.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { cacheFolder } from '../../core/modules/cache-folder.js';
import { makeFolder } from '../../core/reading/files.js';

/** What an image says about its program and its folders. */
export interface ImageSettings {
  /** Name and tag, for the report. */
  readonly name: string;
  /** A hash of its layers and configuration, in hexadecimal digits. */
  readonly digest: string;
  readonly entrypoint: readonly string[];
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly user: string;
  readonly workingFolder: string;
  readonly volumes: readonly string[];
  readonly healthCheck?: HealthCheck | undefined;
  /** Its `STOPSIGNAL`. */
  readonly stopSignal?: string | undefined;
  /** The folders in which an ordinary user may write. */
  readonly openFolders: readonly string[];
  /** The files that such a user may change. */
  readonly openFiles: readonly string[];
}

export interface CachedImage extends ImageSettings {
  /** The folder with its files. */
  readonly root: string;
}

const SETTINGS = 'settings.json';

/** The name of a marker file in an image's folder. Each process that has used the image leaves one, with its PID. */
const USER = /^used-by-(\d+)$/;

/**
 * The cache folder. It has one subfolder per image, named by its digest, and one file per image description, which
 * holds the digest.
 */
function imagesFolder(): string {
  return join(cacheFolder(), 'images');
}

/** The suffix changes with {@link ImageSettings}, so that an image is unpacked again. */
function folderOf(digest: string): string {
  return join(imagesFolder(), `${digest}-2`);
}

export function cachedImage(digest: string): CachedImage | undefined {
  return imageIn(folderOf(digest));
}

function imageIn(folder: string): CachedImage | undefined {
  return unlessGone(undefined, () => {
    const settings = JSON.parse(readFileSync(join(folder, SETTINGS), 'utf8')) as ImageSettings;
    return { ...settings, root: join(folder, 'root') };
  });
}

/** Keeps `assay clean` from removing the image. False if the image has already been removed. */
export function markUsed({ digest }: CachedImage): boolean {
  return unlessGone(false, () => {
    writeFileSync(join(folderOf(digest), `used-by-${process.pid}`), '');
    return true;
  });
}

/** @param fill writes the image's files into a new folder */
export async function cacheImage(
  digest: string,
  fill: (root: string) => Promise<Pick<ImageSettings, 'name' | 'digest'>>,
): Promise<CachedImage> {
  // Fill a temporary folder and rename it, because other runs may be doing the same concurrently.
  const draft = join(imagesFolder(), `${digest}.${randomUUID()}`);
  makeFolder(draft);
  writeFileSync(join(draft, `used-by-${process.pid}`), '');
  try {
    writeFileSync(join(draft, SETTINGS), JSON.stringify(await fill(join(draft, 'root'))));
    renameSync(draft, folderOf(digest));
  } catch (error) {
    if (cachedImage(digest) === undefined) throw error;
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
  return cachedImage(digest) as CachedImage;
}

/** The cached image, if any. One that an older release has unpacked gets the settings that it lacks, for runs without an engine. */
export function updatedImage({
  digest,
  healthCheck,
  stopSignal,
}: Pick<ImageSettings, 'digest' | 'healthCheck' | 'stopSignal'>): CachedImage | undefined {
  const image = cachedImage(digest);
  if (!image || ((image.healthCheck || !healthCheck) && image.stopSignal === stopSignal)) return image;
  const draft = join(folderOf(digest), randomUUID());
  writeFileSync(draft, JSON.stringify({ ...image, root: undefined, healthCheck, stopSignal }));
  renameSync(draft, join(folderOf(digest), SETTINGS));
  return cachedImage(digest);
}

/** Records which image the engine built from a description, for later runs without an engine. */
export function rememberImage(description: string, { digest }: CachedImage): void {
  const draft = join(imagesFolder(), randomUUID());
  writeFileSync(draft, digest);
  renameSync(draft, join(imagesFolder(), `${description}.digest`));
}

export function rememberedImage(description: string): CachedImage | undefined {
  const file = join(imagesFolder(), `${description}.digest`);
  return existsSync(file) ? cachedImage(readFileSync(file, 'utf8')) : undefined;
}

/**
 * The unpacked images, and partly unpacked ones that killed runs left behind. `user` is a live process that has used
 * the image.
 */
export function listImages(): { readonly name: string; readonly user: number | undefined; remove(): void }[] {
  // Images are unpacked only on Linux.
  if (process.platform !== 'linux') return [];
  const folder = imagesFolder();
  const entries = existsSync(folder) ? readdirSync(folder, { withFileTypes: true }) : [];
  return entries
    .filter((entry) => entry.isDirectory())
    .flatMap(({ name }) =>
      unlessGone([], () => ({
        // The settings of a partly unpacked image may be cut short.
        name: tryOrUndefined(() => imageIn(join(folder, name))?.name) ?? name,
        user: userOf(join(folder, name)),
        remove() {
          // Rename before deleting, so that no run finds a half-deleted image.
          const aside = join(folder, randomUUID());
          unlessGone(undefined, () => renameSync(join(folder, name), aside));
          rmSync(aside, { recursive: true, force: true });
        },
      })),
    );
}

function userOf(folder: string): number | undefined {
  const ids = readdirSync(folder).flatMap((name) => USER.exec(name)?.[1] ?? []);
  return ids.map(Number).find((id) => existsSync(`/proc/${id}`));
}

/** Other processes rename and remove the folders of the cache at any time. */
function unlessGone<Result, Otherwise>(otherwise: Otherwise, work: () => Result): Result | Otherwise {
  try {
    return work();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return otherwise;
    throw error;
  }
}
