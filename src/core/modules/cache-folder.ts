import { statSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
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

/** A path in the user's cache, for builds that are worth keeping after a reboot. */
export function lastingCacheFolder(...names: readonly string[]): string {
  return join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'assay', ...names);
}
