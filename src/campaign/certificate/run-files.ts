import { createHash } from 'node:crypto';
import { createReadStream, readdirSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { isFile, isFolder } from '../../core/reading/files.js';

/** The paths of the files below a folder, those behind links included. */
export function filesIn(folder: string): string[] {
  if (!isFolder(folder)) return [];
  return readdirSync(folder, { withFileTypes: true, recursive: true })
    .filter((entry) => !entry.isDirectory())
    .map((entry) => relative(folder, join(entry.parentPath, entry.name)).split(sep).join('/'))
    .sort();
}

export function sha256(contents: string | Buffer): string {
  return createHash('sha256').update(contents).digest('hex');
}

/** The SHA-256 of each given file in the folder. Skips missing files. */
export async function hashFiles(folder: string, paths: readonly string[]): Promise<Record<string, string>> {
  const hashes: [path: string, hash: string][] = [];
  for (const path of paths.filter((each) => isFile(join(folder, each)))) {
    const hash = createHash('sha256');
    await pipeline(createReadStream(join(folder, path)), hash);
    hashes.push([path, hash.digest('hex')]);
  }
  return Object.fromEntries(hashes);
}
