/** Which of a file's unsynced changes survive a power failure. */
import type { Random } from '../../../../core/kernel/random.js';
import type { LostBytes, TargetLostBytes } from '../../../../core/ports/disk-loss.js';
import { LOSE_ALL_UNSYNCED, type PowerDamage } from '../../../../core/ports/faults.js';
import { withOffsets } from '../file-change.js';
import { keepAsExt4 } from './ext4.js';
import { FileSurvival, type UnsyncedFile } from './outcome.js';
import { keepAsPosix, keepInOrder } from './without-journal.js';

/**
 * Applies the changes that survive to the file's durable content, and returns what was lost.
 *
 * @param kept how many changes the disk had got to. Default: it is drawn.
 */
export function keepSurvivors(
  file: UnsyncedFile,
  damage: readonly PowerDamage[],
  random: Random,
  kept?: number,
): FileSurvival {
  const outcome = new FileSurvival(file);
  const [reorders, tears] = [damage.includes('reorder'), damage.includes('sectors')];
  const failure = damage.includes(LOSE_ALL_UNSYNCED)
    ? undefined
    : { reorders, tears, random, kept: kept ?? random.int(0, file.unsynced.length) };
  if (file.journalEnd !== undefined) keepAsExt4(outcome, file.journalEnd, failure);
  else if (!failure) for (const change of withOffsets(file.unsynced, file.durable)) outcome.split(change, 0);
  else (damage.includes('appends') ? keepAsPosix : keepInOrder)(file, failure, outcome);
  return outcome;
}

/** How many outcomes are drawn in search of a cut. */
const DRAWS = 32;

/**
 * Draws outcomes until one is as aimed, so a disk does nothing that it could not do by chance. The first draw is that of
 * {@link keepSurvivors}. Next best is a cut at the same offset, which leaves the same file, and then a loss of about as
 * many bytes. The file stays as it is.
 */
export function drawAimedSurvivors(
  file: UnsyncedFile,
  damage: readonly PowerDamage[],
  random: Random,
  { bytes, from, hasGap }: TargetLostBytes,
): FileSurvival {
  const copy = () => ({ ...file, durable: file.durable.copy() });
  const draw = (source: Random, kept?: number) => keepSurvivors(copy(), damage, source, kept);
  const first = draw(random);
  if (bytes === 0 && first.lost.bytes > 0) return keepSurvivors(copy(), [], random, file.unsynced.length);
  if (bytes === 0 || damage.includes(LOSE_ALL_UNSYNCED)) return first;

  /** @param excessOf by how much an outcome loses too much. That falls as more changes are kept. */
  const search = (excessOf: (lost: LostBytes) => number) => {
    const distanceOf = ({ lost }: FileSurvival): number =>
      lost.bytes === 0 ? Number.POSITIVE_INFINITY : Math.abs(excessOf(lost)) + (lost.hasGap === !!hasGap ? 0 : 0.5);
    let [nearest, least, most] = [first, 0, file.unsynced.length];
    // Halve the range, and then try the tears at the place found.
    for (let number = 0; number < DRAWS && distanceOf(nearest) > 0; number++) {
      const kept = least < most ? Math.floor((least + most) / 2) : Math.max(0, least - (number % 2));
      const next = draw(random.fork(`draw ${number}`), kept);
      if (distanceOf(next) < distanceOf(nearest)) nearest = next;
      if (least === most) continue;
      if (excessOf(next.lost) > 0) least = kept + 1;
      else most = kept;
    }
    return nearest;
  };
  const cut = from === undefined ? undefined : search((lost) => from - lost.from);
  return cut && cut.lost.from === from ? cut : search((lost) => lost.bytes - bytes);
}
