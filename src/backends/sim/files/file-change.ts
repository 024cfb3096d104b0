import type { Micros } from '../../../core/kernel/units.js';
import { bytesOf, type Write } from '../../../core/ports/disk.js';
import type { FileContent } from './bytes.js';

/** The unit that a disk writes atomically. */
export const SECTOR_BYTES = 512;

/** A write of `bytes` at `offset`, or a hole from there to `holeEnd`. Without either, the file's size becomes `offset`. */
export interface FileChange {
  /** Sequence number among all changes to the file system. */
  readonly number: number;
  readonly offset: number;
  readonly bytes?: Uint8Array;
  readonly holeEnd?: number;
  /** When a guest's call made it, if that is known. */
  readonly timeUs?: Micros;
  /** Whether it came in the same tick of the kernel's clock as the change before, so that the file's time stays. */
  readonly keepsTime?: boolean;
}

export type FileWrite = FileChange & { readonly bytes: Uint8Array };

/**
 * A write at the end of the file. It has no offset, because computing one would force all earlier writes to be encoded.
 */
export interface Append {
  readonly number: number;
  readonly appended: Write;
}

export function applyChange(content: FileContent, change: FileChange | Append): void {
  if ('appended' in change) content.append(change.appended);
  else if (change.bytes) content.write(change.offset, change.bytes);
  else if (change.holeEnd) content.punch(change.offset, change.holeEnd);
  else content.resize(change.offset);
}

/** @param before the content to which the first change applies */
export function withOffsets(changes: readonly (FileChange | Append)[], before: FileContent): FileChange[] {
  let size = changes.length > 0 ? before.size : 0;
  return changes.map((each) => {
    const change = 'appended' in each ? { number: each.number, offset: size, bytes: bytesOf(each.appended) } : each;
    size = sizeAfter(change, size);
    return change;
  });
}

export function sizeAfter({ offset, bytes, holeEnd }: FileChange, size: number): number {
  if (holeEnd) return size;
  return bytes ? Math.max(size, offset + bytes.length) : offset;
}

export function isResize({ bytes, holeEnd }: FileChange): boolean {
  return !bytes && !holeEnd;
}

/** The offset up to which a change replaces the file's bytes. */
export function endOffsetOf({ offset, bytes, holeEnd }: Omit<FileChange, 'number'>): number {
  return bytes ? offset + bytes.length : (holeEnd ?? Number.POSITIVE_INFINITY);
}

/** The part of a write that lies between two offsets, as a list of one write or none. */
export function sliceWrite(write: FileChange, from: number, to: number): FileWrite[] {
  const { offset, bytes } = write;
  const [start, end] = [Math.max(from, offset), Math.min(to, offset + (bytes?.length ?? 0))];
  return bytes && start < end ? [{ ...write, offset: start, bytes: bytes.subarray(start - offset, end - offset) }] : [];
}

/** Splits a write at the multiples of a unit. */
export function splitWrite(write: FileWrite, unit: number): FileWrite[] {
  const first = Math.floor(write.offset / unit);
  const length = Math.ceil((write.offset + write.bytes.length) / unit) - first;
  return Array.from({ length }, (_, at) => sliceWrite(write, (first + at) * unit, (first + at + 1) * unit)).flat();
}
