import { inflateSync } from 'node:zlib';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';
import { readPart } from '../../../core/reading/files.js';

const SECTION = { bytes: 64, withoutBytes: 8, isCode: 4, isCompressed: 0x800 } as const;
const SEGMENT = { bytes: 56, loaded: 1 } as const;
const COMPRESSION = { headBytes: 24, zlib: 1 } as const;
const ARM64 = 183;

export interface Section {
  readonly name: string;
  readonly type: number;
  readonly flags: number;
  readonly address: number;
  readonly offset: number;
  readonly size: number;
  /** The index of a related section, such as that with the names of symbols. */
  readonly link: number;
}

/** An ELF file for 64 bits, little-endian. Its methods throw if the file is malformed. */
export class Elf {
  readonly sections: readonly Section[];
  readonly isArm64: boolean;
  private readonly segments: readonly Pick<Section, 'address' | 'offset' | 'size'>[];

  /** Undefined if the file is missing or of another kind. */
  static open(path: string): Elf | undefined {
    return tryOrUndefined(() => {
      const head = readPart(path, 0, 64);
      return head.toString('latin1', 0, 6) === '\x7fELF\x02\x01' ? new Elf(path, head) : undefined;
    });
  }

  private constructor(
    readonly path: string,
    head: Buffer,
  ) {
    const rows = (at: number, count: number, bytes: number): Buffer[] => {
      const table = readPart(path, at, count * bytes);
      return Array.from({ length: count }, (_, row) => table.subarray(row * bytes));
    };
    this.isArm64 = head.readUInt16LE(18) === ARM64;
    this.segments = rows(uint64At(head, 32), head.readUInt16LE(56), SEGMENT.bytes)
      .filter((row) => row.readUInt32LE() === SEGMENT.loaded)
      .map((row) => ({ offset: uint64At(row, 8), address: uint64At(row, 16), size: uint64At(row, 32) }));
    const sections = rows(uint64At(head, 40), head.readUInt16LE(60), SECTION.bytes);
    const ofNames = sections[head.readUInt16LE(62)];
    const names = ofNames ? readPart(path, uint64At(ofNames, 24), uint64At(ofNames, 32)) : Buffer.alloc(0);
    this.sections = sections.map((row) => ({
      name: cStringAt(names, row.readUInt32LE()),
      type: row.readUInt32LE(4),
      flags: uint64At(row, 8),
      address: uint64At(row, 16),
      offset: uint64At(row, 24),
      size: uint64At(row, 32),
      link: row.readUInt32LE(40),
    }));
  }

  /** Undefined also if the section has no bytes in this file. */
  section(name: string): Section | undefined {
    return this.sections.find((each) => each.name === name && each.type !== SECTION.withoutBytes);
  }

  /** Empty if the section is missing, or compressed by other means than zlib. */
  bytesOf(section: Section | string | undefined): Buffer {
    const found = typeof section === 'string' ? this.section(section) : section;
    if (!found) return Buffer.alloc(0);
    const bytes = readPart(this.path, found.offset, found.size);
    if (!(found.flags & SECTION.isCompressed)) return bytes;
    return bytes.readUInt32LE() === COMPRESSION.zlib
      ? inflateSync(bytes.subarray(COMPRESSION.headBytes))
      : Buffer.alloc(0);
  }

  /** The bytes from an address to the end of its section. */
  bytesFrom(address: number): Buffer {
    const section = this.sections.find((each) => each.address > 0 && containsAddress(each, address));
    return this.bytesOf(section).subarray(address - (section?.address ?? 0));
  }

  holdsCode(address: number): boolean {
    return this.sections.some((each) => each.flags & SECTION.isCode && containsAddress(each, address));
  }

  offsetOf(address: number): number | undefined {
    const segment = this.segments.find((each) => containsAddress(each, address));
    return segment && address - segment.address + segment.offset;
  }

  addressOf(offset: number): number | undefined {
    const segment = this.segments.find((each) => each.offset <= offset && offset < each.offset + each.size);
    return segment && offset - segment.offset + segment.address;
  }
}

export function containsAddress(range: Pick<Section, 'address' | 'size'>, address: number): boolean {
  return range.address <= address && address < range.address + range.size;
}

export function uint64At(bytes: Buffer, at: number): number {
  return bytes.readUInt32LE(at) + 2 ** 32 * bytes.readUInt32LE(at + 4);
}

/** The text from this place to the next zero. */
export function cStringAt(bytes: Buffer, at: number): string {
  return bytes.toString('utf8', at, Math.max(at, bytes.indexOf(0, at)));
}
