import type { Micros } from '../kernel/units.js';
import type { SystemError } from './system-error.js';

/**
 * A machine's file system, as one process sees it. Paths are absolute, with `/`, and `..` never leaves the root. Every call
 * may throw a {@link SystemError}.
 *
 * A kill loses nothing that was written. A power failure may lose what was not synced: a file's bytes until the file is
 * synced, and a name until its folder is.
 */
export interface Files {
  /** Opens a file, or a folder in order to sync it. */
  open(
    path: string,
    how?: { readonly create?: boolean; readonly exclusive?: boolean; readonly truncate?: boolean },
  ): OpenFile;
  stat(path: string): FileStatus;
  /** The names in a folder, sorted. */
  list(path: string): string[];
  makeFolder(path: string): void;
  removeFolder(path: string): void;
  remove(path: string): void;
  /** Replaces what has the name `to`. */
  rename(from: string, to: string): void;
}

/** It stays usable after its name is removed. The caller keeps the position. */
export interface OpenFile {
  stat(): FileStatus;
  /** The path that it has now, after all renames. Undefined if it was removed. */
  locate(): string | undefined;
  /** Fewer bytes at the end of the file. */
  read(offset: number, length: number): Uint8Array;
  /**
   * Copies the bytes. A gap before them is filled with zeros.
   *
   * @returns how many were written: fewer if the disk became full
   */
  write(offset: number, bytes: Uint8Array): number;
  truncate(size: number): void;
  /** Makes the file's bytes, or the folder's names, durable. The process does nothing else meanwhile. */
  sync(): void;
  /** Like {@link sync}, while the process goes on. `done` is called between two of its turns, and then it gets a turn. */
  syncInBackground(done: (error?: SystemError) => void): void;
}

export interface FileStatus {
  readonly kind: 'file' | 'folder';
  readonly size: number;
  /** No other file of the machine has it. */
  readonly inode: number;
  /** By the machine's wall clock, since 1970. */
  readonly modifiedUs: Micros;
}
