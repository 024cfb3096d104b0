import type { FileStatus } from '../../../../core/ports/files.js';
import { type AnyFunction, withCallback, withPromise } from '../callbacks.js';
import type { EventLoop } from '../loop.js';

class Entry {
  readonly #kind: FileStatus['kind'];

  constructor(kind: FileStatus['kind']) {
    this.#kind = kind;
  }

  isFile(): boolean {
    return this.#kind === 'file';
  }

  isDirectory(): boolean {
    return this.#kind === 'folder';
  }
}

for (const kind of ['SymbolicLink', 'BlockDevice', 'CharacterDevice', 'FIFO', 'Socket'])
  Object.defineProperty(Entry.prototype, `is${kind}`, { value: () => false });

export class Dirent extends Entry {
  readonly path: string;

  constructor(
    readonly name: string,
    readonly parentPath: string,
    kind: FileStatus['kind'],
  ) {
    super(kind);
    this.path = parentPath;
  }
}

/** An open folder, with a snapshot of its entries from the time it was opened. */
export class Dir {
  readonly #left: Dirent[];
  readonly #loop: EventLoop;

  constructor(
    readonly path: string,
    entries: Dirent[],
    loop: EventLoop,
  ) {
    this.#left = entries;
    this.#loop = loop;
  }

  readSync(): Dirent | null {
    return this.#left.shift() ?? null;
  }

  closeSync(): void {}

  read(callback?: unknown): unknown {
    return this.#later(() => this.readSync(), callback);
  }

  close(callback?: unknown): unknown {
    return this.#later(() => this.closeSync(), callback);
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<unknown> {
    for (let entry = await this.read(); entry; entry = await this.read()) yield entry;
  }

  #later(work: AnyFunction, callback: unknown): unknown {
    return callback === undefined ? withPromise(this.#loop, work)() : withCallback(this.#loop, work)(callback);
  }
}

export class Stats extends Entry {
  constructor({ kind, size, inode, modifiedUs }: FileStatus, bigint = false) {
    super(kind);
    const ms = Math.floor(modifiedUs / 1000);
    const mode = kind === 'file' ? 0o100644 : 0o40755;
    const numbers: Record<string, number> = { dev: 1, ino: inode, mode, nlink: 1, uid: 1000, gid: 1000, rdev: 0, size };
    Object.assign(numbers, { blksize: 4096, blocks: Math.ceil(size / 512) });
    for (const time of ['atime', 'mtime', 'ctime', 'birthtime']) {
      numbers[`${time}Ms`] = ms;
      Reflect.set(this, time, new Date(ms));
    }
    for (const [name, value] of Object.entries(numbers)) Reflect.set(this, name, bigint ? BigInt(value) : value);
  }
}
