// The units of DWARF, and the numbers by which they describe their entries.
import type { AddressRange } from './body.js';
import { ByteReader } from './cursor.js';
import { CompilationUnit, type FormValue, IMPLICIT_FORM, type Sections } from './dwarf-values.js';

export const DW_TAG = {
  parameter: 0x05,
  block: 0x0b,
  member: 0x0d,
  structure: 0x13,
  variant: 0x19,
  inlined: 0x1d,
  subprogram: 0x2e,
  variants: 0x33,
  variable: 0x34,
  namespace: 0x39,
} as const;
export const DW_AT = {
  location: 0x02,
  name: 0x03,
  size: 0x0b,
  lines: 0x10,
  low: 0x11,
  high: 0x12,
  discriminantValue: 0x16,
  home: 0x1b,
  containingType: 0x1d,
  origin: 0x31,
  memberOffset: 0x38,
  file: 0x3a,
  line: 0x3b,
  isDeclaration: 0x3c,
  frameBase: 0x40,
  specification: 0x47,
  type: 0x49,
  ranges: 0x55,
  linkageName: 0x6e,
  texts: 0x72,
  addresses: 0x73,
  rangeLists: 0x74,
  olderSplitName: 0x2130,
  callFile: 0x58,
} as const;
/** The types of unit that describe code in this file. */
const UNIT_TYPES: readonly number[] = [1, 3];
const SKELETON_UNIT = 4;

export interface Abbreviation {
  readonly tag: number;
  readonly hasChildren: boolean;
  readonly fields: readonly { readonly attribute: number; readonly form: number; readonly implicit: number }[];
}

/** Those of one entry. */
export interface Attributes {
  readonly unit: CompilationUnit;
  readonly values: ReadonlyMap<number, FormValue>;
}

export interface UnitEntries {
  readonly unit: CompilationUnit;
  readonly abbreviations: ReadonlyMap<number, Abbreviation>;
  /** Where its entries lie in `.debug_info`. */
  readonly from: number;
  readonly to: number;
  /** Whether its entries are in another file instead. */
  readonly isSkeleton: boolean;
}

export function* unitsIn(sections: Sections): Generator<UnitEntries> {
  for (let offset = 0, to = 0; offset < sections.info.length; offset = to) {
    const cursor = new ByteReader(sections.info, offset);
    to = cursor.fixed(4) + cursor.at;
    const version = cursor.fixed(2);
    const type = version >= 5 ? cursor.fixed(2) & 0xff : undefined;
    const isSkeleton = type === SKELETON_UNIT;
    if (type !== undefined && !isSkeleton && !UNIT_TYPES.includes(type)) continue;
    const abbreviations = readAbbreviations(new ByteReader(sections.abbrev, cursor.fixed(4)));
    if (version < 5) cursor.skip(1);
    yield { unit: new CompilationUnit(sections, offset, version), abbreviations, from: cursor.at, to, isSkeleton };
  }
}

export function rangesOf({ unit, values }: Attributes): AddressRange[] {
  const [list, low, high] = [values.get(DW_AT.ranges), unit.address(values.get(DW_AT.low)), values.get(DW_AT.high)];
  const whole: AddressRange[] = low !== undefined && high ? [[low, unit.address(high) ?? low + high.number]] : [];
  return (list ? unit.ranges(list) : whole).filter(([from, to]) => from < to);
}

/** Call it with the first entry of a unit, before any value of that unit is read. */
export function beginUnit({ unit, values }: Attributes): void {
  const number = (attribute: number): number => values.get(attribute)?.number ?? 0;
  unit.bases = {
    texts: number(DW_AT.texts),
    addresses: number(DW_AT.addresses),
    ranges: number(DW_AT.rangeLists),
    code: 0,
  };
  unit.bases.code = unit.address(values.get(DW_AT.low)) ?? 0;
  if (values.has(DW_AT.lines)) unit.readFiles(number(DW_AT.lines), unit.text(values.get(DW_AT.home)) ?? '');
}

function readAbbreviations(cursor: ByteReader): Map<number, Abbreviation> {
  const all = new Map<number, Abbreviation>();
  for (let code = cursor.varying(); code !== 0; code = cursor.varying()) {
    const [tag, children] = [cursor.varying(), cursor.fixed(1)];
    const fields: Abbreviation['fields'][number][] = [];
    for (;;) {
      const [attribute, form] = [cursor.varying(), cursor.varying()];
      if (attribute === 0) break;
      fields.push({ attribute, form, implicit: form === IMPLICIT_FORM ? cursor.varying() : 0 });
    }
    all.set(code, { tag, hasChildren: children === 1, fields });
  }
  return all;
}
