// The binary format of WebAssembly: https://webassembly.github.io/spec/core/binary/

export const SECTION = { custom: 0, type: 1, import: 2, memory: 5, global: 6, export: 7, code: 10 } as const;
export const EXTERNAL_KIND = { function: 0, memory: 2, global: 3 } as const;
export const HEADER = [0, 0x61, 0x73, 0x6d, 1, 0, 0, 0] as const;

export interface Section {
  readonly id: number;
  readonly bytes: Uint8Array;
}

/** The module uses an encoding that we cannot parse, although the engine may accept it. */
export class UnknownEncoding extends Error {}

export class Reader {
  at = 0;

  constructor(readonly bytes: Uint8Array) {}

  get isDone(): boolean {
    return this.at >= this.bytes.length;
  }

  byte(): number {
    const byte = this.bytes[this.at++];
    if (byte === undefined) throw new UnknownEncoding('it ends too early');
    return byte;
  }

  /** Reads an unsigned LEB128 number. It can also be used to skip a signed one. */
  number(): number {
    let value = 0;
    for (let weight = 1; ; weight *= 128) {
      const byte = this.byte();
      value += (byte & 0x7f) * weight;
      if (byte < 0x80) return value;
    }
  }

  /** Reads length-prefixed bytes. */
  sized(): Uint8Array {
    const length = this.number();
    this.at += length;
    if (this.at > this.bytes.length) throw new UnknownEncoding('it ends too early');
    return this.bytes.subarray(this.at - length, this.at);
  }

  name(): string {
    const bytes = this.sized();
    return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString();
  }

  list<Item>(item: () => Item): Item[] {
    const items: Item[] = [];
    for (let left = this.number(); left > 0; left--) items.push(item());
    return items;
  }

  rest(): Uint8Array {
    return this.bytes.subarray(this.at);
  }
}

export function unsignedLeb128(value: number): number[] {
  return value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...unsignedLeb128(value >>> 7)];
}

export function signedLeb128(value: number): number[] {
  return value >= -0x40 && value < 0x40 ? [value & 0x7f] : [(value & 0x7f) | 0x80, ...signedLeb128(value >> 7)];
}

/** Reads sections, or the subsections of the name section, which have the same format. */
export function readSections(bytes: Uint8Array): Section[] {
  const reader = new Reader(bytes);
  const sections: Section[] = [];
  while (!reader.isDone) sections.push({ id: reader.byte(), bytes: reader.sized() });
  return sections;
}

export function writeModule(sections: readonly Section[]): Uint8Array {
  const parts = sections.flatMap(({ id, bytes }) => [Uint8Array.of(id, ...unsignedLeb128(bytes.length)), bytes]);
  return Buffer.concat([Uint8Array.from(HEADER), ...parts]);
}
