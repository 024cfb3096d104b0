import { kindOfDiskStep } from '../history/signs.js';

/**
 * How long a file system takes to persist directory changes without a sync, by committing its journal. `ext4` is its
 * option `commit`; `others` is the interval of XFS and btrfs.
 */
export const JOURNAL_COMMIT_US = { ext4: 5_000_000, others: 30_000_000 } as const;

/**
 * The age at which ext4 has stored a write without a sync: the page expires after 30 s, the flusher wakes every 5 s, and
 * the journal is committed.
 */
export const WRITEBACK_AGE_US = 35_000_000 + JOURNAL_COMMIT_US.ext4;

export type DirectoryStep = 'create' | 'remove' | 'rename';

/** The changes that a file system stores in its journal. */
export const METADATA_STEPS = ['create', 'remove', 'rename', 'truncate', 'extend', 'punch'] as const;
export type MetadataStep = (typeof METADATA_STEPS)[number];

/** What a program did with a file: it read its bytes, or only asked for its status, which has its size. */
export type FileUse = 'read' | 'stat';

/** Something that a simulated disk lost in a power failure. */
export type DiskLoss = {
  readonly path: string;
  /** What restarted programs have done so far with the file that this loss left. Absent if it left none. */
  readonly uses?: ReadonlySet<FileUse>;
} & (
  | {
      readonly kind: 'metadata';
      readonly step: MetadataStep;
      readonly ageUs: number;
      /** Whether a journaling file system would already have persisted this change. */
      readonly isCommitted: boolean;
    }
  | ({ readonly kind: 'bytes' } & LostBytes)
);

/** The lost bytes of one file: `bytes` of them, at offsets from `from` up to but not including `to`. */
export interface LostBytes {
  readonly bytes: number;
  readonly from: number;
  readonly to: number;
  /** Whether a write that came after a lost byte has survived, even if only as the file's length. */
  readonly hasGap: boolean;
  /** Whether the file was renamed over another file after these bytes were written. */
  readonly hasReplaced: boolean;
  /** Present if the program called `sync_file_range` on the file after it wrote some of them. */
  readonly wasFlushed?: true;
  /** Whether they were lost in a way that POSIX allows, and that Linux's usual file systems need not. */
  readonly isOnlyPosix: boolean;
}

/** How much a file is to lose, and from which offset on. */
export interface TargetLostBytes {
  readonly bytes: number;
  readonly from?: number;
  readonly hasGap?: true;
}

/** A loss that a power failure is to repeat. */
export type TargetLoss = { readonly path: string } & ({ readonly step: MetadataStep } | TargetLostBytes);

/** By node. A node without an entry loses what the seed decides. */
export type TargetLosses = ReadonlyMap<string, readonly TargetLoss[]>;

export function lossToRepeat(loss: DiskLoss): TargetLoss {
  const { path } = loss;
  return loss.kind === 'metadata'
    ? { path, step: loss.step }
    : { path, bytes: loss.bytes, from: loss.from, ...(loss.hasGap && { hasGap: true }) };
}

/** The loss of the same step, or else of bytes, in the same file. Failing that, the file's name may have other numbers. */
export function lossOfFile(losses: readonly TargetLoss[], like: TargetLoss): TargetLoss | undefined {
  const kindOf = (loss: TargetLoss) => kindOfDiskStep('step' in loss ? loss.step : '', loss.path);
  const alike = losses.filter((each) => kindOf(each) === kindOf(like));
  return alike.find(({ path }) => path === like.path) ?? alike[0];
}
