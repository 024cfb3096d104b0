import { constants } from 'node:fs';
import type { Extent, FileContent } from '../../../../backends/sim/files/bytes.js';
import type { File } from '../../../../backends/sim/files/file.js';
import type { FileWrite } from '../../../../backends/sim/files/file-change.js';
import type { Folder, Inode } from '../../../../backends/sim/files/names.js';
import type { SimNode } from '../../../../backends/sim/node.js';
import type { DirectoryStep } from '../../../../core/ports/disk-loss.js';
import { Inspector } from '../../../../guests/linux/inspect/inspector.js';
import { linuxProcessOf } from '../debug-tool.js';

/** The offsets from `from` up to but not including `to`. */
export interface ByteRange {
  readonly from: number;
  readonly to: number;
}

export interface CopiedFile {
  readonly kind: 'file';
  /** It stays the same under another name. */
  readonly inode: number;
  readonly mode: number;
  readonly size: number;
  readonly content: FileContent;
  /** What was written since the last sync, in order and without overlaps. */
  readonly unsynced: readonly ByteRange[];
  /** The calls that wrote it, in their order. */
  readonly writes: readonly FileWrite[];
  readonly syncedSize: number;
}

export type CopiedEntry = { readonly path: string } & (
  | CopiedFile
  | { readonly kind: 'folder' }
  | { readonly kind: 'link'; readonly target: string }
  /** A socket or a named pipe. */
  | { readonly kind: 'special' }
);

/** A node's disk as its processes see it. A folder comes before what it holds. */
export interface DiskSnapshot {
  readonly entries: readonly CopiedEntry[];
  readonly unsyncedNames: readonly UnsyncedDirEntry[];
}

export interface UnsyncedDirEntry {
  readonly step: DirectoryStep;
  readonly path: string;
  /** Where the file that got this name is now. Undefined if it is gone, and for a removal. */
  readonly pathNow: string | undefined;
}

/** Copies a disk, and changes nothing on it. */
export function snapshotDisk(node: SimNode): DiskSnapshot {
  const { system } = node.disk;
  const mapped = mappedFiles(node);
  const inodes = new Map<string, Inode>();
  // After a power failure, a moved folder may lie inside itself.
  const below = (folder: Folder, above: string, around: readonly Folder[]): CopiedEntry[] =>
    [...folder.current.keys()].sort().flatMap((name): CopiedEntry[] => {
      const [path, inode] = [`${above}/${name}`, folder.current.get(name) as File | Folder];
      inodes.set(path, inode);
      if (inode.kind === 'file') return [copyFile(path, inode, mapped.get(path))];
      return [{ path, kind: 'folder' }, ...(around.includes(inode) ? [] : below(inode, path, [...around, inode]))];
    });
  const entries = below(system.find('/') as Folder, '', []);
  const paths = new Map([...inodes].map(([path, inode]) => [inode, path]));
  const unsyncedNames = system.names.calls.map(({ step, path, inode }) => ({
    step,
    path,
    pathNow: inode && (inodes.get(path) === inode ? path : paths.get(inode)),
  }));
  return { entries, unsyncedNames };
}

function copyFile(path: string, file: File, real: Iterable<Extent> = []): CopiedEntry {
  const { mode = constants.S_IFREG | 0o644 } = file;
  const content = file.current.copy();
  const { size } = content;
  const type = mode & constants.S_IFMT;
  if (type === constants.S_IFLNK) return { path, kind: 'link', target: Buffer.from(content.written).toString() };
  if (type !== constants.S_IFREG && type !== 0) return { path, kind: 'special' };
  const stored = [...real].flatMap((extent) => addStores(content, extent));
  const writes = file.unsyncedChanges.filter((change): change is FileWrite => change.bytes !== undefined);
  const unsynced = joined([...writes.map(rangeOf), ...stored], size);
  return {
    path,
    kind: 'file',
    inode: file.inode,
    mode,
    size,
    content,
    unsynced,
    writes,
    syncedSize: file.durable.size,
  };
}

export function rangeOf({ offset, bytes }: FileWrite): ByteRange {
  return { from: offset, to: offset + bytes.length };
}

/** The content of the files that a Linux program can change through memory. The simulator learns of such stores only later. */
function mappedFiles(node: SimNode): Map<string, Iterable<Extent>> {
  const native = linuxProcessOf(node);
  if (!native) return new Map();
  const inspector = new Inspector(native);
  const living = inspector.threads().filter(({ state }) => state !== 'ended');
  return new Map(
    [...new Map(living.map(({ id, process }) => [process, id])).values()].flatMap((thread) =>
      inspector
        .mappings(thread)
        .filter(({ rights }) => /^.w.s$/.test(rights))
        .map(({ path }) => [path, inspector.extentsOf(path)] as const),
    ),
  );
}

/** Writes the bytes that differ into the content, and returns where they are. */
function addStores(content: FileContent, { offset, bytes }: Extent): ByteRange[] {
  const known = content.read(offset, bytes.length);
  const ranges: { from: number; to: number }[] = [];
  for (let at = offset; at < offset + known.length; at++) {
    if (bytes[at - offset] === known[at - offset]) continue;
    const last = ranges.at(-1);
    if (last?.to === at) last.to++;
    else ranges.push({ from: at, to: at + 1 });
  }
  content.write(offset, bytes.subarray(0, known.length));
  return ranges;
}

function joined(ranges: readonly ByteRange[], size: number): ByteRange[] {
  const all: { from: number; to: number }[] = [];
  for (const range of ranges.toSorted((left, right) => left.from - right.from)) {
    const [from, to, last] = [range.from, Math.min(range.to, size), all.at(-1)];
    if (from >= to) continue;
    if (last && from <= last.to) last.to = Math.max(last.to, to);
    else all.push({ from, to });
  }
  return all;
}
