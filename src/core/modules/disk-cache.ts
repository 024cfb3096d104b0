import { createHash, randomUUID } from 'node:crypto';
import { readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { orUndefined } from '../kernel/thrown.js';
import { makeFolder } from '../reading/files.js';
import { cacheFolder } from './cache-folder.js';

/** Names the cache folder for a process that cannot find it, because it has another user and another `TMPDIR`. */
export const CACHE_VARIABLE = 'ASSAY_INHERITED_CACHE';

/**
 * Computes a JSON value once for all threads and commands. The cache only saves time: if it cannot be read or written, it
 * is empty.
 *
 * @param name what the value is of, such as a path. Each name keeps only its latest value.
 * @param version all else that the value depends on
 */
export function cachedOnDisk<Value>(name: unknown, version: unknown, compute: () => Value): Value {
  const file = orUndefined(() => join(process.env[CACHE_VARIABLE] ?? cacheFolder(), 'computed', hashOf(name)));
  if (file === undefined) return compute();
  const stamp = hashOf(version);
  const stored: { stamp: string; value: Value } | undefined = orUndefined(() => JSON.parse(readFileSync(file, 'utf8')));
  if (stored?.stamp === stamp) return stored.value;
  const value = compute();
  orUndefined(() => {
    const draft = `${file}.${randomUUID()}`;
    makeFolder(dirname(file));
    writeFileSync(draft, JSON.stringify({ stamp, value }));
    renameSync(draft, file);
  });
  return value;
}

/** Changes when the file is written or replaced, also by a tool that keeps its time of modification. */
export function versionOfFile(path: string | URL): string {
  const { ino, size, ctimeMs } = statSync(path);
  return `${ino} ${size} ${ctimeMs}`;
}

function hashOf(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value)).digest('hex');
}
