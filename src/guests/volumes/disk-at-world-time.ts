import type { DiskObserver, KillTiming } from '../../backends/sim/disk.js';
import type { Extent } from '../../backends/sim/files/bytes.js';
import type { File } from '../../backends/sim/files/file.js';
import { endOffsetOf, type FileChange } from '../../backends/sim/files/file-change.js';
import type { DirectoryChange, Folder, Inode } from '../../backends/sim/files/names.js';

/** How a folder or a file was before a change. */
type Before =
  | { readonly of: Folder; readonly naming: DirectoryChange }
  | {
      readonly of: File;
      readonly version: number;
      readonly size: number;
      /** The range that was changed, and what it held. */
      readonly from: number;
      readonly to: number;
      readonly extents: readonly Extent[];
    };

/**
 * A disk at the world's time. Its process runs ahead, and a kill takes back what it has done there, so no other machine
 * may see that yet.
 */
export class DiskAtWorldTime implements DiskObserver {
  /** Each is told when the world reaches a change. */
  readonly volumes = new Set<{ wakeWatchers(): void }>();
  /** The earliest first. */
  private readonly ahead: Before[] = [];

  beforeNaming(namings: readonly DirectoryChange[], time: KillTiming): void {
    for (const { folder, name } of namings) {
      this.hide({ of: folder, naming: { folder, name, inode: folder.current.get(name) } }, time);
    }
  }

  beforeChange(file: File, change: Omit<FileChange, 'number'>, time: KillTiming): void {
    const { current } = file;
    const [from, to] = [change.offset, endOffsetOf(change)];
    const extents = [...current.extents(from, to)];
    this.hide({ of: file, version: current.keepVersions(), size: current.size, from, to, extents }, time);
  }

  /** Whether the process has changed it ahead of the world. */
  isAhead(inode: Inode): boolean {
    return this.ahead.some(({ of }) => of === inode);
  }

  entriesOf(folder: Folder): ReadonlyMap<string, Inode> {
    if (!this.isAhead(folder)) return folder.current;
    const entries = new Map(folder.current);
    for (const before of this.ahead.toReversed()) {
      if (before.of !== folder || !('naming' in before)) continue;
      const { name, inode } = before.naming;
      if (inode) entries.set(name, inode);
      else entries.delete(name);
    }
    return entries;
  }

  stateOf(file: File): { readonly version: number; readonly size: number } {
    const before = this.ahead.find(({ of }) => of === file);
    return before && 'version' in before ? before : { version: file.current.keepVersions(), size: file.current.size };
  }

  read(file: File, from: number, to: number): Uint8Array {
    const bytes = new Uint8Array(to - from);
    bytes.set(file.current.read(from, to - from));
    for (const before of this.ahead.toReversed()) {
      if (before.of !== file || !('extents' in before)) continue;
      bytes.fill(0, Math.max(0, before.from - from), Math.max(0, before.to - from));
      for (const { offset, bytes: held } of before.extents) {
        const [start, end] = [Math.max(from, offset), Math.min(to, offset + held.length)];
        if (start < end) bytes.set(held.subarray(start - offset, end - offset), start - from);
      }
    }
    return bytes;
  }

  private hide(before: Before, time: KillTiming): void {
    if (time.hasEnded) return;
    this.ahead.push(before);
    const show = () => {
      this.ahead.shift();
      for (const volume of this.volumes) volume.wakeWatchers();
    };
    time.defer(show, () => this.ahead.pop());
  }
}
