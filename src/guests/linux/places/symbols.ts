import { dirname, join } from 'node:path';
import { execaSync } from 'execa';
import type { FunctionBody } from './body.js';
import { containsAddress, cStringAt, Elf, uint64At } from './elf.js';

const SYMBOL_TABLES: readonly number[] = [2, 11];
const SYMBOL = { bytes: 24, function: 2, file: 4, local: 0, weak: 2 } as const;
const RELOCATION = { sectionType: 4, bytes: 24, symbolBytes: 24 } as const;

export interface SymbolBody extends FunctionBody {
  /** The source or object that it comes from. Only a local symbol tells. */
  readonly unit?: { readonly name: string } | undefined;
  readonly isWeak: boolean;
}

/** The functions in the file's tables of symbols, with mangled names. */
export function symbolBodies(elf: Elf): SymbolBody[] {
  const tables = elf.sections.filter(({ type }) => SYMBOL_TABLES.includes(type));
  return tables.flatMap((table) => {
    const [symbols, names] = [elf.bytesOf(table), elf.bytesOf(elf.sections[table.link])];
    const bodies: SymbolBody[] = [];
    let unit: SymbolBody['unit'];
    for (let at = 0; at < symbols.length; at += SYMBOL.bytes) {
      const isDefined = symbols.readUInt16LE(at + 6) !== 0;
      const [type, binding] = [symbols.readUInt8(at + 4) & 0xf, symbols.readUInt8(at + 4) >> 4];
      if (!isDefined || (type !== SYMBOL.function && type !== SYMBOL.file)) continue;
      const name = cStringAt(names, symbols.readUInt32LE(at));
      if (type === SYMBOL.file) unit = name === '' ? undefined : { name };
      else
        bodies.push({
          name,
          address: uint64At(symbols, at + 8),
          size: uint64At(symbols, at + 16),
          unit: binding === SYMBOL.local ? unit : undefined,
          isWeak: binding === SYMBOL.weak,
        });
    }
    return bodies;
  });
}

/** By the address at which the loader stores a function's address: that address, or the name if it is in another file. */
export function linkedFunctions(elf: Elf): Map<number, number | string> {
  const linked = new Map<number, number | string>();
  const tables = elf.sections.filter(({ name }) => name.startsWith('.got'));
  const [symbols, names] = [elf.bytesOf('.dynsym'), elf.bytesOf('.dynstr')];
  for (const section of elf.sections.filter(({ type }) => type === RELOCATION.sectionType)) {
    const rows = elf.bytesOf(section);
    for (let at = 0; at + RELOCATION.bytes <= rows.length; at += RELOCATION.bytes) {
      const [slot, symbol] = [uint64At(rows, at), RELOCATION.symbolBytes * rows.readUInt32LE(at + 12)];
      if (!tables.some((table) => containsAddress(table, slot))) continue;
      if (symbol === 0) linked.set(slot, uint64At(rows, at + 16));
      else if (symbols.readUInt16LE(symbol + 6) !== 0) linked.set(slot, uint64At(symbols, symbol + 8));
      else linked.set(slot, cStringAt(names, symbols.readUInt32LE(symbol)));
    }
  }
  return linked;
}

/** Where functions begin according to the table for unwinding, which stripped files keep. */
export function unwindTableStarts(elf: Elf): number[] {
  const [section, text] = [elf.section('.eh_frame'), elf.section('.text')];
  if (!section || !text) return [];
  const table = elf.bytesOf(section);
  const all: number[] = [];
  // Each entry has its length, then 0 unless it describes a function, and then the distance to that function.
  for (let at = 0; at + 12 <= table.length; at += 4 + table.readUInt32LE(at)) {
    if (table.readUInt32LE(at) > 0 && table.readUInt32LE(at + 4) > 0)
      all.push(section.address + at + 8 + table.readInt32LE(at + 8));
  }
  return all.filter((address) => containsAddress(text, address)).sort((left, right) => left - right);
}

/**
 * The separate file with the debug information of this one, found as gdb does.
 *
 * @param path of the file, as the program sees it
 */
export function debugFileOf(elf: Elf, path: string, onMachine: (path: string) => string): Elf | undefined {
  const idOf = (file: Elf): string => file.bytesOf('.note.gnu.build-id').toString('hex', 16);
  const textOf = (file: Elf): number | undefined => file.sections.find(({ name }) => name === '.text')?.size;
  const [id, name, folder] = [idOf(elf), cStringAt(elf.bytesOf('.gnu_debuglink'), 0), dirname(path)];
  const paths = [
    ...(id ? [`/usr/lib/debug/.build-id/${id.slice(0, 2)}/${id.slice(2)}.debug`] : []),
    ...(name ? [folder, `${folder}/.debug`, `/usr/lib/debug${folder}`].map((each) => join(each, name)) : []),
  ];
  return paths
    .flatMap((each) => (each === path ? [] : (Elf.open(onMachine(each)) ?? [])))
    .find((file) => idOf(file) === id && textOf(file) === textOf(elf));
}

/** Maps names of C++ and Rust to those in the source. `c++filt` comes with the compiler that builds the supervisor. */
export function demangler(names: Iterable<string>, withParameters = false): (name: string) => string {
  const mangled = [...new Set(names)].filter((name) => /^_[ZR]/.test(name));
  const options = { input: mangled.join('\n'), reject: false, maxBuffer: 2 ** 30 };
  const flags = withParameters ? [] : ['--no-params'];
  const lines = mangled.length > 0 ? (execaSync('c++filt', flags, options).stdout ?? '').split('\n') : [];
  const plain = new Map(mangled.map((name, at) => [name, lines[at]?.replace(/::h[\da-f]{16}$|\[[\da-f]{8,}\]/g, '')]));
  return (name) => plain.get(name) || name;
}
