import type { FileWrite } from '../../../../backends/sim/files/file-change.js';
import type { ByteRange, CopiedFile } from './disk-snapshot.js';

/** A write, and how many of its bytes a power failure has lost. */
export interface TornWrite {
  readonly write: FileWrite;
  readonly lostBytes: number;
}

/**
 * A file's unsynced writes, in their order. A byte counts as lost if the disk has neither it nor what has replaced it.
 *
 * @param lost holds all lost bytes
 */
export function tornWrites(before: CopiedFile, after: CopiedFile, lost: ByteRange): TornWrite[] {
  return before.writes.map((write) => {
    const { offset, bytes } = write;
    const [was, is] = [before.content.read(offset, bytes.length), after.content.read(offset, bytes.length)];
    let lostBytes = 0;
    for (let at = Math.max(offset, lost.from); at < Math.min(offset + bytes.length, lost.to); at++) {
      const stored = is[at - offset];
      if (stored !== bytes[at - offset] && stored !== was[at - offset]) lostBytes++;
    }
    return { write, lostBytes };
  });
}
