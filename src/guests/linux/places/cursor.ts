import { cStringAt, uint64At } from './elf.js';

/** Reads bytes in their order. It throws at their end. */
export class ByteReader {
  constructor(
    private readonly bytes: Buffer,
    public at = 0,
  ) {}

  /** An unsigned number of up to 8 bytes. */
  fixed(length: number): number {
    this.at += length;
    return length === 8 ? uint64At(this.bytes, this.at - 8) : this.bytes.readUIntLE(this.at - length, length);
  }

  /** An unsigned number with 7 bits in each byte (LEB128). */
  varying(): number {
    let value = 0;
    for (let unit = 1; ; unit *= 128) {
      const byte = this.bytes.readUInt8(this.at++);
      value += unit * (byte & 127);
      if (byte < 128) return value;
    }
  }

  /** The same with a sign. */
  signed(): number {
    const [from, value] = [this.at, this.varying()];
    const bound = 128 ** (this.at - from);
    return value < bound / 2 ? value : value - bound;
  }

  text(): string {
    const text = cStringAt(this.bytes, this.at);
    this.at = this.bytes.indexOf(0, this.at) + 1 || this.bytes.length + 1;
    return text;
  }

  /** Returns 0, as the value of what it skips. */
  skip(length: number): 0 {
    this.at += length;
    return 0;
  }
}
