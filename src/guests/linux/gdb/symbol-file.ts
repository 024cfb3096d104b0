import type { Section } from '../places/elf.js';

/** Bytes that are written one after another, in the forms of DWARF. */
export class DwarfWriter {
  length = 0;
  private room = Buffer.alloc(256);

  get buffer(): Buffer {
    return this.room.subarray(0, this.length);
  }

  add(...bytes: number[]): this {
    this.reserve(bytes.length);
    for (const byte of bytes) this.room[this.length++] = byte;
    return this;
  }

  append(bytes: Buffer): this {
    this.reserve(bytes.length);
    this.length += bytes.copy(this.room, this.length);
    return this;
  }

  text(text: string): this {
    return this.append(Buffer.from(text)).add(0);
  }

  /** A number of this many bytes. */
  fixed(value: number, length: number): this {
    for (let at = 0; at < length; at++) this.add(Math.floor(value / 256 ** at) % 256);
    return this;
  }

  /** LEB128, for numbers of 31 bits. */
  unsigned(value: number): this {
    return value < 128 ? this.add(value) : this.add(value | 128).unsigned(value >>> 7);
  }

  signed(value: number): this {
    return value >= -64 && value < 64 ? this.add(value & 127) : this.add(value | 128).signed(value >> 7);
  }

  /** Puts the length of what `write` adds before that. */
  withLength(write: () => void): void {
    const start = this.fixed(0, 4).length;
    write();
    this.room.writeUInt32LE(this.length - start, start - 4);
  }

  private reserve(length: number): void {
    if (this.length + length > this.room.length) this.room = Buffer.concat([this.room], 2 * (this.length + length));
  }
}

const HEAD = { bytes: 64, segmentsAt: 32, sectionsAt: 40, segments: 56, sections: 60, names: 62 } as const;
const TYPE = { withBytes: 1, symbols: 2, names: 3, withoutBytes: 8 } as const;
const SYMBOL = { bytes: 24, globalFunction: 0x12 } as const;
/** The numbers of two sections. */
const [CODE, NAMES] = [1, 2];

interface Contents {
  /** The program's own head, and its section of code. */
  readonly head: Buffer;
  readonly code: Section;
  readonly functions: readonly Pick<Section, 'name' | 'address' | 'size'>[];
  readonly sections: Readonly<Record<string, DwarfWriter>>;
}

/** An ELF file with symbols for a program's functions, and with further sections, but without its code. */
export function symbolFile({ head: ofProgram, code, functions, sections }: Contents): Buffer {
  const [body, table, names] = [new DwarfWriter(), new DwarfWriter().fixed(0, 64), new DwarfWriter().add(0)];
  const nameAt = (name: string): number => names.text(name).length - Buffer.byteLength(name) - 1;
  const symbols = new DwarfWriter().fixed(0, SYMBOL.bytes);
  for (const { name, address, size } of functions) {
    symbols.fixed(nameAt(name), 4).add(SYMBOL.globalFunction, 0).fixed(CODE, 2);
    symbols.fixed(address, 8).fixed(size, 8);
  }
  const none = { flags: 0, address: 0 };
  const all = [
    { ...code, type: TYPE.withoutBytes, bytes: undefined },
    { ...none, name: '.strtab', type: TYPE.names, bytes: names },
    { ...none, name: '.symtab', type: TYPE.symbols, bytes: symbols },
    ...Object.entries(sections).map(([name, bytes]) => ({ ...none, name, type: TYPE.withBytes, bytes })),
  ].map((each) => ({ ...each, name: nameAt(each.name) }));
  for (const { name, type, flags, address, bytes } of all) {
    table.fixed(name, 4).fixed(type, 4).fixed(flags, 8).fixed(address, 8);
    table.fixed(HEAD.bytes + body.length, 8).fixed(bytes?.length ?? code.size, 8);
    // For symbols: where their names are, the first that is global, no alignment, and the size of each.
    if (type === TYPE.symbols) table.fixed(NAMES, 4).fixed(1, 4).fixed(0, 8).fixed(SYMBOL.bytes, 8);
    else table.fixed(0, 24);
    if (bytes) body.append(bytes.buffer);
  }
  const head = Buffer.from(ofProgram);
  head.writeBigUInt64LE(0n, HEAD.segmentsAt);
  head.writeBigUInt64LE(BigInt(HEAD.bytes + body.length), HEAD.sectionsAt);
  head.writeUInt16LE(0, HEAD.segments);
  head.writeUInt16LE(table.length / 64, HEAD.sections);
  head.writeUInt16LE(NAMES, HEAD.names);
  return Buffer.concat([head, body.buffer, table.buffer]);
}
