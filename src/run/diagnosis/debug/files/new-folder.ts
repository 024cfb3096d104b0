import {
  closeSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeSync,
} from 'node:fs';
import { basename, dirname, join, posix, resolve } from 'node:path';
import { AssayError, messageOf } from '../../../../core/kernel/errors.js';
import { tryOrUndefined } from '../../../../core/kernel/thrown.js';
import { isFolder, makeFolder, pathExists } from '../../../../core/reading/files.js';
import type { CopiedEntry } from './disk-snapshot.js';

/** @throws AssayError `bad-argument` unless there is nothing at the path, or an empty folder */
export function requireUnusedPath(folder: string): void {
  if (folder !== '' && (!pathExists(folder) || tryOrUndefined(() => readdirSync(folder).length) === 0)) return;
  throw new AssayError('bad-argument', `--files would overwrite "${folder}"`, 'Name a new or an empty folder.');
}

/**
 * Lets `write` fill a hidden folder, and then gives its content the name `folder`. After an error, nothing is left.
 *
 * @throws AssayError `bad-argument` if the folder is in use or cannot be written
 */
export function fillNewFolder(folder: string, write: (hidden: string) => void): void {
  requireUnusedPath(folder);
  const path = resolve(folder);
  // An empty folder stays, because it may be a mount or somebody's working folder.
  const exists = isFolder(path);
  const hidden = join(exists ? path : dirname(path), `.${basename(path)}.${process.pid}.partial`);
  let made: string | undefined;
  try {
    made = makeFolder(hidden);
    write(hidden);
    if (!exists) renameSync(hidden, path);
    else for (const name of readdirSync(hidden)) renameSync(join(hidden, name), join(path, name));
    rmSync(hidden, { recursive: true, force: true });
  } catch (error) {
    if (made !== undefined) rmSync(made, { recursive: true, force: true });
    const wayOut = 'Name a folder that you can write to, on a disk with room; nothing was written.';
    throw new AssayError('bad-argument', `--files cannot write ${folder}: ${messageOf(error)}`, wayOut, {
      cause: error,
    });
  }
}

/**
 * Writes a node's files into a new folder, which stands for its `/`. Each entry is created, never opened, so no write
 * follows a link.
 */
export function writeTree(root: string, entries: readonly CopiedEntry[]): void {
  makeFolder(root);
  for (const entry of entries) {
    // On Windows, a backslash in a name would separate folders.
    const path = join(root, process.platform === 'win32' ? entry.path.replaceAll('\\', '%5C') : entry.path);
    if (entry.kind === 'folder') mkdirSync(path);
    if (entry.kind === 'link') symlinkSync(targetInside(entry.path, entry.target), path);
    if (entry.kind !== 'file') continue;
    const file = openSync(path, 'wx', (entry.mode & 0o755) | 0o600);
    try {
      for (const { offset, bytes } of entry.content.extents()) {
        for (let at = 0; at < bytes.length; ) at += writeSync(file, bytes, at, bytes.length - at, offset + at);
      }
      ftruncateSync(file, entry.size);
    } finally {
      closeSync(file);
    }
  }
}

/** A target that leads to the copy of the node's file, and never to a file of this machine. */
function targetInside(link: string, target: string): string {
  const folder = posix.dirname(link);
  return posix.relative(folder, posix.resolve(folder, target)) || '.';
}
