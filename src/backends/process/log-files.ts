import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, posix, relative } from 'node:path';
import { matchesAnyPath } from '../docker/containers/data-files.js';

/** What the other backends call a node's working folder. */
const DATA_FOLDER = '/assay/data';

/** The contents of those files in a node's working folder that the adapter's `logFiles` name. */
export function readLogFiles(patterns: readonly string[], folder: string): Uint8Array[] {
  if (patterns.length === 0 || !existsSync(folder)) return [];
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
    .filter((path) => matchesAnyPath(patterns, posix.join(DATA_FOLDER, relative(folder, path))))
    .sort()
    .map((path) => readFileSync(path));
}
