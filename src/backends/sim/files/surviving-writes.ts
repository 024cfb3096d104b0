import { getOrAdd } from '../../../core/kernel/maps.js';

/**
 * Which of a file's unsynced changes survive a power failure. See Table 1 of Pillai et al., "All File Systems Are Not
 * Created Equal" (OSDI 2014), in the columns ext4-ordered and xfs.
 */
import type { Random } from '../../../core/kernel/random.js';
import type { AimedBytes, LostBytes } from '../../../core/ports/disk-loss.js';
import { ALL_UNSYNCED, type PowerDamage } from '../../../core/ports/faults.js';
import { BLOCK, type Bytes, blockStart } from './bytes.js';
import {
  type Append,
  apply,
  type FileChange,
  type FileWrite,
  partOf,
  SECTOR,
  sizeAfter,
  withOffsets,
} from './file-change.js';

/** A file at the moment of a power failure. */
export interface UnsyncedFile {
  readonly durable: Bytes;
  readonly unsynced: readonly (FileChange | Append)[];
  /** The sequence number of the last rename with which this file replaced another. */
  readonly replacedAt: number;
  /** The sequence number of the last change before a call of `sync_file_range`. */
  readonly flushedUpTo: number;
}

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
): LostBytes {
  const outcome = new Outcome(file);
  if (damage.includes(ALL_UNSYNCED)) {
    for (const change of withOffsets(file.unsynced, file.durable)) outcome.split(change, 0);
    return outcome.lost;
  }
  const keep = damage.includes('appends') ? keepAsPosix : keepAsLinux;
  const [reorders, tears] = [damage.includes('reorder'), damage.includes('sectors')];
  keep(file, { reorders, tears, random, kept: kept ?? random.int(0, file.unsynced.length) }, outcome);
  return outcome.lost;
}

interface Survivors {
  readonly durable: Bytes;
  readonly lost: LostBytes;
}

/** How many outcomes are drawn in search of a cut. */
const DRAWS = 32;

/**
 * Draws outcomes until one is as aimed, so a disk does nothing that it could not do by chance. The first draw is that of
 * {@link keepSurvivors}. Next best is a cut at the same offset, which leaves the same file, and then a loss of about as
 * many bytes. The file stays as it is.
 */
export function nearestSurvivors(
  file: UnsyncedFile,
  damage: readonly PowerDamage[],
  random: Random,
  { bytes, from, hasGap }: AimedBytes,
): Survivors {
  const draw = (source: Random, kept?: number): Survivors => {
    const durable = file.durable.copy();
    return { durable, lost: keepSurvivors({ ...file, durable }, damage, source, kept) };
  };
  const first = draw(random);
  if (bytes === 0 && first.lost.bytes > 0) {
    const durable = file.durable.copy();
    for (const change of file.unsynced) apply(durable, change);
    return { durable, lost: new Outcome(file).lost };
  }
  if (bytes === 0 || damage.includes(ALL_UNSYNCED)) return first;

  /** @param excessOf by how much an outcome loses too much. That falls as more changes are kept. */
  const search = (excessOf: (lost: LostBytes) => number) => {
    const distanceOf = ({ lost }: Survivors): number =>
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

interface Failure {
  readonly reorders: boolean;
  readonly tears: boolean;
  readonly random: Random;
  readonly kept: number;
}

/**
 * The file's size follows the journal: truncations and appends survive in order, and an append is cut only where a
 * block ends. The size is stored after the data (`mpage_map_and_submit_extent` in ext4), so appends leave no gap.
 * Overwrites bypass the journal, and survive sector by sector.
 */
function keepAsLinux({ durable, unsynced }: UnsyncedFile, failure: Failure, outcome: Outcome): void {
  const { random, kept } = failure;
  const changes = withOffsets(unsynced, durable);
  const keptIn = sectorVersions(changes, durable, failure);
  let size = changes.length > 0 ? durable.size : 0;
  // Once a change of size is lost, the blocks from this offset on are not the ones that later writes went to.
  let sharedUpTo = Number.POSITIVE_INFINITY;
  for (const [at, change] of changes.entries()) {
    for (const part of partOf(change, 0, size).flatMap(bySector)) {
      const upTo = at < keptIn(part.offset) ? sharedUpTo : 0;
      outcome.split(part, upTo);
    }
    const after = sizeAfter(change, size);
    for (const part of partOf(change, size, after)) {
      const upTo = at < kept ? after : at === kept ? blockStart(random.int(part.offset, after - 1)) : 0;
      outcome.split(part, upTo);
    }
    if (at < kept && !change.bytes) apply(durable, change);
    if (at >= kept && after !== size) sharedUpTo = Math.min(sharedUpTo, durable.size, after);
    size = after;
  }
}

/**
 * For an offset, the number of changes that its sector holds. A sector is written whole, as the cache had it at one
 * moment, so it never holds a write without the earlier ones.
 */
function sectorVersions(
  changes: readonly FileChange[],
  durable: Bytes,
  { reorders, tears, random, kept }: Failure,
): (offset: number) => number {
  if (changes.length === 0 || !(reorders || tears)) return () => kept;
  const unitOf = (offset: number) => Math.floor(offset / (tears ? SECTOR : BLOCK));
  const appendedAt = new Map<number, number>();
  let { size } = durable;
  for (const [at, change] of changes.slice(0, kept + 1).entries()) {
    for (const { offset } of partOf(change, size, Number.POSITIVE_INFINITY)) {
      appendedAt.set(unitOf(offset), at < kept ? at + 1 : at);
    }
    size = sizeAfter(change, size);
  }
  const versions = new Map<number, number>();
  const draw = () =>
    reorders ? random.pick([0, changes.length, random.int(0, changes.length)]) : kept + random.int(0, 1);
  return (offset) => {
    const unit = unitOf(offset);
    return getOrAdd(versions, unit, () => Math.max(draw(), appendedAt.get(unit) ?? 0));
  };
}

/**
 * Keeps a random prefix of the changes, and the start of the next one if it is an append. With `reorders`, it keeps a
 * random subset instead. With `tears`, a lost write still extends the file, and a random subset of its sectors survives.
 */
function keepAsPosix({ durable, unsynced }: UnsyncedFile, failure: Failure, outcome: Outcome): void {
  const { reorders, tears, random, kept } = failure;
  const safe = reorders ? 0 : kept;
  for (const change of unsynced.slice(0, safe)) apply(durable, change);
  const { lost } = outcome;
  for (const [at, change] of withOffsets(unsynced.slice(safe), durable).entries()) {
    const { number, offset, bytes } = change;
    const isNext = safe + at === kept;
    if (reorders && random.chance(0.5)) {
      apply(durable, change);
      lost.hasGap ||= lost.bytes > 0;
    } else if (bytes && (reorders || isNext) && tears) {
      durable.resize(sizeAfter(change, durable.size));
      for (const part of bySector({ number, offset, bytes })) {
        outcome.split(part, random.chance(0.5) ? Number.POSITIVE_INFINITY : 0);
      }
      lost.hasGap ||= lost.bytes > 0;
    } else if (bytes) {
      const length = isNext && offset >= durable.size ? random.int(0, Math.max(0, bytes.length - 1)) : 0;
      outcome.split(change, offset + length);
      lost.isOnlyPosix ||= length > 0 && (offset + length) % BLOCK !== 0;
    }
  }
  lost.isOnlyPosix ||= lost.hasGap;
}

function bySector(write: FileWrite): FileWrite[] {
  const first = Math.floor(write.offset / SECTOR);
  const length = Math.ceil((write.offset + write.bytes.length) / SECTOR) - first;
  return Array.from({ length }, (_, at) => partOf(write, (first + at) * SECTOR, (first + at + 1) * SECTOR)).flat();
}

class Outcome {
  readonly lost: { -readonly [Field in keyof LostBytes]: LostBytes[Field] } = {
    bytes: 0,
    from: Number.POSITIVE_INFINITY,
    to: 0,
    hasGap: false,
    hasReplaced: false,
    isOnlyPosix: false,
  };

  constructor(private readonly file: UnsyncedFile) {}

  /** Keeps the part of a write before an offset, and loses the rest. */
  split(write: FileChange, upTo: number): void {
    const { lost, file } = this;
    for (const part of partOf(write, 0, upTo)) {
      apply(file.durable, part);
      lost.hasGap ||= lost.bytes > 0;
    }
    for (const { number, offset, bytes } of partOf(write, upTo, Number.POSITIVE_INFINITY)) {
      lost.bytes += bytes.length;
      lost.from = Math.min(lost.from, offset);
      lost.to = Math.max(lost.to, offset + bytes.length);
      lost.hasReplaced ||= number < file.replacedAt;
      if (number <= file.flushedUpTo) lost.wasFlushed = true;
    }
  }
}
