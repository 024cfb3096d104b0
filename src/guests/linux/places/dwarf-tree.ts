// Reads any entry of DWARF on demand. A program has millions, and a look at its values needs few of them.
import { firstIndexWhere } from '../../../core/kernel/binary-search.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { ByteReader } from './cursor.js';
import {
  type Abbreviation,
  type Attributes,
  beginUnit,
  DW_AT,
  DW_TAG,
  type UnitEntries,
  unitsIn,
} from './dwarf-units.js';
import { type CompilationUnit, type FormValue, readForm, type Sections } from './dwarf-values.js';

const EXPRESSION_FORM = 0x18;

interface Field extends FormValue {
  /** Where it lies in `.debug_info`. */
  readonly from: number;
  readonly to: number;
}

/** Its methods and those of its entries throw if the file is malformed. */
export class DwarfTree {
  private readonly units: readonly UnitEntries[];
  private readonly entries = new Map<number, TreeEntry>();

  constructor(readonly sections: Sections) {
    this.units = [...unitsIn(sections)].filter(({ isSkeleton }) => !isSkeleton);
    for (const { from } of this.units) beginUnit(this.at(from));
  }

  at(offset: number): TreeEntry {
    const { units } = this;
    return getOrAdd(
      this.entries,
      offset,
      () => new TreeEntry(this, units[firstIndexWhere(units, ({ to }) => to > offset)] as UnitEntries, offset),
    );
  }

  /** Visits what lies directly in a unit or a namespace. A `scope` is empty, or such as `tokio::sync::`. */
  visit(visitor: (entry: TreeEntry, scope: string) => void): void {
    const visitIn = (parent: TreeEntry, scope: string): void => {
      for (const entry of parent.children()) {
        if (entry.tag === DW_TAG.namespace) visitIn(entry, `${scope}${entry.name}::`);
        else visitor(entry, scope);
      }
    };
    for (const { from } of this.units) visitIn(this.at(from), '');
  }
}

export class TreeEntry implements Attributes {
  readonly tag: number;
  readonly unit: CompilationUnit;
  readonly values = new Map<number, Field>();
  private readonly firstChild: number;
  /** Where its last descendant ends, once that is known. */
  private end: number | undefined;

  constructor(
    private readonly tree: DwarfTree,
    private readonly owner: UnitEntries,
    readonly offset: number,
  ) {
    const cursor = new ByteReader(tree.sections.info, offset);
    const { tag, hasChildren, fields } = owner.abbreviations.get(cursor.varying()) as Abbreviation;
    for (const { attribute, form, implicit } of fields)
      this.values.set(attribute, { form, from: cursor.at, number: readForm(cursor, form) + implicit, to: cursor.at });
    this.tag = tag;
    this.unit = owner.unit;
    this.firstChild = cursor.at;
    this.end = hasChildren ? undefined : cursor.at;
  }

  get name(): string {
    return this.text(DW_AT.name) ?? '';
  }

  /** The entry that describes this one: itself, unless it is an instance of another. */
  get declaration(): TreeEntry {
    return (this.follow(DW_AT.origin) ?? this.follow(DW_AT.specification))?.declaration ?? this;
  }

  get source(): { readonly file: string | undefined; readonly line: number | undefined } {
    return { file: this.unit.files[this.number(DW_AT.file) ?? -1], line: this.number(DW_AT.line) };
  }

  text(attribute: number): string | undefined {
    return this.unit.text(this.values.get(attribute));
  }

  number(attribute: number): number | undefined {
    return this.values.get(attribute)?.number;
  }

  /** The value as the file has it. */
  bytes(attribute: number): Buffer | undefined {
    const field = this.values.get(attribute);
    return field && this.tree.sections.info.subarray(field.from, field.to);
  }

  /** Undefined if the value is no single expression, but a list of them. */
  expression(attribute: number): ByteReader | undefined {
    if (this.values.get(attribute)?.form !== EXPRESSION_FORM) return undefined;
    const cursor = new ByteReader(this.bytes(attribute) as Buffer);
    return cursor.varying() > 0 ? cursor : undefined;
  }

  follow(attribute: number): TreeEntry | undefined {
    const value = this.values.get(attribute);
    const offset = value && this.unit.reference(value);
    return offset === undefined ? undefined : this.tree.at(offset);
  }

  childrenWith(tag: number): TreeEntry[] {
    return [...this.children()].filter((child) => child.tag === tag);
  }

  *children(): Generator<TreeEntry> {
    let at = this.firstChild;
    if (at === this.end) return;
    while (this.tree.sections.info.readUInt8(at) !== 0) {
      const child = new TreeEntry(this.tree, this.owner, at);
      yield child;
      at = child.end ?? child.skipDescendants();
    }
    this.end = at + 1;
  }

  private skipDescendants(): number {
    const cursor = new ByteReader(this.tree.sections.info, this.firstChild);
    for (let depth = 1; depth > 0; ) {
      const abbreviation = this.owner.abbreviations.get(cursor.varying());
      depth += abbreviation ? Number(abbreviation.hasChildren) : -1;
      for (const { form } of abbreviation?.fields ?? []) readForm(cursor, form);
    }
    return cursor.at;
  }
}
