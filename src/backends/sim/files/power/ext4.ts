/** What survives of a file on ext4 with its default options. The README of the folder above has the evidence. */
import { getOrAdd } from '../../../../core/kernel/maps.js';
import type { Random } from '../../../../core/kernel/random.js';
import { BLOCK_BYTES, blockEnd, blockStart } from '../bytes.js';
import {
  applyChange,
  endOffsetOf,
  type FileChange,
  isResize,
  SECTOR_BYTES,
  sizeAfter,
  sliceWrite,
  splitWrite,
  withOffsets,
} from '../file-change.js';
import { drawSurvivingVersion, type FileSurvival, type PowerFailure, type UnsyncedFile } from './outcome.js';

/** How often a disk that reorders stores a file's size before the appended bytes. */
const SIZE_FIRST = 1 / 2;

/**
 * The journal holds the file's size, and which blocks it has. The bytes bypass the journal: a block holds what the cache
 * had at some moment, before or after the journal's end.
 *
 * @param failure undefined if no bytes were written back
 */
export function keepAsExt4(outcome: FileSurvival, journalEnd: number, failure: PowerFailure | undefined): void {
  const { durable, unsynced } = outcome.file;
  const changes = withOffsets(unsynced, durable);
  const journaled = changes.filter(({ number }) => number <= journalEnd);
  const firstSize = durable.size;
  const ofSize = failure?.reorders ? failure.random.fork(`size ${changes[0]?.number}`) : undefined;
  const { size, leastVersions } = ofSize?.chance(SIZE_FIRST)
    ? sizeBeforeBytes(journaled, outcome.file, ofSize)
    : sizeAfterBytes(journaled, firstSize, failure);
  const cuts = laterCuts(journaled);
  const versionAt = failure ? versions(outcome, leastVersions, failure) : () => 0;
  /** Later writes to these ranges went to other blocks than the ones that the journal knows. */
  const freed: [from: number, to: number][] = [];
  const isInPlace = (offset: number) =>
    durable.isUsed(offset) && !freed.some(([from, to]) => from <= offset && offset < to);

  for (const [at, change] of changes.entries()) {
    const isJournaled = at < journaled.length;
    const isStored = (offset: number) => at < versionAt(offset) && (isJournaled || isInPlace(offset));
    const pieces = (write: FileChange) =>
      sliceWrite(write, 0, cuts[at] ?? Number.POSITIVE_INFINITY).flatMap((part) =>
        splitWrite(part, failure?.tears ? SECTOR_BYTES : BLOCK_BYTES),
      );
    if (change.bytes) {
      for (const piece of pieces(change)) outcome.split(piece, isStored(piece.offset) ? size : 0);
    } else if (isJournaled) {
      applyChange(durable, change);
    } else {
      const { number, offset } = change;
      outcome.split(change, 0);
      // A truncation zeroes the rest of its last block in the cache, which may overtake the journal.
      const rest = { number, offset, bytes: new Uint8Array(blockEnd(offset) - offset) };
      for (const piece of failure?.reorders ? pieces(rest) : [])
        if (isStored(piece.offset)) applyChange(durable, piece);
      freed.push([failure?.reorders ? blockEnd(offset) : blockStart(offset), endOffsetOf(change)]);
    }
  }
  durable.resize(size);
  outcome.lost.hasGap ||= size > Math.max(firstSize, outcome.lost.from);
}

interface StoredSize {
  readonly size: number;
  /** By a block's offset: how many changes it must hold, because an append's bytes were stored before its size. */
  readonly leastVersions: ReadonlyMap<number, number>;
}

/** Truncations are in the journal at once. Appends get there in order, and one is cut only where a block ends. */
function sizeAfterBytes(
  journaled: readonly FileChange[],
  firstSize: number,
  failure: PowerFailure | undefined,
): StoredSize {
  const leastVersions = new Map<number, number>();
  let [size, cached] = [firstSize, firstSize];
  for (const [at, change] of journaled.entries()) {
    const after = sizeAfter(change, cached);
    if (isResize(change)) size = after;
    else if (failure && after > cached && at <= failure.kept) {
      const from = Math.max(cached, change.offset);
      const end = at < failure.kept ? after : blockStart(failure.random.int(from, after - 1));
      if (end > from) size = end;
      for (let block = blockStart(from); block < end; block += BLOCK_BYTES) leastVersions.set(block, at + 1);
    }
    cached = after;
  }
  return { size, leastVersions };
}

/** ext4 journals a size without the bytes for an append within the last block, when it starts to write back, and in `fallocate`. */
function sizeBeforeBytes(
  journaled: readonly FileChange[],
  { durable, allocatedEnds }: UnsyncedFile,
  random: Random,
): StoredSize {
  const resized = journaled.findLastIndex(isResize);
  const least = journaled[resized]?.offset ?? durable.size;
  const sizes = [least];
  for (const change of journaled.slice(resized + 1)) sizes.push(sizeAfter(change, sizes.at(-1) as number));
  const most = sizes.at(-1) as number;
  const some = [random.pick(sizes), blockEnd(least), blockEnd(random.int(least, most)), ...allocatedEnds];
  return { size: Math.max(least, Math.min(most, random.pick(some))), leastVersions: new Map() };
}

/** For each change, the least size to which the file is cut afterwards. Nobody misses the bytes beyond it. */
function laterCuts(changes: readonly FileChange[]): number[] {
  let least = Number.POSITIVE_INFINITY;
  const cuts = changes.toReversed().map((change) => {
    if (isResize(change)) least = Math.min(least, change.offset);
    return least;
  });
  return cuts.reverse();
}

/** For an offset, how many changes the disk holds there. A new block is never torn: it reads as zeros until it is whole. */
function versions(
  { file }: FileSurvival,
  least: ReadonlyMap<number, number>,
  failure: PowerFailure,
): (offset: number) => number {
  const [units, drawn] = [new Map<number, number>(), new Map<number, number>()];
  return (offset) => {
    const block = blockStart(offset);
    const unit = getOrAdd(units, block, () =>
      failure.tears && file.durable.isUsed(block) ? SECTOR_BYTES : BLOCK_BYTES,
    );
    const version = getOrAdd(drawn, offset - (offset % unit), () =>
      drawSurvivingVersion(failure, file.unsynced.length),
    );
    return Math.max(version, least.get(block) ?? 0);
  };
}
