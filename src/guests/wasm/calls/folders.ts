import { isUtf8 } from 'node:buffer';
import { posix } from 'node:path';
import type { FileStatus, Files, OpenFile } from '../../../core/ports/files.js';
import type { GuestEnvironment } from '../../guest.js';
import { CallError, ERRNO, FD_RIGHT, FILE_TYPE, type WasiCalls } from './abi.js';
import type { CallContext } from './context.js';
import type { Descriptor } from './descriptors.js';
import { encodeFilestat, inodeOf, OpenFileOrFolder, RegularFile } from './files.js';
import { openSocketPath, SOCKET_FOLDER } from './sockets.js';

const OPEN = { create: 1, folder: 2, exclusive: 4, truncate: 8 } as const;
const LONGEST_PATH = 4096;

class Folder extends OpenFileOrFolder {
  readonly type = FILE_TYPE.folder;
  /** A snapshot of the entries from when listing began, so that removing an entry meanwhile does not skip another. */
  listing: Uint8Array[] | undefined;

  /** @param preopenedAs its name for the guest, if the process starts with it */
  constructor(
    readonly file: OpenFile,
    readonly preopenedAs?: string,
  ) {
    super();
  }

  override read(): never {
    throw new CallError('EISDIR');
  }
}

/**
 * The preopened folders of a process.
 *
 * Go takes its working directory from `PWD`, so it gets just the root. The C library, which Rust also uses, always
 * starts in `/` and makes the same call for `log` and `/log`. For those programs the working directory is therefore
 * mounted as `/`, and the real root's folders are mounted inside it.
 */
export function preopenedFolders({ files, folder }: GuestEnvironment, readsPwd: boolean): Descriptor[] {
  const mount = (path: string, name: string) => new Folder(files.open(path), name);
  if (readsPwd || folder === '/') return [mount('/', '/')];
  const tops = files.list('/').map((name) => `/${name}`);
  return [mount(folder, '/'), ...tops.filter((top) => files.stat(top).kind === 'folder').map((top) => mount(top, top))];
}

/** The calls that take a folder, most of them with a path below it. */
export function folderCalls({ machine, memory, descriptors }: CallContext) {
  function folderOf(fd: number): Folder {
    const descriptor = descriptors.get(fd);
    if (!(descriptor instanceof Folder)) throw new CallError('ENOTDIR');
    return descriptor;
  }

  function preopenedName(fd: number): Uint8Array {
    const folder = descriptors.get(fd);
    if (!(folder instanceof Folder) || folder.preopenedAs === undefined) throw new CallError('EBADF');
    return Buffer.from(folder.preopenedAs);
  }

  function textAt(at: number, length: number): string {
    if (length === 0) throw new CallError('ENOENT');
    if (length > LONGEST_PATH) throw new CallError('ENAMETOOLONG');
    const bytes = Buffer.from(memory.read(at, length));
    if (bytes.includes(0)) throw new CallError('EINVAL');
    if (!isUtf8(bytes)) throw new CallError('EILSEQ');
    return bytes.toString();
  }

  function requireFolder(path: string): void {
    if (machine.files.stat(path).kind !== 'folder') throw new CallError('ENOTDIR');
  }

  /** Resolves one component at a time, as a kernel does: the component before `.` or `..` must be a folder. */
  function resolve(fd: number, text: string): string {
    const start = folderOf(fd).file.locate();
    if (start === undefined) throw new CallError('ENOENT');
    return text.split('/').reduce((path, name) => {
      if (name === '.' || name === '..') requireFolder(path);
      return posix.resolve(path, name);
    }, start);
  }

  const pathAt = (fd: number, at: number, length: number) => resolve(fd, textAt(at, length));

  /** Resolves the path of something that must already exist. A path that ends in a slash must be a folder. */
  function existingAt(fd: number, at: number, length: number): string {
    const text = textAt(at, length);
    const path = resolve(fd, text);
    if (text.endsWith('/')) requireFolder(path);
    return path;
  }

  function statusAt(fd: number, at: number, length: number): FileStatus {
    return machine.files.stat(existingAt(fd, at, length));
  }

  function open(path: string, how: number, rights: number): Descriptor {
    if (how & OPEN.folder && how & OPEN.create) throw new CallError('EINVAL');
    if (how & OPEN.folder) requireFolder(path);
    const create = (how & OPEN.create) !== 0;
    const exclusive = create && (how & OPEN.exclusive) !== 0;
    const file = machine.files.open(path, { create, exclusive, truncate: (how & OPEN.truncate) !== 0 });
    if (file.stat().kind === 'file') return Object.assign(new RegularFile(file), { rights: rights & FD_RIGHT.all });
    if (!(how & OPEN.folder) && rights & FD_RIGHT.write) throw new CallError('EISDIR');
    return new Folder(file);
  }

  return {
    fd_prestat_get: (fd, resultAt) => memory.write64(resultAt, BigInt(preopenedName(fd).length) << 32n),
    fd_prestat_dir_name(fd, at, length) {
      const name = preopenedName(fd);
      return name.length > length ? ERRNO.ENAMETOOLONG : memory.write(at, name);
    },
    fd_readdir(fd, at, length, cookie, resultAt) {
      const folder = folderOf(fd);
      memory.check(at, length);
      if (cookie < 0) return ERRNO.EINVAL;
      if (cookie === 0 || folder.listing === undefined) folder.listing = list(machine.files, folder.file.locate());
      const bytes = Buffer.concat(folder.listing.slice(cookie)).subarray(0, length);
      memory.write(at, bytes);
      return memory.write32(resultAt, bytes.length);
    },
    path_open(fd, _lookup, at, length, how, rights, _inheritedRights, flags, resultAt) {
      memory.check(resultAt, 4);
      const text = textAt(at, length);
      if (folderOf(fd).preopenedAs === '/' && text.startsWith(`${SOCKET_FOLDER}/`)) {
        const special = openSocketPath(machine.streams, descriptors, text.slice(SOCKET_FOLDER.length + 1));
        return memory.write32(resultAt, descriptors.add(special));
      }
      const opened = open(resolve(fd, text), text.endsWith('/') ? how | OPEN.folder : how, rights);
      opened.flags = flags & 0x1f;
      return memory.write32(resultAt, descriptors.add(opened));
    },
    path_filestat_get(fd, _lookup, at, length, resultAt) {
      const status = statusAt(fd, at, length);
      memory.write(resultAt, encodeFilestat(FILE_TYPE[status.kind], status));
    },
    path_create_directory: (fd, at, length) => machine.files.makeFolder(pathAt(fd, at, length)),
    path_remove_directory(fd, at, length) {
      const path = pathAt(fd, at, length);
      return posix.basename(textAt(at, length)) === '.' ? ERRNO.EINVAL : machine.files.removeFolder(path);
    },
    path_unlink_file: (fd, at, length) => machine.files.remove(existingAt(fd, at, length)),
    path_rename(fd, at, length, toFd, toAt, toLength) {
      const from = existingAt(fd, at, length);
      const to = textAt(toAt, toLength);
      if (to.endsWith('/')) requireFolder(from);
      machine.files.rename(from, resolve(toFd, to));
    },
    path_readlink(fd, at, length) {
      statusAt(fd, at, length);
      return ERRNO.EINVAL;
    },
    path_filestat_set_times(fd, _lookup, at, length) {
      statusAt(fd, at, length);
      return ERRNO.ENOTSUP;
    },
    path_link: () => ERRNO.ENOTSUP,
    path_symlink: () => ERRNO.ENOTSUP,
  } satisfies Partial<WasiCalls>;
}

/** Encodes each entry of a folder as a `dirent` followed by its name. A removed folder has no path, and no entries. */
function list(files: Files, path: string | undefined): Uint8Array[] {
  if (path === undefined) return [];
  return ['.', '..', ...files.list(path)].map((name, index) => {
    const status = files.stat(posix.resolve(path, name));
    const entry = Buffer.concat([Buffer.alloc(24), Buffer.from(name)]);
    entry.writeUInt32LE(index + 1, 0);
    entry.writeBigUInt64LE(inodeOf(status), 8);
    entry.writeUInt32LE(entry.length - 24, 16);
    entry.writeUInt8(FILE_TYPE[status.kind], 20);
    return entry;
  });
}
