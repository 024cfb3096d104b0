import { type Frame, framed } from './framed.js';
import type { ValueReader } from './json-values.js';

type Fields = Record<string, unknown>;
type Type =
  | { readonly kind: 'struct'; readonly fields: readonly { readonly Name: string; readonly Id: number }[] }
  | { readonly kind: 'list'; readonly element: number }
  | { readonly kind: 'map'; readonly key: number; readonly element: number }
  /** A value that encodes itself, such as a time. */
  | { readonly kind: 'bytes' };

/** The ids of Go's own types. */
const [BOOL, INT, UINT, FLOAT, BYTES, STRING, COMPLEX, INTERFACE] = [1, 2, 3, 4, 5, 6, 7, 8];
const [WIRE_TYPE, ARRAY, COMMON, SLICE, STRUCT, FIELD, FIELDS, MAP, ENCODER] = [16, 17, 18, 19, 20, 21, 22, 23, 24];
const FIRST_USER_ID = 64;
const MOST = { types: 1000, depth: 100, values: 2_000_000 };
const ZEROS: Readonly<Record<number, unknown>> = { [BOOL]: false, [INT]: 0, [UINT]: 0, [FLOAT]: 0, [STRING]: '' };

const struct = (fields: Record<string, number>): Type => ({
  kind: 'struct',
  fields: Object.entries(fields).map(([Name, Id]) => ({ Name, Id })),
});

/** The types in which a stream describes its other types. */
const DESCRIPTIONS: readonly (readonly [number, Type])[] = [
  [
    WIRE_TYPE,
    struct({ array: ARRAY, slice: SLICE, struct: STRUCT, map: MAP, gob: ENCODER, binary: ENCODER, text: ENCODER }),
  ],
  [ARRAY, struct({ common: COMMON, element: INT, length: INT })],
  [COMMON, struct({ Name: STRING, Id: INT })],
  [SLICE, struct({ common: COMMON, element: INT })],
  [STRUCT, struct({ common: COMMON, fields: FIELDS })],
  [FIELD, struct({ Name: STRING, Id: INT })],
  [FIELDS, { kind: 'list', element: FIELD }],
  [MAP, struct({ common: COMMON, key: INT, element: INT })],
  [ENCODER, struct({ common: COMMON })],
];

/**
 * Reads the values of Go's `encoding/gob`, as that package's documentation describes them. Omitted fields get their zero
 * values, and an integer beyond 2^53 becomes a text. A struct in an interface is `{ 'main.Put': {…} }`.
 */
export function gobValues(): ValueReader {
  const types = { opener: new Map(DESCRIPTIONS), listener: new Map(DESCRIPTIONS) };
  return framed<unknown>((bytes, writer) => new GobCursor(bytes, types[writer]).frame());
}

const notGob = (why: string): Error => new Error(`the bytes are not Go's gob: ${why}`);
/** Thrown if a value goes on in a block that has not come yet. */
const INCOMPLETE = new Error('incomplete');

class GobCursor {
  private at = 0;
  /** The end of the current block, or of what is needed to know it. */
  private end = 0;
  private values = 0;

  constructor(
    private readonly bytes: Buffer,
    private readonly types: Map<number, Type>,
  ) {}

  frame(): Frame<unknown> {
    try {
      if (!this.enterBlock()) return { size: this.end };
      const id = Number(this.int());
      const messages = id < 0 ? [] : [this.whole(id, 0)];
      if (id < 0) this.define(-id);
      if (this.at < this.end) throw notGob('bytes follow a value');
      return { size: this.end, messages };
    } catch (error) {
      if (error !== INCOMPLETE) throw error;
      return { size: this.end };
    }
  }

  /** Reads the length of a block. Returns whether the whole block has come. */
  private enterBlock(): boolean {
    const first = this.bytes[this.at] ?? 0;
    this.end = this.at + (first < 0xf8 ? 1 : 257 - first);
    if (this.end <= this.bytes.length) this.end += Number(this.uint());
    return this.end <= this.bytes.length;
  }

  private define(id: number): void {
    if (!(id >= FIRST_USER_ID) || this.types.size > MOST.types) throw notGob(`they define the type ${id}`);
    const { array, slice, struct, map } = this.value(WIRE_TYPE, 0) as Record<string, Fields | null>;
    const list = array ?? slice;
    const type = struct
      ? { ...struct, kind: 'struct' }
      : map
        ? { ...map, kind: 'map' }
        : list && { ...list, kind: 'list' };
    this.types.set(id, (type ?? { kind: 'bytes' }) as Type);
  }

  /** A value by itself. Unless it is a struct, it is sent as the only field of one. */
  private whole(id: number, depth: number): unknown {
    if (this.types.get(id)?.kind !== 'struct' && this.uint() !== 0) throw notGob('a value begins badly');
    return this.value(id, depth);
  }

  private value(id: number, depth: number): unknown {
    if (depth > MOST.depth || ++this.values > MOST.values) throw notGob('a value is too deep or too large');
    if (id === BOOL) return this.uint() !== 0;
    if (id === INT) return this.int();
    if (id === UINT) return exact(this.uint());
    if (id === FLOAT) return this.float();
    if (id === STRING) return this.take(Number(this.uint())).toString();
    if (id === COMPLEX) return [this.float(), this.float()];
    if (id === INTERFACE) return this.inInterface(depth + 1);
    const type = this.types.get(id);
    if (id === BYTES || type?.kind === 'bytes') return this.take(Number(this.uint()));
    if (type === undefined) throw notGob(`they use the unknown type ${id}`);
    if (type.kind === 'struct') return this.struct(type, depth + 1);
    const items: unknown[] = [];
    for (let left = Number(this.uint()); left > 0; left--) {
      const key = type.kind === 'map' ? this.value(type.key, depth + 1) : undefined;
      const element = this.value(type.element, depth + 1);
      items.push(type.kind === 'map' ? [typeof key === 'string' ? key : JSON.stringify(key), element] : element);
    }
    return type.kind === 'map' ? Object.fromEntries(items as [string, unknown][]) : items;
  }

  private struct({ fields }: Extract<Type, { kind: 'struct' }>, depth: number): Fields {
    this.values += fields.length;
    const found: [string, unknown][] = fields.map(({ Name, Id }) => [
      Name,
      ZEROS[Id] ?? (this.types.get(Id)?.kind === 'list' ? [] : null),
    ]);
    for (let at = -1, step = Number(this.uint()); step > 0; step = Number(this.uint())) {
      at += step;
      const field = fields[at];
      if (field === undefined) throw notGob('a struct has an unknown field');
      found[at] = [field.Name, this.value(field.Id, depth)];
    }
    return Object.fromEntries(found);
  }

  private inInterface(depth: number): unknown {
    const name = this.value(STRING, depth) as string;
    if (name === '') return null;
    let id = Number(this.int());
    for (; id < 0; id = Number(this.int())) {
      // A type is defined at its first use, and its definition ends a block. Within another interface, blocks are nested.
      this.define(-id);
      if (this.at < this.end) this.uint();
      else if (!this.enterBlock()) throw INCOMPLETE;
    }
    // The value's length.
    this.uint();
    const value = this.whole(id, depth);
    return this.types.get(id)?.kind === 'struct' ? { [name]: value } : value;
  }

  private take(length: number): Buffer {
    if (this.at + length > this.end) throw notGob('a value is longer than its block');
    this.at += length;
    return this.bytes.subarray(this.at - length, this.at);
  }

  private uint(): number | bigint {
    if (this.at >= this.end) throw notGob('a value is longer than its block');
    const first = this.bytes[this.at++] as number;
    if (first < 0x80) return first;
    if (first < 0xf8) throw notGob('a number has over eight bytes');
    const digits = this.take(256 - first);
    return digits.length <= 6 ? digits.readUIntBE(0, digits.length) : BigInt(`0x${digits.toString('hex')}`);
  }

  private int(): number | string {
    const bits = this.uint();
    if (typeof bits === 'number') return bits % 2 === 0 ? bits / 2 : -(bits + 1) / 2;
    return exact(bits % 2n === 0n ? bits / 2n : -(bits + 1n) / 2n);
  }

  private float(): number {
    const bytes = Buffer.alloc(8);
    bytes.writeBigUInt64LE(BigInt(this.uint()));
    return bytes.readDoubleBE();
  }
}

function exact(whole: number | bigint): number | string {
  return Number.isSafeInteger(Number(whole)) ? Number(whole) : String(whole);
}
