import { ERRNO, FD_RIGHT, type WasiCalls } from './abi.js';
import type { CallContext } from './context.js';
import { lengthOf } from './memory.js';

/** The calls that work on every kind of descriptor. */
export function descriptorCalls({ memory, descriptors, moved }: CallContext) {
  return {
    fd_read(fd, spansAt, count, resultAt) {
      const descriptor = descriptors.get(fd);
      const spans = memory.spans(spansAt, count);
      const bytes = spans.length === 0 ? new Uint8Array() : descriptor.read(lengthOf(spans));
      if (bytes === undefined) return descriptor.notReady();
      moved(bytes.length);
      memory.scatter(spans, bytes);
      return memory.write32(resultAt, bytes.length);
    },
    fd_write(fd, spansAt, count, resultAt) {
      const descriptor = descriptors.get(fd);
      const written = descriptor.write(memory.gather(memory.spans(spansAt, count)));
      if (written === undefined) return descriptor.notReady();
      moved(written);
      return memory.write32(resultAt, written);
    },
    fd_close: (fd) => descriptors.close(fd),
    fd_renumber: (from, to) => descriptors.renumber(from, to),
    fd_fdstat_get(fd, resultAt) {
      const { type, flags, rights } = descriptors.get(fd);
      const status = Buffer.alloc(24);
      status.writeUInt8(type, 0);
      status.writeUInt16LE(flags, 2);
      status.writeUInt32LE(rights, 8);
      status.writeUInt32LE(FD_RIGHT.all, 16);
      memory.write(resultAt, status);
    },
    fd_fdstat_set_flags(fd, flags) {
      descriptors.get(fd).flags = flags & 0x1f;
    },
    fd_fdstat_set_rights(fd) {
      descriptors.get(fd);
      return ERRNO.ENOTSUP;
    },
  } satisfies Partial<WasiCalls>;
}
