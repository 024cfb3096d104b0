import type { Random } from '../../../../core/kernel/random.js';
import type { LostBytes } from '../../../../core/ports/disk-loss.js';
import type { FileContent } from '../bytes.js';
import { type Append, applyChange, type FileChange, sliceWrite } from '../file-change.js';

/** A file at the moment of a power failure. */
export interface UnsyncedFile {
  readonly durable: FileContent;
  readonly unsynced: readonly (FileChange | Append)[];
  /** The sequence number of the last rename with which this file replaced another. */
  readonly replacedAt: number;
  /** The sequence number of the last change before a call of `sync_file_range`. */
  readonly flushedUpTo: number;
  /** Where calls of `fallocate` have ended within unsynced appends. */
  readonly allocatedEnds: readonly number[];
  /** The sequence number of the last change in the stored journal. Undefined if no journal orders the file. */
  readonly journalEnd: number | undefined;
}

export interface PowerFailure {
  readonly reorders: boolean;
  readonly tears: boolean;
  readonly random: Random;
  /** How many changes the disk had got to. */
  readonly kept: number;
}

/** How many of a file's changes one block or sector holds. */
export function drawSurvivingVersion({ reorders, tears, random, kept }: PowerFailure, changes: number): number {
  if (reorders) return random.pick([0, changes, random.int(0, changes)]);
  return tears ? kept + random.int(0, 1) : kept;
}

/** Applies what survives to a file's durable content, and notes what does not. */
export class FileSurvival {
  readonly lost: { -readonly [Field in keyof LostBytes]: LostBytes[Field] } = {
    bytes: 0,
    from: Number.POSITIVE_INFINITY,
    to: 0,
    hasGap: false,
    hasReplaced: false,
    isOnlyPosix: false,
  };
  /** The sequence numbers of the lost holes and changes of size. */
  readonly undone = new Set<number>();

  constructor(readonly file: UnsyncedFile) {}

  /** Keeps the part of a write before an offset, and loses the rest. Any other change is lost. */
  split(write: FileChange, upTo: number): void {
    const { lost, file } = this;
    if (!write.bytes) this.undone.add(write.number);
    for (const part of sliceWrite(write, 0, upTo)) {
      applyChange(file.durable, part);
      lost.hasGap ||= lost.bytes > 0;
    }
    for (const { number, offset, bytes } of sliceWrite(write, upTo, Number.POSITIVE_INFINITY)) {
      lost.bytes += bytes.length;
      lost.from = Math.min(lost.from, offset);
      lost.to = Math.max(lost.to, offset + bytes.length);
      lost.hasReplaced ||= number < file.replacedAt;
      if (number <= file.flushedUpTo) lost.wasFlushed = true;
    }
  }
}
