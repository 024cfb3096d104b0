import { statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { makeFolder } from '../reading/files.js';

/** The cache folder. Only this user can write to it, because its contents get executed. */
export function cacheFolder(): string {
  const user = process.getuid?.();
  const folder = join(tmpdir(), `assay-cache-${user}`);
  makeFolder(folder, 0o700);
  const { uid, mode } = statSync(folder);
  if (uid !== user || (mode & 0o022) !== 0) throw new Error(`other users can write to ${folder}`);
  return folder;
}
