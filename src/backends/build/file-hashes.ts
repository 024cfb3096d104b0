import { createHash } from 'node:crypto';
import { closeSync, openSync, readdirSync, readFileSync, readSync } from 'node:fs';
import { join, relative } from 'node:path';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { cachedByFiles } from '../../core/modules/disk-cache.js';
import { isFile, statOf } from '../../core/reading/files.js';

const PIECE_BYTES = 2 ** 20;

/** Remembers what `read` returns until the file changes. Every run asks again. */
export function memoizeByFile<Value>(read: (path: string) => Value): (path: string) => Value {
  const known = new Map<string, { readonly stamp: string; readonly value: Value }>();
  return (path) => {
    const status = statOf(path);
    const stamp = `${status?.ino} ${status?.size} ${status?.ctimeMs}`;
    const earlier = known.get(path);
    if (earlier?.stamp === stamp) return earlier.value;
    const value = read(path);
    // A second write within one tick of the kernel's clock would keep the stamp.
    if (Math.abs(Date.now() - (status?.ctimeMs ?? 0)) > 20) known.set(path, { stamp, value });
    return value;
  };
}

/** Empty if the file cannot be read. */
export const fileTextOrEmpty = memoizeByFile((file): string => tryOrUndefined(() => readFileSync(file, 'utf8')) ?? '');

export function hashOfValue(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value)).digest('hex');
}

/** SHA-256 of the files' contents, one after another. Only that of large files is worth a place in the cache. */
export function hashOfContents(paths: readonly string[]): string {
  const isLarge = paths.some((path) => (statOf(path)?.size ?? 0) > PIECE_BYTES);
  return isLarge ? cachedByFiles(['hash', paths], paths, () => readHash(paths)) : readHash(paths);
}

/** A binary can be executable without being readable. */
export const hashOfFile: (path: string) => string = memoizeByFile(
  (path) => tryOrUndefined(() => hashOfContents([path])) ?? hashOfValue([statOf(path)?.size, statOf(path)?.mtimeMs]),
);

/** Covers the files' contents, and their paths from the folder. */
export function hashOfFiles(folder: string, files: readonly string[]): string {
  return hashOfValue(files.toSorted().map((file) => [relative(folder, file), hashOfFile(file)]));
}

/** The files whose names match, down to `depth` folders below. Hidden folders and links to folders are left out. */
export function filesIn(folder: string, name: RegExp, depth = Number.POSITIVE_INFINITY): string[] {
  return (tryOrUndefined(() => readdirSync(folder, { withFileTypes: true })) ?? []).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (!entry.isDirectory()) return name.test(entry.name) && (entry.isFile() || isFile(path)) ? [path] : [];
    return depth > 0 && !/^(\.|(node_modules|__pycache__)$)/.test(entry.name) ? filesIn(path, name, depth - 1) : [];
  });
}

let piece: Buffer | undefined;

function readHash(paths: readonly string[]): string {
  const hash = createHash('sha256');
  piece ??= Buffer.allocUnsafeSlow(PIECE_BYTES);
  for (const path of paths) {
    const file = openSync(path, 'r');
    for (let count = readSync(file, piece); count > 0; count = readSync(file, piece))
      hash.update(piece.subarray(0, count));
    closeSync(file);
  }
  return hash.digest('hex');
}
