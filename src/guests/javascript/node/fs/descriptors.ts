import { constants } from 'node:fs';
import { getSystemErrorMap } from 'node:util';
import type { FileStatus, SyncScope } from '../../../../core/ports/files.js';
import { MAX_MESSAGE_BYTES } from '../../../threads/channel.js';
import { STDIN } from '../../calls.js';
import { withErrorCode } from '../errors.js';
import type { EventLoop } from '../loop.js';
import { CallFailure, errnoOf, type SyscallClient } from '../system.js';

const { O_WRONLY, O_RDWR, O_CREAT, O_EXCL, O_TRUNC, O_APPEND, O_SYNC, O_DSYNC, O_DIRECTORY } = constants;
const DEVICES: Readonly<Record<string, number>> = { '/dev/stdin': 0, '/dev/stdout': 1, '/dev/stderr': 2 };

interface Descriptor {
  readonly flags: number;
  position: number;
}

export function fileError(code: string, syscall: string, path?: string, dest?: string): Error {
  const errno = errnoOf(code);
  const where = [path, dest].flatMap((each) => (each === undefined ? [] : [` '${each}'`])).join(' ->');
  const message = `${code}: ${getSystemErrorMap().get(errno)?.[1]}, ${syscall}${where}`;
  return withErrorCode(new Error(message), code, { errno, syscall, ...(path && { path }), ...(dest && { dest }) });
}

/** Runs `work`, and converts a `CallFailure` into the error that Node would throw. */
export function withNodeErrors<T>(work: () => T, syscall: string, path?: string, dest?: string): T {
  try {
    return work();
  } catch (error) {
    throw error instanceof CallFailure ? fileError(error.code, syscall, path, dest) : error;
  }
}

/** The open files of a process, and its stdio. All calls throw `CallFailure`. */
export class Descriptors {
  private readonly table = new Map<number, Descriptor>();
  private input: Uint8Array = new Uint8Array();

  constructor(
    private readonly system: SyscallClient,
    private readonly loop: EventLoop,
  ) {}

  open(path: string, how: string | number): number {
    if (path in DEVICES) return DEVICES[path] as number;
    const flags = typeof how === 'number' ? how : flagsOf(how);
    const has = (flag: number) => (flags & flag) !== 0;
    const { id, status } = this.system.call('open', path, {
      create: has(O_CREAT),
      exclusive: has(O_EXCL),
      truncate: has(O_TRUNC),
    });
    const isWrong = status.kind === 'folder' ? has(O_WRONLY | O_RDWR) : has(O_DIRECTORY);
    if (isWrong) {
      this.system.post('close', id);
      throw new CallFailure(status.kind === 'folder' ? 'EISDIR' : 'ENOTDIR');
    }
    this.table.set(id, { flags, position: 0 });
    return id;
  }

  close(fd: number): void {
    if (isStdio(fd)) return;
    this.get(fd);
    this.table.delete(fd);
    this.system.post('close', fd);
  }

  stat(fd: number): FileStatus {
    return isStdio(fd) ? { kind: 'file', size: 0, inode: 0, modifiedUs: 0 } : this.system.call('stat', fd);
  }

  /** @param at undefined for the descriptor's position, which then moves */
  read(fd: number, into: Uint8Array, at?: number): number {
    if (fd === STDIN) return this.readInput(into);
    const file = this.get(fd);
    if (file.flags & O_WRONLY) throw new CallFailure('EBADF');
    let count = 0;
    for (let isFull = true; isFull && count < into.length; ) {
      const bytes = this.system.call(
        'read',
        fd,
        (at ?? file.position) + count,
        Math.min(MAX_MESSAGE_BYTES, into.length - count),
      );
      into.set(bytes, count);
      count += bytes.length;
      isFull = bytes.length === MAX_MESSAGE_BYTES;
    }
    if (at === undefined) file.position += count;
    return count;
  }

  /** @returns how many bytes were written: fewer if the disk became full */
  write(fd: number, bytes: Uint8Array, at?: number): number {
    if (fd === 1 || fd === 2) {
      this.system.output(fd === 1 ? 'stdout' : 'stderr', bytes);
      return bytes.length;
    }
    const file = this.get(fd);
    if (!(file.flags & (O_WRONLY | O_RDWR))) throw new CallFailure('EBADF');
    let count = 0;
    let end = 0;
    for (let isFull = true; isFull && count < bytes.length; ) {
      const where = file.flags & O_APPEND ? 'end' : at === undefined ? file.position : at + count;
      const [offset, written] = this.system.call('write', fd, where, bytes.subarray(count, count + MAX_MESSAGE_BYTES));
      if (at === undefined) file.position = offset + written;
      count += written;
      end = offset + written;
      isFull = written === MAX_MESSAGE_BYTES;
    }
    if (file.flags & (O_SYNC | O_DSYNC)) {
      // On Linux, the bits of O_SYNC include that of O_DSYNC.
      this.sync(fd, { dataOnly: (file.flags & O_SYNC) !== O_SYNC, range: { offset: end - count, length: count } });
    }
    return count;
  }

  truncate(fd: number, size: number): void {
    if (!(this.get(fd).flags & (O_WRONLY | O_RDWR))) throw new CallFailure('EINVAL');
    this.system.call('truncate', fd, size);
  }

  sync(fd: number, scope: SyncScope = {}): void {
    if (!isStdio(fd)) this.system.call('sync', fd, scope);
  }

  /** Unlike the other calls, this one reports a Node error instead of `CallFailure`. */
  syncInBackground(fd: number, done: (error: Error | null) => void, dataOnly: boolean): void {
    const { loop } = this;
    const call = dataOnly ? 'fdatasync' : 'fsync';
    try {
      const id = this.system.call('syncInBackground', fd, { dataOnly });
      const holder = {};
      loop.hold(holder, true);
      loop.handlers.set(id, (event) => {
        loop.handlers.delete(id);
        loop.hold(holder, false);
        done(event.kind === 'failed' ? fileError(event.errno, call) : null);
      });
    } catch (error) {
      if (!(error instanceof CallFailure)) throw error;
      loop.complete(() => done(fileError(error.code, call)));
    }
  }

  private get(fd: number): Descriptor {
    const file = this.table.get(fd);
    if (!file) throw new CallFailure('EBADF');
    return file;
  }

  /** Reads from stdin, blocking the whole process until input arrives. */
  private readInput(into: Uint8Array): number {
    while (this.input.length === 0) {
      this.system.post('want', STDIN, 'read');
      const [event] = this.system.wait(undefined, true);
      if (event?.kind === 'read') this.input = event.bytes;
    }
    const bytes = this.input.subarray(0, into.length);
    this.input = this.input.subarray(bytes.length);
    into.set(bytes);
    return bytes.length;
  }
}

function isStdio(fd: number): boolean {
  return fd >= 0 && fd <= 2;
}

function flagsOf(text: string): number {
  if (!/^[rwaxs+]{1,3}$/.test(text))
    throw withErrorCode(new TypeError(`The argument 'flags' is invalid. Received '${text}'`), 'ERR_INVALID_ARG_VALUE');
  const flag = (letter: string, value: number) => (text.includes(letter) ? value : 0);
  const access = text.includes('+') ? O_RDWR : text.includes('r') ? 0 : O_WRONLY;
  return access | flag('w', O_CREAT | O_TRUNC) | flag('a', O_CREAT | O_APPEND) | flag('x', O_EXCL) | flag('s', O_SYNC);
}
