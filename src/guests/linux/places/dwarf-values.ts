// The encodings of DWARF 2 to 5, for addresses of 64 bits and offsets of 32. Sections are those of the DWARF 5 standard.
import { posix } from 'node:path';
import type { AddressRange } from './body.js';
import { ByteReader } from './cursor.js';
import { cStringAt, type Elf, uint64At } from './elf.js';

const FORM = { string: 0x08, strp: 0x0e, indirect: 0x16, lineStrp: 0x1f, rangesIndex: 0x23 } as const;
export const IMPLICIT_FORM = 0x21;
const ADDRESS_FORM = 0x01;
const ADDRESS_INDEXES = new Set([0x1b, 0x29, 0x2a, 0x2b, 0x2c]);
const TEXT_INDEXES = new Set([0x1a, 0x25, 0x26, 0x27, 0x28]);
const REFERENCES = { inUnit: new Set([0x11, 0x12, 0x13, 0x14, 0x15]), inSection: 0x10 } as const;

// §7.5.6
const VARYING_FORMS = new Set([0x0d, 0x0f, 0x15, 0x1a, 0x1b, 0x22, 0x23, 0x1f01, 0x1f02]);
const FIXED_FORMS = byForm({
  1: [0x0b, 0x0c, 0x11, 0x25, 0x29],
  2: [0x05, 0x12, 0x26, 0x2a],
  3: [0x27, 0x2b],
  4: [0x06, 0x0e, 0x10, 0x13, 0x17, 0x1c, 0x1d, 0x1f, 0x28, 0x2c, 0x1f20, 0x1f21],
  8: [0x01, 0x07, 0x14, 0x20, 0x24],
});
const SKIPPED_FORMS = byForm({ 0: [0x19, IMPLICIT_FORM], 16: [0x1e] });
/** By the bytes of the block's length. 0: it varies. */
const BLOCK_FORMS = byForm({ 0: [0x09, 0x18], 1: [0x0a], 2: [0x03], 4: [0x04] });

// §7.25
const RANGE = { end: 0, baseIndex: 1, indexes: 2, indexLength: 3, offsets: 4, base: 5, ends: 6 } as const;
const LINE_CONTENT = { path: 1, folder: 2 } as const;

export interface FormValue {
  readonly form: number;
  readonly number: number;
}

export type Sections = Readonly<
  Record<'info' | 'abbrev' | 'str' | 'line' | 'line_str' | 'str_offsets' | 'addr' | 'ranges' | 'rnglists', Buffer>
>;

export function sectionsOf(elf: Elf): Sections {
  const names = ['info', 'abbrev', 'str', 'line', 'line_str', 'str_offsets', 'addr', 'ranges', 'rnglists'];
  return Object.fromEntries(names.map((name) => [name, elf.bytesOf(`.debug_${name}`)])) as Sections;
}

/** The number of a value. For a text in place it is the text's offset, and for a block 0. */
export function readForm(cursor: ByteReader, form: number): number {
  const bytes = FIXED_FORMS.get(form);
  if (bytes !== undefined) return cursor.fixed(bytes);
  if (VARYING_FORMS.has(form)) return cursor.varying();
  if (form === FORM.indirect) return readForm(cursor, cursor.varying());
  if (form === FORM.string) {
    const { at } = cursor;
    cursor.text();
    return at;
  }
  const ofLength = BLOCK_FORMS.get(form);
  const length =
    ofLength === undefined ? SKIPPED_FORMS.get(form) : ofLength ? cursor.fixed(ofLength) : cursor.varying();
  if (length === undefined) throw new RangeError(`DWARF has the unknown form ${form}`);
  return cursor.skip(length);
}

/** A compilation unit, which gives values their meaning. */
export class CompilationUnit {
  /** Where its parts of other sections begin, and the address from which its ranges count. */
  bases = { texts: 0, addresses: 0, ranges: 0, code: 0 };
  files: readonly string[] = [];

  constructor(
    private readonly sections: Sections,
    private readonly offset: number,
    private readonly version: number,
  ) {}

  text(value: FormValue | undefined, inPlace = this.sections.info): string | undefined {
    const { str, line_str, str_offsets } = this.sections;
    if (!value) return undefined;
    const { form, number } = value;
    if (form === FORM.string) return cStringAt(inPlace, number);
    if (form === FORM.strp || form === FORM.lineStrp) return cStringAt(form === FORM.strp ? str : line_str, number);
    return TEXT_INDEXES.has(form) ? cStringAt(str, str_offsets.readUInt32LE(this.bases.texts + 4 * number)) : undefined;
  }

  /** Undefined if the value is a plain number. */
  address(value: FormValue | undefined): number | undefined {
    if (value?.form === ADDRESS_FORM) return value.number;
    return value && ADDRESS_INDEXES.has(value.form) ? this.addressAt(value.number) : undefined;
  }

  /** The offset of the entry that the value refers to. Undefined if that is in another file. */
  reference({ form, number }: FormValue): number | undefined {
    if (form === REFERENCES.inSection) return number;
    return REFERENCES.inUnit.has(form) ? this.offset + number : undefined;
  }

  ranges({ form, number }: FormValue): AddressRange[] {
    const { rnglists } = this.sections;
    if (this.version < 5) return this.olderRanges(number);
    const { ranges: first } = this.bases;
    const cursor = new ByteReader(
      rnglists,
      form === FORM.rangesIndex ? first + rnglists.readUInt32LE(first + 4 * number) : number,
    );
    const indexed = (): number => this.addressAt(cursor.varying());
    const ranges: AddressRange[] = [];
    for (let base = this.bases.code, kind = cursor.fixed(1); kind !== RANGE.end; kind = cursor.fixed(1)) {
      if (kind === RANGE.baseIndex) base = indexed();
      else if (kind === RANGE.base) base = cursor.fixed(8);
      else if (kind === RANGE.indexes) ranges.push([indexed(), indexed()]);
      else if (kind === RANGE.offsets) ranges.push([base + cursor.varying(), base + cursor.varying()]);
      else if (kind === RANGE.ends) ranges.push([cursor.fixed(8), cursor.fixed(8)]);
      else {
        const from = kind === RANGE.indexLength ? indexed() : cursor.fixed(8);
        ranges.push([from, from + cursor.varying()]);
      }
    }
    return ranges;
  }

  /** Reads the paths of its sources from the head of its table of lines (§6.2.4). */
  readFiles(offset: number, home: string): void {
    const cursor = new ByteReader(this.sections.line, offset + 4);
    const version = cursor.fixed(2);
    cursor.skip(version >= 5 ? 11 : version === 4 ? 9 : 8);
    cursor.skip(cursor.fixed(1) - 1);
    const [folders, files] = version >= 5 ? [this.paths(cursor), this.paths(cursor)] : olderPaths(cursor);
    const within = (folder: string, path: string): string => (path.startsWith('/') ? path : posix.join(folder, path));
    const folderOf = (index: number): string => (index === 0 ? home : within(home, folders[index]?.path ?? ''));
    this.files = files.map(({ path, folder }) => within(folderOf(folder), path));
  }

  private paths(cursor: ByteReader): Path[] {
    const columns = Array.from({ length: cursor.fixed(1) }, () => [cursor.varying(), cursor.varying()] as const);
    return Array.from({ length: cursor.varying() }, () => {
      const row = new Map(columns.map(([content, form]) => [content, { form, number: readForm(cursor, form) }]));
      const path = this.text(row.get(LINE_CONTENT.path), this.sections.line) ?? '';
      return { path, folder: row.get(LINE_CONTENT.folder)?.number ?? 0 };
    });
  }

  private olderRanges(offset: number): AddressRange[] {
    const cursor = new ByteReader(this.sections.ranges, offset);
    const ranges: AddressRange[] = [];
    for (let base = this.bases.code; ; ) {
      const [from, to] = [cursor.fixed(8), cursor.fixed(8)];
      if (from === 0 && to === 0) return ranges;
      if (from >= 2 ** 63) base = to;
      else ranges.push([base + from, base + to]);
    }
  }

  private addressAt(index: number): number {
    return uint64At(this.sections.addr, this.bases.addresses + 8 * index);
  }
}

interface Path {
  readonly path: string;
  readonly folder: number;
}

/** Before DWARF 5, both lists count from 1. */
function olderPaths(cursor: ByteReader): [folders: Path[], files: Path[]] {
  const [folders, files] = [[{ path: '', folder: 0 }], [{ path: '', folder: 0 }]];
  for (let path = cursor.text(); path; path = cursor.text()) folders.push({ path, folder: 0 });
  for (let path = cursor.text(); path; path = cursor.text()) {
    const [folder] = [cursor.varying(), cursor.varying(), cursor.varying()];
    files.push({ path, folder });
  }
  return [folders, files];
}

function byForm(forms: Readonly<Record<number, readonly number[]>>): Map<number, number> {
  return new Map(Object.entries(forms).flatMap(([bytes, all]) => all.map((form) => [form, Number(bytes)])));
}
