import { kindOfStep } from '../history/signs.js';

/**
 * How long a file system takes to persist directory changes without a sync, by committing its journal. `ext4` is its
 * option `commit`; `others` is the interval of XFS and btrfs.
 */
export const COMMIT_US = { ext4: 5_000_000, others: 30_000_000 } as const;

export const NAME_STEPS = ['create', 'remove', 'rename'] as const;
export type NameStep = (typeof NAME_STEPS)[number];

/** Something that a simulated disk lost in a power failure. */
export type DiskLoss =
  | {
      readonly kind: 'name';
      readonly path: string;
      readonly step: NameStep;
      readonly ageUs: number;
      /** Whether a journaling file system would already have persisted this change. */
      readonly isCommitted: boolean;
    }
  | ({ readonly kind: 'bytes'; readonly path: string } & LostBytes);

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
export interface AimedBytes {
  readonly bytes: number;
  readonly from?: number;
  readonly hasGap?: true;
}

/** A loss that a power failure is to repeat. */
export type AimedLoss = { readonly path: string } & ({ readonly step: NameStep } | AimedBytes);

/** By node. A node without an entry loses what the seed decides. */
export type AimedLosses = ReadonlyMap<string, readonly AimedLoss[]>;

export function aimAt(loss: DiskLoss): AimedLoss {
  const { path } = loss;
  return loss.kind === 'name'
    ? { path, step: loss.step }
    : { path, bytes: loss.bytes, from: loss.from, ...(loss.hasGap && { hasGap: true }) };
}

/** The loss of the same step, or else of bytes, in the same file. Failing that, the file's name may have other numbers. */
export function lossOfFile(losses: readonly AimedLoss[], like: AimedLoss): AimedLoss | undefined {
  const kindOf = (loss: AimedLoss) => kindOfStep('step' in loss ? loss.step : '', loss.path);
  const alike = losses.filter((each) => kindOf(each) === kindOf(like));
  return alike.find(({ path }) => path === like.path) ?? alike[0];
}
