import type { GuestEnvironment } from '../../guest.js';
import { CallError, ERRNO, FD_FLAG, FD_RIGHT, FILE_TYPE, WOULD_BLOCK } from './abi.js';

const MOST_DESCRIPTORS = 65_536;

/** What a file descriptor refers to. */
export abstract class Descriptor {
  abstract readonly type: number;
  flags = 0;
  rights: number = FD_RIGHT.all;

  /** Whether `poll_oneoff` reports it as readable. */
  get isReadable(): boolean {
    return true;
  }

  /** How many bytes it reports as ready. */
  get readableBytes(): number {
    return 1;
  }

  get isWritable(): boolean {
    return true;
  }

  /** Reads up to `most` bytes. Returns undefined if nothing has arrived, and no bytes at the end of the stream. */
  read(_most: number): Uint8Array | undefined {
    throw new CallError('EBADF');
  }

  /** @returns how many bytes it took; undefined if it has no room now */
  write(_bytes: Uint8Array): number | undefined {
    throw new CallError('EBADF');
  }

  close(): void {}

  /** The answer to a call that cannot finish now. */
  notReady(): number {
    return this.flags & FD_FLAG.nonBlocking ? ERRNO.EAGAIN : WOULD_BLOCK;
  }
}

export class StdinDescriptor extends Descriptor {
  readonly type = FILE_TYPE.pipe;
  override rights = FD_RIGHT.all & ~FD_RIGHT.write;

  constructor(private readonly machine: GuestEnvironment) {
    super();
  }

  override get isReadable(): boolean {
    return this.machine.hasInput;
  }

  override get readableBytes(): number {
    return this.machine.inputBytes;
  }

  override read(most: number): Uint8Array | undefined {
    return this.machine.readInput(most);
  }
}

export class OutputDescriptor extends Descriptor {
  readonly type = FILE_TYPE.pipe;
  override rights = FD_RIGHT.all & ~FD_RIGHT.read;

  constructor(private readonly take: (bytes: Uint8Array) => void) {
    super();
  }

  override get isReadable(): boolean {
    return false;
  }

  override write(bytes: Uint8Array): number {
    this.take(bytes);
    return bytes.length;
  }
}

/** A process's open descriptors. As in POSIX, a new one gets the lowest free number. */
export class Descriptors {
  private readonly open: (Descriptor | undefined)[] = [];

  find(fd: number): Descriptor | undefined {
    return this.open[fd];
  }

  get(fd: number): Descriptor {
    const descriptor = this.open[fd];
    if (descriptor === undefined) throw new CallError('EBADF');
    return descriptor;
  }

  add(descriptor: Descriptor): number {
    const free = this.open.indexOf(undefined);
    const fd = free < 0 ? this.open.length : free;
    if (fd >= MOST_DESCRIPTORS) {
      descriptor.close();
      throw new CallError('EMFILE');
    }
    this.open[fd] = descriptor;
    return fd;
  }

  close(fd: number): void {
    const descriptor = this.get(fd);
    this.open[fd] = undefined;
    descriptor.close();
  }

  renumber(from: number, to: number): void {
    const descriptor = this.get(from);
    if (from === to) return;
    this.close(to);
    this.open[to] = descriptor;
    this.open[from] = undefined;
  }
}
