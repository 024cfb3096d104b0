import { createHash, randomUUID } from 'node:crypto';
import { readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { tryOrUndefined } from '../kernel/thrown.js';
import { makeFolder } from '../reading/files.js';
import { cacheFolder } from './cache-folder.js';

/** Names the cache folder for a process that cannot find it, because it has another user and another `TMPDIR`. */
export const CACHE_VARIABLE = 'ASSAY_INHERITED_CACHE';

/** A file this new is not cached. Some file systems round times to seconds, and so would hide a second write. */
const SETTLED_MS = 3000;

/** Beyond these limits, the oldest values are deleted. Each temporary build of a program would otherwise leave some. */
const MOST = { files: 1000, bytes: 2 ** 28 } as const;

/**
 * Computes a JSON value once for all threads and commands. The cache only saves time: if it cannot be read or written, it
 * is empty.
 *
 * @param name what the value is of, such as a path. Each name keeps only its latest value.
 * @param version all else that the value depends on
 */
export function cachedOnDisk<Value>(name: unknown, version: unknown, compute: () => Value): Value {
  const file = tryOrUndefined(() => join(process.env[CACHE_VARIABLE] ?? cacheFolder(), 'computed', hashOf(name)));
  if (file === undefined) return compute();
  const stamp = hashOf(version);
  const stored: { stamp: string; value: Value } | undefined = tryOrUndefined(() =>
    JSON.parse(readFileSync(file, 'utf8')),
  );
  if (stored?.stamp === stamp) return stored.value;
  const value = compute();
  tryOrUndefined(() => {
    const draft = `${file}.${randomUUID()}`;
    makeFolder(dirname(file));
    deleteOldest(dirname(file));
    writeFileSync(draft, JSON.stringify({ stamp, value }));
    renameSync(draft, file);
  });
  return value;
}

/** As {@link cachedOnDisk}, for a value that depends only on its name and the contents of these files. */
export function cachedByFiles<Value>(name: unknown, paths: readonly string[], compute: () => Value): Value {
  const files = paths.map((path) => statSync(path));
  if (files.some(({ ctimeMs }) => Date.now() - ctimeMs < SETTLED_MS)) return compute();
  // Use ctime, because a tool that replaces a file may keep its mtime.
  const version = files.map(({ dev, ino, size, ctimeMs }) => [dev, ino, size, ctimeMs]);
  return cachedOnDisk(name, version, compute);
}

function deleteOldest(folder: string): void {
  const files = readdirSync(folder).flatMap((name) => {
    const status = statSync(join(folder, name), { throwIfNoEntry: false });
    return status ? [{ name, size: status.size, mtimeMs: status.mtimeMs }] : [];
  });
  let bytes = 0;
  for (const [newer, { name, size }] of files.sort((left, right) => right.mtimeMs - left.mtimeMs).entries()) {
    bytes += size;
    if (newer >= MOST.files || bytes > MOST.bytes) rmSync(join(folder, name), { force: true });
  }
}

function hashOf(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value)).digest('hex');
}
