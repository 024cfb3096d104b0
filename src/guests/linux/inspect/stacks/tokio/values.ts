// Reads the values of a Rust process by their types.
import { getOrAdd } from '../../../../../core/kernel/maps.js';
import type { TreeEntry } from '../../../places/dwarf-tree.js';
import { DW_AT, DW_TAG } from '../../../places/dwarf-units.js';
import type { LiveProcess } from '../../programs.js';
import type { RustTypes } from './tokio-file.js';

const PAGE_BYTES = 4096;
const MOST_ITEMS = 100;

export interface RustValue {
  readonly type: TreeEntry;
  readonly address: number;
}

/** A field of a structure, or the variant of an enum. */
export interface Member extends RustValue {
  readonly entry: TreeEntry;
}

export class RustValueReader {
  private readonly pages = new Map<number, Buffer>();

  /** @param bias the distance from an address in the file to that in the process */
  constructor(
    private readonly program: LiveProcess,
    readonly types: RustTypes,
    readonly bias: number,
  ) {}

  word(address: number): number {
    return Number(unsigned(this.read(address, 8)));
  }

  fieldsOf({ type, address }: RustValue): Member[] {
    return type.tag === DW_TAG.structure ? this.membersIn(type, address) : [];
  }

  /** Follows a path of fields. */
  field(value: RustValue | undefined, ...path: readonly string[]): RustValue | undefined {
    return path.reduce((outer, name) => outer && this.fieldsOf(outer).find(({ entry }) => entry.name === name), value);
  }

  /** The variant that an enum has now, or else that with the given number. */
  variantOf({ type, address }: RustValue, given?: bigint): Member | undefined {
    const [part] = type.childrenWith(DW_TAG.variants);
    if (!part) return undefined;
    const [tag] = this.membersIn(part, address);
    const found = tag && unsigned(this.read(tag.address, tag.type.number(DW_AT.size) ?? 8));
    const variants = new Map(
      part.childrenWith(DW_TAG.variant).map((each) => {
        const bytes = each.bytes(DW_AT.discriminantValue);
        return [bytes && unsigned(bytes), each];
      }),
    );
    // One variant may have no number of its own, and keep its data where the others have their tag.
    const variant = variants.get(given ?? found) ?? variants.get(undefined);
    return variant && this.membersIn(variant, address)[0];
  }

  /** What a `Box` or a reference points to: a value, that behind a `dyn`, or the first items of a slice. */
  targetsOf(pointer: RustValue): RustValue[] {
    const [data = pointer, extra] = this.fieldsOf(pointer);
    const [address, more] = [this.word(data.address), extra ? this.word(extra.address) : 1];
    const isDyn = extra?.entry.name === 'vtable';
    const type = isDyn ? this.types.typeWithVtable(more - this.bias) : this.types.typeOf(data.type);
    if (!type) return [];
    const [length, size] = [isDyn ? 1 : Math.min(more, MOST_ITEMS), type.number(DW_AT.size) ?? 8];
    return Array.from({ length }, (_, at) => ({ type, address: address + at * size }));
  }

  private membersIn(parent: TreeEntry, address: number): Member[] {
    return parent.childrenWith(DW_TAG.member).flatMap((entry) => {
      const type = this.types.typeOf(entry);
      return type ? { entry, type, address: address + (entry.number(DW_AT.memberOffset) ?? 0) } : [];
    });
  }

  /** For aligned numbers, which never cross a page. Empty if the address is not mapped. */
  private read(address: number, length: number): Buffer {
    const [{ inspector, id }, at] = [this.program, address % PAGE_BYTES];
    const page = getOrAdd(this.pages, address - at, () => inspector.memory(id, address - at, PAGE_BYTES));
    return page.subarray(at, at + length);
  }
}

function unsigned(bytes: Buffer): bigint {
  return bytes.reduceRight((sum, byte) => 256n * sum + BigInt(byte), 0n);
}
