import type { FileStatus, OpenFile } from '../../../core/ports/files.js';
import { CallError, ERRNO, FD_FLAG, FD_RIGHT, FILE_TYPE, type WasiCalls } from './abi.js';
import { nanosOf } from './basics.js';
import type { CallContext } from './context.js';
import { Descriptor } from './descriptors.js';
import { lengthOf } from './memory.js';

/** An open file or folder. */
export abstract class OpenFileOrFolder extends Descriptor {
  abstract readonly file: OpenFile;
}

export class RegularFile extends OpenFileOrFolder {
  readonly type = FILE_TYPE.file;
  position = 0;

  constructor(readonly file: OpenFile) {
    super();
  }

  override get readableBytes(): number {
    return Math.max(0, this.file.stat().size - this.position);
  }

  override read(most: number): Uint8Array {
    const bytes = this.readAt(this.position, most);
    this.position += bytes.length;
    return bytes;
  }

  override write(bytes: Uint8Array): number {
    if (this.flags & FD_FLAG.append) this.position = this.file.stat().size;
    const written = this.writeAt(this.position, bytes);
    this.position += written;
    return written;
  }

  readAt(offset: number, most: number): Uint8Array {
    if (!(this.rights & FD_RIGHT.read)) throw new CallError('EBADF');
    return this.file.read(offset, most);
  }

  writeAt(offset: number, bytes: Uint8Array): number {
    if (!(this.rights & FD_RIGHT.write)) throw new CallError('EBADF');
    if (bytes.length === 0) return 0;
    const written = this.file.write(offset, bytes);
    if (written === 0) throw new CallError('ENOSPC');
    if (this.flags & (FD_FLAG.sync | FD_FLAG.dataSync)) {
      this.file.sync({ dataOnly: !(this.flags & FD_FLAG.sync), range: { offset, length: written } });
    }
    return written;
  }
}

/** The calls on an open file. */
export function fileCalls({ memory, descriptors, moved }: CallContext) {
  function fileOf(fd: number): RegularFile {
    const descriptor = descriptors.get(fd);
    if (descriptor instanceof RegularFile) return descriptor;
    throw new CallError(descriptor instanceof OpenFileOrFolder ? 'EISDIR' : 'ESPIPE');
  }

  function sync(fd: number, dataOnly: boolean): void {
    const descriptor = descriptors.get(fd);
    if (!(descriptor instanceof OpenFileOrFolder)) throw new CallError('EINVAL');
    descriptor.file.sync({ dataOnly });
  }

  return {
    fd_sync: (fd) => sync(fd, false),
    fd_datasync: (fd) => sync(fd, true),
    fd_pread(fd, spansAt, count, offset, resultAt) {
      const spans = memory.spans(spansAt, count);
      const bytes = fileOf(fd).readAt(checked(offset), lengthOf(spans));
      moved(bytes.length);
      memory.scatter(spans, bytes);
      memory.write32(resultAt, bytes.length);
    },
    fd_pwrite(fd, spansAt, count, offset, resultAt) {
      const written = fileOf(fd).writeAt(checked(offset), memory.gather(memory.spans(spansAt, count)));
      moved(written);
      memory.write32(resultAt, written);
    },
    fd_seek(fd, offset, whence, resultAt) {
      // Accept a seek on a folder, because Go rewinds folders this way. There is nothing to do: a folder's position is
      // the cookie passed to `fd_readdir`.
      if (descriptors.get(fd).type === FILE_TYPE.folder) return memory.write64(resultAt, 0n);
      const open = fileOf(fd);
      const from = [0, open.position, open.file.stat().size][whence];
      if (from === undefined) return ERRNO.EINVAL;
      open.position = checked(from + offset);
      return memory.write64(resultAt, BigInt(open.position));
    },
    fd_tell: (fd, resultAt) => memory.write64(resultAt, BigInt(fileOf(fd).position)),
    fd_advise(fd) {
      fileOf(fd);
    },
    fd_allocate(fd, offset, length) {
      const { file, rights } = fileOf(fd);
      if (!(rights & FD_RIGHT.write)) throw new CallError('EBADF');
      file.allocate(checked(checked(offset) + checked(length)));
    },
    fd_filestat_set_size(fd, size) {
      const open = descriptors.get(fd);
      if (!(open instanceof RegularFile && open.rights & FD_RIGHT.write)) throw new CallError('EINVAL');
      open.file.truncate(checked(size));
    },
    fd_filestat_get(fd, resultAt) {
      const open = descriptors.get(fd);
      const file = open instanceof OpenFileOrFolder ? open.file : undefined;
      memory.write(resultAt, encodeFilestat(open.type, file?.stat(), file && file.locate() === undefined ? 0 : 1));
    },
    fd_filestat_set_times(fd) {
      descriptors.get(fd);
      return ERRNO.ENOTSUP;
    },
  } satisfies Partial<WasiCalls>;
}

/** A `filestat`. Pipes and sockets have only a type. */
export function encodeFilestat(type: number, status: FileStatus | undefined, links = 1): Uint8Array {
  const bytes = Buffer.alloc(64);
  bytes.writeUInt8(type, 16);
  bytes.writeUInt8(links, 24);
  if (status === undefined) return bytes;
  bytes.writeUInt8(1, 0);
  bytes.writeBigUInt64LE(inodeOf(status), 8);
  bytes.writeBigUInt64LE(BigInt(status.size), 32);
  for (const at of [40, 48, 56]) bytes.writeBigUInt64LE(nanosOf(status.modifiedUs), at);
  return bytes;
}

/** The inode number that the guest sees. It is never 0, which libraries take for a deleted entry. */
export function inodeOf({ inode }: FileStatus): bigint {
  return BigInt(inode + 1);
}

function checked(offset: number): number {
  if (offset < 0 || !Number.isSafeInteger(offset)) throw new CallError('EINVAL');
  return offset;
}
