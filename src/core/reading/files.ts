import { closeSync, openSync, readSync, type Stats, statSync } from 'node:fs';
import { orUndefined } from '../kernel/thrown.js';

/** Undefined if the path cannot be examined, for any reason. `throwIfNoEntry` covers only a missing one. */
export function statOf(path: string): Stats | undefined {
  return orUndefined(() => statSync(path, { throwIfNoEntry: false }));
}

/** False for a dangling link, and for a pipe or a device, where a read might never end. */
export function isFile(path: string): boolean {
  return statOf(path)?.isFile() === true;
}

export function isFolder(path: string): boolean {
  return statOf(path)?.isDirectory() === true;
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
