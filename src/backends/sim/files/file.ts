import type { Random } from '../../../kernel/random.js';
import type { Micros } from '../../../kernel/units.js';
import type { PowerDamage } from '../../../ports/faults.js';
import { Bytes } from './bytes.js';

/** What a disk writes whole or not at all. */
const SECTOR = 512;

/** A write of `bytes` at `offset`. Without bytes, the file's size becomes `offset`. */
export interface FileChange {
  /** Changes of one file system are numbered in their order. */
  readonly number: number;
  readonly offset: number;
  readonly bytes?: Uint8Array;
}

/** A file as processes see it, and as the disk has it. */
export class File {
  readonly kind = 'file';
  current = new Bytes();
  readonly durable = new Bytes();
  private unsynced: FileChange[] = [];

  constructor(
    readonly inode: number,
    public modifiedUs: Micros,
  ) {}

  /** @returns what takes the change back, as long as it is the latest and not synced */
  change(change: FileChange): () => void {
    const { current } = this;
    const { size } = current;
    const overwritten = current.read(change.offset, change.bytes?.length ?? size);
    apply(current, change);
    this.unsynced.push(change);
    return () => {
      this.unsynced.pop();
      current.resize(size);
      current.write(change.offset, overwritten);
    };
  }

  /** Makes the changes up to this number durable. */
  sync(upTo: number): void {
    for (const change of this.unsynced) if (change.number <= upTo) apply(this.durable, change);
    this.unsynced = this.unsynced.filter(({ number }) => number > upTo);
  }

  /**
   * Keeps the first few of the unsynced changes, and the beginning of the next. With `reorder`, it keeps any of them. With
   * `sectors`, a write that it does not keep still gives the file its length, and any of its sectors.
   *
   * @returns the number of bytes lost
   */
  losePower(damage: readonly PowerDamage[], random: Random): number {
    const { durable, unsynced } = this;
    const kept = random.int(0, unsynced.length);
    let lost = 0;
    for (const [at, change] of unsynced.entries()) {
      const { offset, bytes } = change;
      const mayReach = damage.includes('reorder') || at === kept;
      if (damage.includes('reorder') ? random.chance(0.5) : at < kept) apply(durable, change);
      else if (bytes && mayReach && damage.includes('sectors')) lost += this.tear(offset, bytes, random);
      else if (bytes) {
        // Only a write at the end can be cut anywhere, because the length of the file is stored apart.
        const length = at === kept && offset >= durable.size ? random.int(0, bytes.length - 1) : 0;
        durable.write(offset, bytes.subarray(0, length));
        lost += bytes.length - length;
      }
    }
    this.unsynced = [];
    this.current = durable.copy();
    return lost;
  }

  private tear(offset: number, bytes: Uint8Array, random: Random): number {
    const end = offset + bytes.length;
    let lost = 0;
    this.durable.resize(Math.max(this.durable.size, end));
    for (let from = offset, to = 0; from < end; from = to) {
      to = Math.min(end, from - (from % SECTOR) + SECTOR);
      if (random.chance(0.5)) this.durable.write(from, bytes.subarray(from - offset, to - offset));
      else lost += to - from;
    }
    return lost;
  }
}

function apply(content: Bytes, { offset, bytes }: FileChange): void {
  if (bytes) content.write(offset, bytes);
  else content.resize(offset);
}
