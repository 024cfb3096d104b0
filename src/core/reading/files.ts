import { closeSync, lstatSync, mkdirSync, openSync, readSync, type Stats, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { tryOrUndefined } from '../kernel/thrown.js';

/** Undefined if the path cannot be examined, for any reason. `throwIfNoEntry` covers only a missing one. */
export function statOf(path: string): Stats | undefined {
  return tryOrUndefined(() => statSync(path, { throwIfNoEntry: false }));
}

/** False for a dangling link, and for a pipe or a device, where a read might never end. */
export function isFile(path: string): boolean {
  return statOf(path)?.isFile() === true;
}

export function isFolder(path: string): boolean {
  return statOf(path)?.isDirectory() === true;
}

/** Whether anything exists at the path. A symbolic link counts, even a dangling one. */
export function pathExists(path: string): boolean {
  return tryOrUndefined(() => lstatSync(path)) !== undefined;
}

/**
 * `mkdir -p`. Returns the first folder that it made. Node's own never returns where a folder exists but refuses new
 * entries with `ENOENT`, as /proc does.
 */
export function makeFolder(path: string, mode?: number): string | undefined {
  const parent = dirname(path);
  const first = parent === path || statOf(parent) ? undefined : makeFolder(parent, mode);
  try {
    mkdirSync(path, mode);
    return first ?? path;
  } catch (error) {
    if (isFolder(path)) return first;
    throw error;
  }
}

/** At most `length` bytes of a file, from `at` on. */
export function readPart(path: string, at: number, length: number): Buffer {
  const file = openSync(path, 'r');
  try {
    const bytes = Buffer.allocUnsafe(length);
    return bytes.subarray(0, readSync(file, bytes, 0, length, at));
  } finally {
    closeSync(file);
  }
}
