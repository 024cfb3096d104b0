import { posix } from 'node:path';
import { count, enumerated, grouped } from '../../core/kernel/count.js';
import { formatDuration } from '../../core/kernel/units.js';
import { type DiskLoss, JOURNAL_COMMIT_US } from '../../core/ports/disk-loss.js';

const UNDONE = {
  create: 'the creation of',
  remove: 'the removal of',
  rename: 'the rename to',
  truncate: 'the truncation of',
  extend: 'the extension of',
  punch: 'the hole punched in',
} as const;

const FLUSHED = '; the program called sync_file_range, which makes nothing durable';

const MOST_NAMED = 3;

/** Describes what disks lost. It says which file systems could lose a thing only if that differs from the thing before. */
export class LossDescriber {
  private readonly lastWhy = { metadata: '', bytes: '' };

  /** What one disk lost in one power failure: "the unsynced bytes 512 to 1,023 of wal (ext4 could lose them)" */
  describe(losses: readonly DiskLoss[]): string {
    const told = suspectsAmong(losses)
      .slice(0, MOST_NAMED)
      .map((loss) => {
        const why = `${whyOf(loss)}${loss.kind === 'bytes' && loss.wasFlushed ? FLUSHED : ''}`;
        const isNew = why !== this.lastWhy[loss.kind];
        this.lastWhy[loss.kind] = why;
        const remarks = [useOf(loss), isNew && why].filter(Boolean).join('; ');
        return remarks ? `${whatOf(loss)} (${remarks})` : whatOf(loss);
      });
    return enumerated(
      losses.length > told.length ? [...told, count(losses.length - told.length, 'more change')] : told,
    );
  }
}

/** Whether a restarted program can have noticed a loss. Runtimes tidy up in /tmp, so only a read counts there. */
export function mayHaveBeenNoticed(loss: DiskLoss): boolean {
  const { uses } = loss;
  return uses?.has('read') || ((uses === undefined || uses.size > 0) && !isTemporary(loss));
}

function isTemporary({ path }: DiskLoss): boolean {
  return path.startsWith('/tmp/');
}

/** Those in files that were read come first. If no loss is a suspect, all are. */
function suspectsAmong(losses: readonly DiskLoss[]): readonly DiskLoss[] {
  const rank = ({ uses }: DiskLoss) => (uses?.has('read') ? 0 : 1);
  return losses.some(mayHaveBeenNoticed)
    ? losses.filter(mayHaveBeenNoticed).sort((left, right) => rank(left) - rank(right))
    : losses;
}

function useOf(loss: DiskLoss): string | undefined {
  if (!loss.uses || !mayHaveBeenNoticed(loss)) return undefined;
  return `the restarted program ${loss.uses.has('read') ? 'read' : 'looked up'} that file`;
}

function whatOf(loss: DiskLoss): string {
  const file = useOf(loss) || isTemporary(loss) ? loss.path : posix.basename(loss.path);
  if (loss.kind === 'metadata') return `${UNDONE[loss.step]} ${file} ${formatDuration(loss.ageUs)} before`;
  const { bytes, from, to, hasGap } = loss;
  const range = `${grouped(from)} to ${grouped(to - 1)}`;
  const what = bytes === to - from ? `the unsynced bytes ${range}` : `${count(bytes, 'unsynced byte')} from ${range}`;
  return `${what} of ${file}${hasGap ? ", although later bytes or the file's new size survived" : ''}`;
}

function whyOf(loss: DiskLoss): string {
  if (loss.kind === 'metadata') {
    if (loss.isCommitted) return 'POSIX allows that, but ext4 and XFS would have stored it';
    return `${loss.ageUs > JOURNAL_COMMIT_US.ext4 ? 'XFS and btrfs' : 'ext4, XFS and btrfs'} could undo it`;
  }
  if (loss.isOnlyPosix) return 'POSIX allows that; ext4 and XFS give stronger guarantees';
  // Ext4 and btrfs flush a file before it replaces another by rename, and btrfs never overwrites in place.
  return `${loss.hasReplaced ? 'XFS' : loss.hasGap ? 'ext4' : 'ext4, XFS and btrfs'} could lose them`;
}
