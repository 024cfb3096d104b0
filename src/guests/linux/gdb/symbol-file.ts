import type { Section } from '../places/elf.js';

/** Bytes that are written one after another, in the forms of DWARF. */
export class Bytes {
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
const TYPE = { withBytes: 1, names: 3, withoutBytes: 8 } as const;

/** An ELF file with only these sections, for the program that has this head and this section of code. */
export function symbolFile(ofProgram: Buffer, code: Section, contents: Readonly<Record<string, Bytes>>): Buffer {
  const [body, table, names] = [new Bytes(), new Bytes().fixed(0, 64), new Bytes().add(0)];
  const describe = (name: string, { type, flags, address, size }: Omit<Section, 'name' | 'offset' | 'link'>): void => {
    table.fixed(names.length, 4).fixed(type, 4).fixed(flags, 8).fixed(address, 8);
    table.fixed(HEAD.bytes + body.length, 8);
    table.fixed(size, 8).fixed(0, 24);
    names.text(name);
  };
  describe(code.name, { ...code, type: TYPE.withoutBytes });
  for (const [name, { buffer }] of Object.entries(contents)) {
    describe(name, { type: TYPE.withBytes, flags: 0, address: 0, size: buffer.length });
    body.append(buffer);
  }
  const own = '.shstrtab';
  describe(own, { type: TYPE.names, flags: 0, address: 0, size: names.length + own.length + 1 });
  body.append(names.buffer);
  const head = Buffer.from(ofProgram);
  head.writeBigUInt64LE(0n, HEAD.segmentsAt);
  head.writeBigUInt64LE(BigInt(HEAD.bytes + body.length), HEAD.sectionsAt);
  head.writeUInt16LE(0, HEAD.segments);
  head.writeUInt16LE(table.length / 64, HEAD.sections);
  head.writeUInt16LE(table.length / 64 - 1, HEAD.names);
  return Buffer.concat([head, body.buffer, table.buffer]);
}
