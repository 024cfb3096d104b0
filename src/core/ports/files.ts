import type { Micros } from '../kernel/units.js';
import type { SystemError } from './system-error.js';

/**
 * A machine's file system, as one process sees it. Paths are absolute, with `/`, and `..` never leaves the root. Every
 * call may throw a {@link SystemError}.
 *
 * A kill loses nothing that was written. A power failure may lose whatever was not synced: a file's bytes are durable
 * once the file is synced, and its name once its folder is synced.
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
  /** Renames `from`, replacing anything that exists at `to`. */
  rename(from: string, to: string): void;
}

/** An open file. It stays usable after it is unlinked. The caller tracks the file position. */
export interface OpenFile {
  stat(): FileStatus;
  /** The file's current path, after any renames. Undefined if it was removed. */
  locate(): string | undefined;
  /** Returns fewer than `length` bytes at the end of the file. */
  read(offset: number, length: number): Uint8Array;
  /**
   * Copies the bytes. A gap before them is filled with zeros.
   *
   * @returns how many were written: fewer if the disk became full
   */
  write(offset: number, bytes: Uint8Array): number;
  truncate(size: number): void;
  /** Extends the file to at least this size, with room that stays when the disk becomes full. */
  allocate(size: number): void;
  /** Makes the file's bytes, or the folder's entries, durable. Blocks the process meanwhile. */
  sync(scope?: SyncScope): void;
  /**
   * Like {@link sync}, but does not block. `done` is called while the process is not running, and the process is
   * scheduled afterwards.
   */
  syncInBackground(done: (error?: SystemError) => void, scope?: SyncScope): void;
}

/** What a sync of a file covers. By default everything, as with `fsync`. */
export interface SyncScope {
  /** Only the bytes and what is needed to read them, as with `fdatasync`, `O_DSYNC` and `msync`. */
  readonly dataOnly?: boolean | undefined;
  /** Only the pages that hold these bytes, as with `O_SYNC`, `O_DSYNC` and `msync`. */
  readonly range?: { readonly offset: number; readonly length: number } | undefined;
}

export interface FileStatus {
  readonly kind: 'file' | 'folder';
  readonly size: number;
  /** Unique among the machine's files. */
  readonly inode: number;
  /** By the machine's wall clock, since 1970. */
  readonly modifiedUs: Micros;
}
