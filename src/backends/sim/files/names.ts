import type { Micros } from '../../../core/kernel/units.js';
import {
  type DirectoryStep,
  type DiskLoss,
  JOURNAL_COMMIT_US,
  type TargetLoss,
} from '../../../core/ports/disk-loss.js';
import type { InodeAttributes } from './attributes.js';
import type { File } from './file.js';
import { countChangesToKeep, type JournalBounds } from './power/journal.js';

export type Inode = File | Folder;

/** A folder's entries in two versions: what processes see, and what is durable on the disk. */
export class Folder {
  readonly kind = 'folder';
  current = new Map<string, Inode>();
  readonly durable = new Map<string, Inode>();
  /** Its permissions, if a Linux program has made it. */
  mode: number | undefined;
  /** Present once a Linux program has changed it. */
  attributes: InodeAttributes | undefined;

  constructor(
    readonly inode: number,
    readonly modifiedUs: Micros,
  ) {}
}

/** A change to one directory entry: `name` in `folder` now refers to `inode`, or to nothing. */
export interface DirectoryChange {
  readonly folder: Folder;
  readonly name: string;
  readonly inode: Inode | undefined;
}

/** The directory entries that one call changes. They reach the disk together, so a rename is atomic. */
interface NameChange {
  readonly number: number;
  readonly namings: readonly DirectoryChange[];
  /** The call with which a process made the change. Absent for files that the simulator itself puts on the disk. */
  readonly call?: { readonly step: DirectoryStep; readonly path: string; readonly timeUs: Micros };
}

/** The changes to directory entries that are not yet durable, in order. */
export class UnsyncedDirEntries {
  private changes: NameChange[] = [];
  /** The sequence number of the last change that was made before a sync committed the journal. */
  private journaled = 0;

  get length(): number {
    return this.changes.length;
  }

  /** The calls with which processes made them, each with the file or folder that it has named. */
  get calls(): { readonly step: DirectoryStep; readonly path: string; readonly inode: Inode | undefined }[] {
    return this.changes.flatMap(({ call, namings }) => (call ? { ...call, inode: namings.at(-1)?.inode } : []));
  }

  /** @returns a function that undoes the change, valid while it is the latest change and unsynced */
  add(change: NameChange): () => void {
    const before = change.namings.map((naming) => ({ ...naming, inode: naming.folder.current.get(naming.name) }));
    apply(change.namings, 'current');
    this.changes.push(change);
    return () => {
      this.changes.pop();
      apply(before, 'current');
    };
  }

  /**
   * Records that a sync has committed the journal up to this change. A journal stores changes in order, so it
   * also commits all earlier changes. POSIX does not promise this.
   */
  commit(upTo: number): void {
    this.journaled = Math.max(this.journaled, upTo);
  }

  /**
   * Commits the journal as far as a sync of this file needs its names. A sync of data waits for the file's creation, but
   * not for a rename.
   */
  commitNamesOf(file: File, upTo: number, dataOnly = false): void {
    const isNeeded = ({ number, namings, call }: NameChange) =>
      number <= upTo && !(dataOnly && call?.step === 'rename') && namings.some(({ inode }) => inode === file);
    this.commit(this.changes.findLast((change) => change.number <= this.journaled || isNeeded(change))?.number ?? 0);
  }

  /** How many of these changes, counted from the first, a journaling file system would have stored by now. */
  committed(nowUs: Micros): number {
    const isStored = ({ number, call }: NameChange) =>
      number <= this.journaled || (call !== undefined && nowUs - call.timeUs > JOURNAL_COMMIT_US.others);
    return this.changes.findLastIndex(isStored) + 1;
  }

  /**
   * Makes a folder's changes up to this number durable. Syncing a rename between folders also syncs the other folder's
   * earlier changes.
   */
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

  /** Makes these calls durable, as if each had been followed by a sync of its folder. */
  syncCalls(isChosen: (step: DirectoryStep, path: string) => boolean): void {
    for (const { number, namings } of this.changes.filter(({ call }) => call && isChosen(call.step, call.path))) {
      this.commit(number);
      for (const { folder } of namings) this.sync(folder, number);
    }
  }

  /** How many changes to keep, and at least `least`, so that the latest ones that are like the aimed ones are lost. */
  countBefore(aimed: readonly TargetLoss[], least: number): number {
    return countChangesToKeep(
      this.changes.map(({ call }) => call),
      aimed,
      least,
    );
  }

  /** Where the stored journal may end if it has the first `count` of these changes. */
  boundsAt(count: number): JournalBounds {
    return {
      least: Math.max(this.journaled, this.changes[count - 1]?.number ?? 0),
      most: (this.changes[count]?.number ?? Number.POSITIVE_INFINITY) - 1,
    };
  }

  /** Makes the first `count` changes durable, and rolls back the rest. */
  keep(count: number, nowUs: Micros): DiskLoss[] {
    const committed = this.committed(nowUs);
    const changes = this.changes.splice(0);
    for (const { namings } of changes.slice(0, count)) apply(namings, 'durable');
    for (const { folder } of changes.slice(count).flatMap(({ namings }) => namings)) {
      folder.current = new Map(folder.durable);
    }
    return changes.flatMap(({ call, namings }, at): DiskLoss[] => {
      if (at < count || call === undefined) return [];
      const { step, path, timeUs } = call;
      const { folder, name } = namings.at(-1) as DirectoryChange;
      const left = folder.current.get(name);
      const watched = left?.kind === 'file' && { uses: left.watch() };
      return [{ kind: 'metadata', step, path, ageUs: nowUs - timeUs, isCommitted: at < committed, ...watched }];
    });
  }
}

function apply(namings: readonly DirectoryChange[], view: 'current' | 'durable'): void {
  for (const { folder, name, inode } of namings) {
    if (inode) folder[view].set(name, inode);
    else folder[view].delete(name);
  }
}
