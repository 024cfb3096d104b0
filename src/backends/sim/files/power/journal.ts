import type { Micros } from '../../../../core/kernel/units.js';
import { JOURNAL_COMMIT_US, lossOfFile, type TargetLoss } from '../../../../core/ports/disk-loss.js';
import type { File, JournaledChange } from '../file.js';

/** Between which sequence numbers the stored journal ends, given the names that have survived. */
export interface JournalBounds {
  readonly least: number;
  readonly most: number;
}

export function isCommitted({ number, timeUs }: JournaledChange, { least }: JournalBounds, nowUs: Micros): boolean {
  return number <= least || nowUs - timeUs > JOURNAL_COMMIT_US.others;
}

/**
 * The sequence number of the last change in the stored journal. Names, sizes and holes of all files share it, so none
 * survives without the earlier ones.
 *
 * @param files with their paths
 * @param countKept chooses how many of the uncommitted sizes and holes survive
 */
export function journalEndOf(
  files: ReadonlyMap<File, string>,
  bounds: JournalBounds,
  nowUs: Micros,
  countKept: (uncommitted: readonly TargetLoss[]) => number,
): number {
  const uncommitted = [...files]
    .flatMap(([file, path]) => file.reshapings.map((each) => ({ ...each, path })))
    .filter((each) => !isCommitted(each, bounds, nowUs))
    .sort((left, right) => left.number - right.number);
  const firstLost = uncommitted[countKept(uncommitted)];
  return firstLost ? Math.min(bounds.most, firstLost.number - 1) : bounds.most;
}

/** How many changes to keep, and at least `least`, so that the latest ones that are like the aimed ones are lost. */
export function countChangesToKeep(
  changes: readonly (TargetLoss | undefined)[],
  aimed: readonly TargetLoss[],
  least = 0,
): number {
  let count = changes.length;
  for (const loss of aimed.toReversed()) {
    const index = changes.slice(0, count).findLastIndex((change) => change && lossOfFile([change], loss));
    if (index >= least) count = index;
  }
  return count;
}
