import { posix } from 'node:path';
import type { FileStatus } from '../../../../core/ports/files.js';
import type { EventLoop } from '../loop.js';
import { CallFailure, type SyscallClient } from '../system.js';
import { type Path, pathOf } from './contents.js';
import { fileError, withNodeErrors } from './descriptors.js';
import { Dir, Dirent, Stats } from './entries.js';

interface Options {
  readonly recursive?: boolean;
  readonly force?: boolean;
  readonly withFileTypes?: boolean;
  readonly throwIfNoEntry?: boolean;
  readonly bigint?: boolean;
}

/** The synchronous calls of `node:fs` that concern names and folders, without `Sync` in their names. */
export function pathCalls(system: SyscallClient, loop: EventLoop, copyFile: (from: Path, to: Path) => void) {
  const random = system.random.fork('mkdtemp');
  const statusOf = (path: Path, syscall: string) =>
    withNodeErrors(() => system.call('stat', pathOf(path)), syscall, String(path));
  const kindOf = (path: Path): FileStatus['kind'] | undefined => {
    try {
      return system.call('stat', pathOf(path)).kind;
    } catch (error) {
      if (error instanceof CallFailure) return undefined;
      throw error;
    }
  };
  const change = (how: 'makeFolder' | 'removeFolder' | 'remove', syscall: string, path: Path) =>
    withNodeErrors(() => system.call('change', how, pathOf(path)), syscall, String(path));
  const list = (path: Path) => withNodeErrors(() => system.call('list', pathOf(path)), 'scandir', String(path));
  const stat = (path: Path, options?: Options) =>
    options?.throwIfNoEntry === false && !kindOf(path) ? undefined : new Stats(statusOf(path, 'stat'), options?.bigint);
  /** @returns the first folder that it made, if `recursive` */
  const mkdir = (path: Path, options?: Options): string | undefined => {
    const folder = pathOf(path);
    if (options?.recursive && kindOf(folder) === 'folder') return undefined;
    const first = options?.recursive ? (mkdir(posix.dirname(folder), options) ?? folder) : undefined;
    change('makeFolder', 'mkdir', path);
    return first;
  };
  const rm = (path: Path, options?: Options): void => {
    const kind = kindOf(path);
    if (kind === undefined && options?.force) return;
    if (kind === 'folder' && !options?.recursive)
      throw Object.assign(fileError('EISDIR', 'rm', String(path)), { code: 'ERR_FS_EISDIR' });
    for (const name of kind === 'folder' ? list(path) : []) rm(posix.join(pathOf(path), name), options);
    change(kind === 'folder' ? 'removeFolder' : 'remove', 'rm', path);
  };
  const entries = (folder: string, recursive = false): Dirent[] =>
    list(folder).flatMap((name) => {
      const path = posix.join(folder, name);
      const { kind } = statusOf(path, 'stat');
      return [new Dirent(name, folder, kind), ...(recursive && kind === 'folder' ? entries(path, true) : [])];
    });
  const readdir = (path: Path, options?: Options) => {
    if (!options?.withFileTypes && !options?.recursive) return list(path);
    const found = entries(typeof path === 'string' ? path : pathOf(path), options.recursive);
    if (options.withFileTypes) return found;
    return found.map(({ parentPath, name }) => posix.relative(pathOf(path), posix.join(parentPath, name)));
  };
  const cp = (from: Path, to: Path, options?: Options): void => {
    const isFolder = statusOf(from, 'cp').kind === 'folder';
    if (isFolder && !options?.recursive)
      throw Object.assign(fileError('EISDIR', 'cp', String(from)), { code: 'ERR_FS_EISDIR' });
    mkdir(isFolder ? to : posix.dirname(pathOf(to)), { recursive: true });
    if (isFolder)
      for (const name of list(from)) cp(posix.join(pathOf(from), name), posix.join(pathOf(to), name), options);
    else if (options?.force !== false || !kindOf(to)) copyFile(from, to);
  };
  /**
   * Makes a call such as `chmod` that only checks that the path exists. Simulated files have no owners or permissions,
   * and only a write changes their timestamp.
   */
  const ignored = (syscall: string) => (path: Path) => void statusOf(path, syscall);
  return {
    stat,
    lstat: stat,
    mkdir,
    rm,
    readdir,
    cp,
    opendir: (path: Path, options?: Options) => new Dir(String(path), entries(pathOf(path), options?.recursive), loop),
    exists: (path: Path) => Boolean(path) && kindOf(path) !== undefined,
    access: ignored('access'),
    chmod: ignored('chmod'),
    chown: ignored('chown'),
    utimes: ignored('utime'),
    futimes: () => {},
    fchmod: () => {},
    fchown: () => {},
    unlink: (path: Path) => change('remove', 'unlink', path),
    rmdir: (path: Path, options?: Options) =>
      options?.recursive ? rm(path, options) : change('removeFolder', 'rmdir', path),
    rename: (from: Path, to: Path) =>
      withNodeErrors(() => system.call('rename', pathOf(from), pathOf(to)), 'rename', String(from), String(to)),
    realpath(path: Path): string {
      statusOf(path, 'realpath');
      return pathOf(path);
    },
    readlink(path: Path): never {
      statusOf(path, 'readlink');
      throw fileError('EINVAL', 'readlink', String(path));
    },
    mkdtemp(prefix: string): string {
      const path = prefix + random.uint32().toString(36).padStart(6, '0').slice(-6);
      mkdir(path);
      return path;
    },
  };
}
