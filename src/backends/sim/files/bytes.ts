import { bytesOf, type Write } from '../../../core/ports/disk.js';

/** The unit in which a file system allocates space and writes its cache back. */
export const BLOCK_BYTES = 4096;

const LONGEST_EXTENT = 256 * BLOCK_BYTES;

/** Bytes at an offset of a file. */
export interface Extent {
  readonly offset: number;
  readonly bytes: Uint8Array;
}

/** Copies of a file share their blocks. Only the `owner` may change one in place. */
interface Block {
  readonly bytes: Uint8Array;
  readonly owner?: object;
}

/** Stands for every block to which only zeros were written. */
const ZEROS: Block = { bytes: new Uint8Array(BLOCK_BYTES) };

/** The content of a file. Its holes cost neither memory nor time. */
export class FileContent {
  private length = 0;
  private filled = 0;
  /** By their index in the file. */
  private blocks = new Map<number, Block>();
  private owner: object = {};
  /** Appended writes that follow the blocks. They are encoded lazily, when their bytes are needed. */
  private appended: Write[] = [];
  /** Counts the changes since the first call of {@link keepVersions}. */
  private changes = 0;
  /** For each block that was ever written, the version that changed it last. */
  private versions: Map<number, number> | undefined;

  get size(): number {
    this.encode();
    return this.length;
  }

  /** The size without the trailing zeros that come from merely extending the file. */
  get writtenSize(): number {
    this.encode();
    return this.filled;
  }

  /** The room that the file takes. */
  get usedBytes(): number {
    this.encode();
    return this.blocks.size * BLOCK_BYTES;
  }

  /** A copy of the content up to {@link writtenSize}, with zeros for its holes. Only for small files. */
  get written(): Uint8Array {
    return this.read(0, this.writtenSize);
  }

  /** The content as a list of writes, in which the appended ones are not yet encoded. */
  get writes(): readonly Write[] {
    return this.length === 0 ? this.appended : [this.gather(0, this.length), ...this.appended];
  }

  /** Whether the block with this offset is no hole. */
  isUsed(offset: number): boolean {
    this.encode();
    return this.blocks.has(Math.floor(offset / BLOCK_BYTES));
  }

  /** Returns a copy, which is shorter than `length` if the file ends first. */
  read(offset: number, length: number): Uint8Array {
    const { size } = this;
    return this.gather(Math.min(offset, size), Math.min(offset + length, size));
  }

  /** Copies of parts of a range, in order. All bytes between them are zero. */
  *extents(from = 0, to = Number.POSITIVE_INFINITY): Generator<Extent> {
    const end = Math.min(to, this.writtenSize);
    for (const range of rangesOf(this.usedIn(from, end).filter((index) => this.blocks.get(index) !== ZEROS))) {
      const offset = Math.max(from, range[0]);
      yield { offset, bytes: this.gather(offset, Math.min(end, range[1])) };
    }
  }

  equals(other: FileContent): boolean {
    const isSame = (index: number) =>
      Buffer.compare((this.blocks.get(index) ?? ZEROS).bytes, (other.blocks.get(index) ?? ZEROS).bytes) === 0;
    return this.size === other.size && [...this.blocks.keys(), ...other.blocks.keys()].every(isSame);
  }

  append(write: Write): void {
    this.appended.push(write);
  }

  write(offset: number, bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    const end = offset + bytes.length;
    this.length = Math.max(this.size, end);
    this.filled = Math.max(this.filled, end);
    this.changes++;
    for (let at = offset; at < end; at = blockStart(at) + BLOCK_BYTES) {
      this.writeInBlock(at, bytes.subarray(at - offset, blockStart(at) + BLOCK_BYTES - offset));
    }
  }

  /** Makes a range zero, and frees the blocks that lie wholly in it. The size stays. */
  punch(from: number, to: number): void {
    this.encode();
    this.changes++;
    for (const index of this.usedIn(from, to)) {
      const [start, end] = [Math.max(from, index * BLOCK_BYTES), Math.min(to, (index + 1) * BLOCK_BYTES)];
      if (end - start < BLOCK_BYTES) this.writeInBlock(start, ZEROS.bytes.subarray(0, end - start));
      else this.setBlock(index, undefined);
    }
  }

  resize(size: number): void {
    this.punch(size, blockEnd(this.writtenSize));
    this.filled = Math.min(this.filled, size);
    this.length = size;
  }

  /** Returns a function that brings back the size, and the bytes and holes of a range. */
  save(from: number, to: number): () => void {
    const { size, filled } = this;
    const extents = [...this.extents(from, to)];
    const used = new Set(this.usedIn(from, to));
    return () => {
      this.resize(size);
      this.punch(from, to);
      for (const index of this.usedIn(from, to)) if (!used.has(index)) this.setBlock(index, undefined);
      for (const index of used) this.setBlock(index, this.blocks.get(index) ?? ZEROS);
      for (const { offset, bytes } of extents) this.write(offset, bytes);
      this.filled = Math.max(this.filled, filled);
    };
  }

  copy(): FileContent {
    const copy = new FileContent();
    this.owner = {};
    copy.blocks = new Map(this.blocks);
    copy.filled = this.filled;
    copy.length = this.length;
    copy.appended = [...this.appended];
    return copy;
  }

  /** A number from 1 that grows with each change. Changes are tracked from the first call on. */
  keepVersions(): number {
    if (!this.versions) {
      this.encode();
      this.changes = 1;
      this.versions = new Map([...this.blocks.keys()].map((index) => [index, 1]));
    }
    return this.changes;
  }

  /** Ranges that cover all bytes that differ from those of an earlier version. Version 0 is empty. */
  changedSince(version: number): [from: number, to: number][] {
    this.keepVersions();
    const changed: number[] = [];
    for (const [index, last] of this.versions ?? []) if (last > version) changed.push(index);
    return rangesOf(changed.sort((left, right) => left - right));
  }

  /** The indexes of the used blocks that overlap a range, in order. */
  private usedIn(from: number, to: number): number[] {
    const { blocks } = this;
    if (from >= to) return [];
    const [first, end] = [Math.floor(from / BLOCK_BYTES), Math.ceil(to / BLOCK_BYTES)];
    if (end - first > blocks.size) {
      return [...blocks.keys()].filter((index) => index >= first && index < end).sort((left, right) => left - right);
    }
    const used: number[] = [];
    for (let index = first; index < end; index++) if (blocks.has(index)) used.push(index);
    return used;
  }

  private gather(from: number, to: number): Uint8Array {
    const all = new Uint8Array(to - from);
    for (const index of this.usedIn(from, to)) {
      const [start, { bytes }] = [index * BLOCK_BYTES, this.blocks.get(index) as Block];
      all.set(bytes.subarray(Math.max(0, from - start), to - start), Math.max(0, start - from));
    }
    return all;
  }

  private writeInBlock(offset: number, bytes: Uint8Array): void {
    const { owner } = this;
    const index = Math.floor(offset / BLOCK_BYTES);
    let block = this.blocks.get(index) ?? ZEROS;
    if (block !== ZEROS || Buffer.compare(bytes, ZEROS.bytes.subarray(0, bytes.length)) !== 0) {
      if (block.owner !== owner) block = { bytes: block.bytes.slice(), owner };
      block.bytes.set(bytes, offset % BLOCK_BYTES);
    }
    this.setBlock(index, block);
  }

  private setBlock(index: number, block: Block | undefined): void {
    if (block) this.blocks.set(index, block);
    else this.blocks.delete(index);
    this.versions?.set(index, this.changes);
  }

  private encode(): void {
    if (this.appended.length > 0) this.write(this.length, Buffer.concat(this.appended.splice(0).map(bytesOf)));
  }
}

/** Joins neighbouring blocks, whose indexes are in order, into ranges of offsets. */
function rangesOf(indexes: readonly number[]): [from: number, to: number][] {
  const ranges: [number, number][] = [];
  for (const index of indexes) {
    const last = ranges.at(-1);
    if (last?.[1] === index * BLOCK_BYTES && last[1] - last[0] < LONGEST_EXTENT) last[1] += BLOCK_BYTES;
    else ranges.push([index * BLOCK_BYTES, (index + 1) * BLOCK_BYTES]);
  }
  return ranges;
}

export function blockStart(offset: number): number {
  return offset - (offset % BLOCK_BYTES);
}

export function blockEnd(offset: number): number {
  return Math.ceil(offset / BLOCK_BYTES) * BLOCK_BYTES;
}
