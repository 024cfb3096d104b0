import { randomUUID } from 'node:crypto';
import {
  closeSync,
  existsSync,
  openSync,
  readdirSync,
  realpathSync,
  renameSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { extname, join, posix, relative } from 'node:path';
import { fileTextOrEmpty, hashOfFile } from '../../../backends/build/file-hashes.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';
import { cacheFolder } from '../../../core/modules/cache-folder.js';
import { makeFolder, statOf } from '../../../core/reading/files.js';

/** Where a node sees {@link javaCache}, read-only, once it has started a JVM. */
export const GUEST_CACHE_PATH = '/assay/java';

/** Each build of a program leaves about 100 MB. An entry stays if it is among those last used, or was used recently. */
const KEPT = { entries: 18, ms: 600_000 } as const;

/** How long to wait for a file that another thread is writing. That thread may have been ended. */
const PATIENCE_MS = 60_000;

const LONG_AGO = new Date('2024-01-01');

/** The hash that a file had when it was written lies next to it. */
const HASH_SUFFIX = '-sha256';

const hashes = new Map<string, string>();

/** The folder for what Assay makes for JVMs. */
export function javaCache(): string {
  const folder = join(cacheFolder(), 'java');
  makeFolder(folder);
  return realpathSync(folder);
}

/** The path at which a node sees a file in {@link javaCache}. */
export function guestPathInCache(path: string): string {
  return posix.join(GUEST_CACHE_PATH, relative(javaCache(), path));
}

/**
 * The path of a file in {@link javaCache}, which is written first if it is missing or damaged.
 *
 * @param write gets a descriptor. It must write the same bytes whoever calls it.
 * @param isAnew whether to write a file that exists
 */
export function cachedFile(name: string, write: (output: number) => void, isAnew = false): string {
  const path = join(javaCache(), name);
  while (!isIntact(path) && isBeingWritten(name)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
  if (isAnew || !isIntact(path)) {
    const draft = `${path}.${randomUUID()}.${process.pid}`;
    const output = openSync(draft, 'w');
    try {
      deleteUnused();
      write(output);
      writeFileSync(path + HASH_SUFFIX, hashOfFile(draft));
      renameSync(draft, path);
    } finally {
      closeSync(output);
      rmSync(draft, { force: true });
    }
  }
  markUsed(path);
  markUsed(path + HASH_SUFFIX);
  return path;
}

/** A JVM does not check its archive. With a damaged one, it crashes or computes nonsense. */
function isIntact(path: string): boolean {
  const status = statOf(path);
  if (!status) return false;
  // Each use renews the ctime, so `hashOfFile` alone would read the file at every start.
  const stamp = `${path} ${status.ino} ${status.birthtimeMs} ${status.size} ${status.mtimeMs}`;
  return getOrAdd(hashes, stamp, () => hashOfFile(path)) === fileTextOrEmpty(path + HASH_SUFFIX);
}

/** Keeps an entry of {@link javaCache} from being deleted. It renews the entry's ctime, which a node cannot see. */
export function markUsed(entry: string): void {
  // A read-only cache loses no entry.
  tryOrUndefined(() => utimesSync(entry, LONG_AGO, LONG_AGO));
}

/** All jobs of a hunt want the same file at once. */
function isBeingWritten(name: string): boolean {
  return entries().some(
    (each) =>
      each.name.startsWith(`${name}.`) &&
      each.idleMs < PATIENCE_MS &&
      existsSync(`/proc/${extname(each.name).slice(1)}`),
  );
}

/** Call it before adding an entry. */
export function deleteUnused(): void {
  for (const { name, idleMs } of entries().slice(KEPT.entries))
    if (idleMs > KEPT.ms) rmSync(join(javaCache(), name), { recursive: true, force: true });
}

/** The one that was used last comes first. */
function entries(): { readonly name: string; readonly idleMs: number }[] {
  const folder = javaCache();
  return readdirSync(folder)
    .map((name) => ({ name, idleMs: Date.now() - (statOf(join(folder, name))?.ctimeMs ?? 0) }))
    .sort((left, right) => left.idleMs - right.idleMs);
}
