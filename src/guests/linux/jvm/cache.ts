import { realpathSync } from 'node:fs';
import { join, posix, relative } from 'node:path';
import { cacheFolder } from '../../../core/modules/cache-folder.js';
import { makeFolder } from '../../../core/reading/files.js';

/** Where a node sees {@link javaCache}, read-only, once it has started a JVM. */
export const SEEN_CACHE = '/assay/java';

/** The folder for what Assay makes for JVMs. */
export function javaCache(): string {
  const folder = join(cacheFolder(), 'java');
  makeFolder(folder);
  return realpathSync(folder);
}

/** The path at which a node sees a file in {@link javaCache}. */
export function seenInCache(path: string): string {
  return posix.join(SEEN_CACHE, relative(javaCache(), path));
}
