import type { Random } from '../../../core/kernel/random.js';
import type { Micros } from '../../../core/kernel/units.js';
import { bytesOf, type Write } from '../../../core/ports/disk.js';
import type { LostBytes } from '../../../core/ports/disk-loss.js';
import type { PowerDamage } from '../../../core/ports/faults.js';
import { Bytes } from './bytes.js';

/** The unit that a disk writes atomically. */
const SECTOR = 512;

/** A write of `bytes` at `offset`. Without bytes, the file's size becomes `offset`. */
export interface FileChange {
  /** Sequence number among all changes to the file system. */
  readonly number: number;
  readonly offset: number;
  readonly bytes?: Uint8Array;
}

/**
 * A write at the end of the file. It has no offset, because computing one would force all earlier writes to be encoded.
 */
interface Append {
  readonly number: number;
  readonly appended: Write;
}

/** Damage to a stored file. */
export interface FlippedBit {
  /** Which bit, for the report. */
  readonly detail: string;
  /** Restores the bit, as restoring a backup would. */
  restore(): void;
}

/** A file in two versions: what processes see, and what is durable on the disk. */
export class File {
  readonly kind = 'file';
  current = new Bytes();
  readonly durable = new Bytes();
  /** Its type and permissions, if a Linux program has made it. A symbolic link is a file that holds its target. */
  mode: number | undefined;
  /** The sequence number of the last rename with which this file replaced another. */
  replacedAt = 0;
  private unsynced: (FileChange | Append)[] = [];

  constructor(
    readonly inode: number,
    public modifiedUs: Micros,
  ) {}

  /** @returns a function that undoes the change, valid while it is the latest change and unsynced */
  change(change: FileChange): () => void {
    const { current } = this;
    const { size } = current;
    const overwritten = change.bytes
      ? current.read(change.offset, change.bytes.length)
      : current.written.slice(change.offset);
    apply(current, change);
    this.unsynced.push(change);
    return () => {
      this.unsynced.pop();
      current.resize(size);
      current.write(change.offset, overwritten);
    };
  }

  append(number: number, write: Write): void {
    this.current.append(write);
    this.unsynced.push({ number, appended: write });
  }

  /** Makes the changes up to this number durable. */
  sync(upTo: number): void {
    let count = 0;
    for (const change of this.unsynced) {
      if (change.number > upTo) break;
      apply(this.durable, change);
      count++;
    }
    this.unsynced = this.unsynced.slice(count);
  }

  /** Flips one of the durable bits. Undefined if there is none. */
  flipBit(path: string, random: Random): FlippedBit | undefined {
    // For a Linux program's file, flip only within the written part. These programs preallocate their logs, and would
    // never read a bit in the rest.
    const size = this.mode === undefined ? this.durable.size : this.durable.written.length;
    if (size === 0) return undefined;
    const [at, bit] = [random.int(0, size - 1), random.int(0, 7)];
    const good = this.durable.read(at, 1)[0] ?? 0;
    const replace = (from: number, to: number) => {
      for (const content of [this.current, this.durable]) {
        if (content.read(at, 1)[0] === from) content.write(at, Uint8Array.of(to));
      }
    };
    replace(good, good ^ (1 << bit));
    return {
      detail: `bit ${bit} of byte ${at} in the file ${path} is flipped`,
      restore: () => replace(good ^ (1 << bit), good),
    };
  }

  /**
   * Simulates a power failure: keeps a random prefix of the unsynced changes, and the start of the next change. With
   * `reorder`, it keeps a random subset instead. With `sectors`, a lost write still extends the file, and a random
   * subset of its sectors survives.
   */
  losePower(damage: readonly PowerDamage[], random: Random): LostBytes {
    const { durable, unsynced } = this;
    const kept = random.int(0, unsynced.length);
    const reorders = damage.includes('reorder');
    const safe = reorders ? 0 : kept;
    for (const change of unsynced.slice(0, safe)) apply(durable, change);
    const lost = { bytes: 0, from: Number.POSITIVE_INFINITY, to: 0, hasGap: false, hasReplaced: false };
    for (const [at, change] of withOffsets(unsynced.slice(safe), durable).entries()) {
      const { number, offset, bytes } = change;
      const lose = (from: number, to: number) => {
        lost.bytes += to - from;
        lost.from = Math.min(lost.from, from);
        lost.to = Math.max(lost.to, to);
        lost.hasReplaced ||= number < this.replacedAt;
      };
      const isNext = safe + at === kept;
      if (reorders && random.chance(0.5)) {
        apply(durable, change);
        lost.hasGap ||= lost.bytes > 0;
      } else if (bytes && (reorders || isNext) && damage.includes('sectors')) {
        this.tear(offset, bytes, random, lose);
        lost.hasGap ||= lost.bytes > 0;
      } else if (bytes) {
        // Keep a random prefix if this is the torn change and it is an append. Only an append can be torn at any byte,
        // because the file's length is stored separately from its data.
        const length = isNext && offset >= durable.size ? random.int(0, Math.max(0, bytes.length - 1)) : 0;
        durable.write(offset, bytes.subarray(0, length));
        lose(offset + length, offset + bytes.length);
      }
    }
    this.unsynced = [];
    this.current = durable.copy();
    return lost;
  }

  private tear(offset: number, bytes: Uint8Array, random: Random, lose: (from: number, to: number) => void): void {
    const end = offset + bytes.length;
    this.durable.resize(Math.max(this.durable.size, end));
    for (let from = offset, to = 0; from < end; from = to) {
      to = Math.min(end, from - (from % SECTOR) + SECTOR);
      if (random.chance(0.5)) this.durable.write(from, bytes.subarray(from - offset, to - offset));
      else lose(from, to);
    }
  }
}

function apply(content: Bytes, change: FileChange | Append): void {
  if ('appended' in change) content.append(change.appended);
  else if (change.bytes) content.write(change.offset, change.bytes);
  else content.resize(change.offset);
}

/** @param before the content to which the first change applies */
function withOffsets(changes: readonly (FileChange | Append)[], before: Bytes): FileChange[] {
  let size = changes.length > 0 ? before.size : 0;
  return changes.map((each) => {
    const change = 'appended' in each ? { number: each.number, offset: size, bytes: bytesOf(each.appended) } : each;
    size = change.bytes ? Math.max(size, change.offset + change.bytes.length) : change.offset;
    return change;
  });
}
