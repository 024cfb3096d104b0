import { constants } from 'node:fs';
import type { File } from '../../../backends/sim/files/file.js';
import type { Folder } from '../../../backends/sim/files/names.js';
import type { SimNode } from '../../../backends/sim/node.js';
import type { NameStep } from '../../../core/ports/disk-loss.js';
import { Inspector } from '../../../guests/linux/inspect/inspector.js';
import { linuxProcessOf } from '../look.js';

/** The offsets from `from` up to but not including `to`. */
export interface Range {
  readonly from: number;
  readonly to: number;
}

export interface CopiedFile {
  readonly kind: 'file';
  readonly mode: number;
  readonly size: number;
  /** The rest, up to `size`, is zeros. */
  readonly bytes: Uint8Array;
  /** What was written since the last sync, in order and without overlaps. */
  readonly unsynced: readonly Range[];
  readonly syncedSize: number;
}

export type Copied = { readonly path: string } & (
  | CopiedFile
  | { readonly kind: 'folder' }
  | { readonly kind: 'link'; readonly target: string }
  /** A socket or a named pipe. */
  | { readonly kind: 'special' }
);

/** A node's disk as its processes see it. A folder comes before what it holds. */
export interface DiskCopy {
  readonly entries: readonly Copied[];
  readonly unsyncedNames: readonly { readonly step: NameStep; readonly path: string }[];
}

/** Copies a disk, and changes nothing on it. */
export function copyDisk(node: SimNode): DiskCopy {
  const { system } = node.disk;
  const mapped = mappedFiles(node);
  // After a power failure, a moved folder may lie inside itself.
  const below = (folder: Folder, above: string, around: readonly Folder[]): Copied[] =>
    [...folder.current.keys()].sort().flatMap((name): Copied[] => {
      const [path, inode] = [`${above}/${name}`, folder.current.get(name) as File | Folder];
      if (inode.kind === 'file') return [copyFile(path, inode, mapped.get(path))];
      return [{ path, kind: 'folder' }, ...(around.includes(inode) ? [] : below(inode, path, [...around, inode]))];
    });
  return { entries: below(system.find('/') as Folder, '', []), unsyncedNames: system.names.calls };
}

function copyFile(path: string, file: File, readMapped: ((size: number) => Uint8Array) | undefined): Copied {
  const { mode = constants.S_IFREG | 0o644 } = file;
  const { written, size } = file.current.copy();
  const type = mode & constants.S_IFMT;
  if (type === constants.S_IFLNK) return { path, kind: 'link', target: Buffer.from(written).toString() };
  if (type !== constants.S_IFREG && type !== 0) return { path, kind: 'special' };
  const real = readMapped?.(size);
  const bytes = real?.length === size ? real : written;
  const writes = file.unsyncedChanges.map(({ offset, bytes }) => ({ from: offset, to: offset + (bytes?.length ?? 0) }));
  const unsynced = joined([...writes, ...(bytes === real ? differences(real, written) : [])], size);
  return { path, kind: 'file', mode, size, bytes, unsynced, syncedSize: file.durable.size };
}

/** Readers of the files that a Linux program can change through memory. The simulator learns of such stores only later. */
function mappedFiles(node: SimNode): Map<string, (size: number) => Uint8Array> {
  const native = linuxProcessOf(node);
  if (!native) return new Map();
  const inspector = new Inspector(native);
  const living = inspector.threads().filter(({ state }) => state !== 'ended');
  return new Map(
    [...new Map(living.map(({ id, process }) => [process, id])).values()].flatMap((thread) =>
      inspector
        .mappings(thread)
        .filter(({ rights }) => /^.w.s$/.test(rights))
        .map(({ path }) => [path, (size: number) => inspector.about(thread, `root${path}`, size)] as const),
    ),
  );
}

function differences(now: Uint8Array, known: Uint8Array): Range[] {
  const ranges: { from: number; to: number }[] = [];
  for (let at = 0; at < now.length; at++) {
    if (now[at] === (at < known.length ? known[at] : 0)) continue;
    const last = ranges.at(-1);
    if (last?.to === at) last.to++;
    else ranges.push({ from: at, to: at + 1 });
  }
  return ranges;
}

function joined(ranges: readonly Range[], size: number): Range[] {
  const all: { from: number; to: number }[] = [];
  for (const range of ranges.toSorted((left, right) => left.from - right.from)) {
    const [from, to, last] = [range.from, Math.min(range.to, size), all.at(-1)];
    if (from >= to) continue;
    if (last && from <= last.to) last.to = Math.max(last.to, to);
    else all.push({ from, to });
  }
  return all;
}
