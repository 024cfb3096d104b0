/** Time after which a file system stores its changes of names by itself: ext4's `commit`, and that of XFS and btrfs. */
export const COMMIT_US = { ext4: 5_000_000, others: 30_000_000 } as const;

export type NameStep = 'create' | 'remove' | 'rename';

/** Something that a power failure has taken from a simulated disk. */
export type DiskLoss =
  | {
      readonly kind: 'name';
      readonly path: string;
      readonly step: NameStep;
      readonly ageUs: number;
      /** Whether a file system with a journal would have stored it. */
      readonly isCommitted: boolean;
    }
  | ({ readonly kind: 'bytes'; readonly path: string } & LostBytes);

/** So many `bytes` of one file, between `from` and the byte before `to`. */
export interface LostBytes {
  readonly bytes: number;
  readonly from: number;
  readonly to: number;
  /** Whether something that was written after a lost byte has survived, if only the file's length. */
  readonly hasGap: boolean;
  /** Whether the file has replaced another by a rename since these bytes were written. */
  readonly hasReplaced: boolean;
}
