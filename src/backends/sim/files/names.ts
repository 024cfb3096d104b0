import type { Micros } from '../../../core/kernel/units.js';
import { COMMIT_US, type DiskLoss, type NameStep } from '../../../core/ports/disk-loss.js';
import type { File } from './file.js';

export type Inode = File | Folder;

/** A folder's names as processes see them, and as the disk has them. */
export class Folder {
  readonly kind = 'folder';
  current = new Map<string, Inode>();
  readonly durable = new Map<string, Inode>();
  /** Its permissions, if a Linux program has made it. */
  mode: number | undefined;

  constructor(
    readonly inode: number,
    readonly modifiedUs: Micros,
  ) {}
}

/** From now on, this name in this folder stands for `inode`, or for nothing. */
export interface Naming {
  readonly folder: Folder;
  readonly name: string;
  readonly inode: Inode | undefined;
}

/** The namings of one call. They reach the disk together, so a rename is atomic. */
interface NameChange {
  readonly number: number;
  readonly namings: readonly Naming[];
  /** The process's call. Absent for what the simulator itself puts on the disk. */
  readonly call?: { readonly step: NameStep; readonly path: string; readonly timeUs: Micros };
}

/** The changes of names that are not durable yet, in their order. */
export class UnsyncedNames {
  private changes: NameChange[] = [];
  /** The last change that a sync of any file or folder has followed. */
  private journaled = 0;

  get length(): number {
    return this.changes.length;
  }

  /** @returns what takes the change back, as long as it is the latest and not synced */
  add(change: NameChange): () => void {
    const before = change.namings.map((naming) => ({ ...naming, inode: naming.folder.current.get(naming.name) }));
    apply(change.namings, 'current');
    this.changes.push(change);
    return () => {
      this.changes.pop();
      apply(before, 'current');
    };
  }

  /** A journal stores its changes in their order, so a sync takes all earlier ones along. POSIX does not promise that. */
  commit(upTo: number): void {
    this.journaled = Math.max(this.journaled, upTo);
  }

  /** How many of the first changes a file system with a journal has stored by now. */
  committed(nowUs: Micros): number {
    const isStored = ({ number, call }: NameChange) =>
      number <= this.journaled || (call !== undefined && nowUs - call.timeUs > COMMIT_US.others);
    return this.changes.findLastIndex(isStored) + 1;
  }

  /** Makes a folder's changes up to this number durable. A rename between folders takes the other's earlier changes along. */
  sync(folder: Folder, upTo: number): void {
    const folders = new Set([folder]);
    const due = new Set<NameChange>();
    for (const change of this.changes.toReversed()) {
      if (change.number > upTo || !change.namings.some((naming) => folders.has(naming.folder))) continue;
      due.add(change);
      for (const naming of change.namings) folders.add(naming.folder);
    }
    for (const change of this.changes) if (due.has(change)) apply(change.namings, 'durable');
    this.changes = this.changes.filter((change) => !due.has(change));
  }

  /** Makes the first so many changes durable, and takes the others back. */
  keep(count: number, nowUs: Micros): DiskLoss[] {
    const committed = this.committed(nowUs);
    const changes = this.changes.splice(0);
    for (const { namings } of changes.slice(0, count)) apply(namings, 'durable');
    for (const { folder } of changes.slice(count).flatMap(({ namings }) => namings)) {
      folder.current = new Map(folder.durable);
    }
    return changes.flatMap(({ call }, at): DiskLoss[] => {
      if (at < count || call === undefined) return [];
      const { step, path, timeUs } = call;
      return [{ kind: 'name', step, path, ageUs: nowUs - timeUs, isCommitted: at < committed }];
    });
  }
}

function apply(namings: readonly Naming[], view: 'current' | 'durable'): void {
  for (const { folder, name, inode } of namings) {
    if (inode) folder[view].set(name, inode);
    else folder[view].delete(name);
  }
}
