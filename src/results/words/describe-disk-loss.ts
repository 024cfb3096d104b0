import { posix } from 'node:path';
import { count, enumerated, grouped } from '../../core/kernel/count.js';
import { formatDuration } from '../../core/kernel/units.js';
import { COMMIT_US, type DiskLoss } from '../../core/ports/disk-loss.js';

const UNDONE = { create: 'the creation of', remove: 'the removal of', rename: 'the rename to' } as const;

const FLUSHED = '; the program called sync_file_range, which makes nothing durable';

const MOST_NAMED = 3;

/** Describes what disks lost. It says which file systems could lose a thing only if that differs from the thing before. */
export class LossWords {
  private readonly lastWhy = { name: '', bytes: '' };

  /** What one disk lost in one power failure: "the unsynced bytes 512 to 1,023 of wal (ext4 and XFS could lose them)" */
  describe(losses: readonly DiskLoss[]): string {
    const told = losses.slice(0, MOST_NAMED).map((loss) => {
      const why = `${whyOf(loss)}${loss.kind === 'bytes' && loss.wasFlushed ? FLUSHED : ''}`;
      const isNew = why !== this.lastWhy[loss.kind];
      this.lastWhy[loss.kind] = why;
      return isNew ? `${whatOf(loss)} (${why})` : whatOf(loss);
    });
    return enumerated(
      losses.length > told.length ? [...told, count(losses.length - told.length, 'more change')] : told,
    );
  }
}

function whatOf(loss: DiskLoss): string {
  const file = posix.basename(loss.path);
  if (loss.kind === 'name') return `${UNDONE[loss.step]} ${file} ${formatDuration(loss.ageUs)} before`;
  const { bytes, from, to, hasGap } = loss;
  const range = `${grouped(from)} to ${grouped(to - 1)}`;
  const what = bytes === to - from ? `the unsynced bytes ${range}` : `${count(bytes, 'unsynced byte')} from ${range}`;
  return `${what} of ${file}${hasGap ? ', although some later bytes survived' : ''}`;
}

function whyOf(loss: DiskLoss): string {
  if (loss.kind === 'name') {
    if (loss.isCommitted) return 'POSIX allows that, but ext4 and XFS would have stored it';
    return `${loss.ageUs > COMMIT_US.ext4 ? 'XFS and btrfs' : 'ext4, XFS and btrfs'} could undo it`;
  }
  if (loss.isOnlyPosix) return 'POSIX allows that; ext4 and XFS give stronger guarantees';
  // Ext4 and btrfs flush a file before it replaces another by rename, and btrfs never overwrites in place.
  return `${loss.hasReplaced ? 'XFS' : loss.hasGap ? 'ext4 and XFS' : 'ext4, XFS and btrfs'} could lose them`;
}
