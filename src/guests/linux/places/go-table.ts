// Reads the table by which Go's runtime names its frames. Stripped programs keep it. See runtime/symtab.go.
import { firstIndexWhere } from '../../../core/kernel/binary-search.js';
import type { FunctionBody, InlinedFunction, SourceFunction } from './body.js';
import { ByteReader } from './cursor.js';
import { cStringAt, type Elf, uint64At } from './elf.js';

/** Offsets in bytes, by the first word of the table. */
const LAYOUTS = new Map([
  // Go 1.18 and 1.19.
  [0xfffffff0, { functionBytes: 40, callBytes: 20, callName: 12, hasStartLines: false }],
  [0xfffffff1, { functionBytes: 44, callBytes: 16, callName: 4, hasStartLines: true }],
]);
const HEAD = { count: 8, text: 24, names: 32, units: 40, files: 48, values: 56, functions: 64 } as const;
/** The byte of the head that has the unit of lengths of code: 1 on x64, 4 on arm64. */
const QUANTUM_AT = 6;
const FUNCTION = { name: 4, frames: 16, files: 20, lines: 24, tables: 28, unit: 32, startLine: 36 } as const;
const CALL_START_LINE = 12;
/** The numbers of words in the module's data: `minpc`, `maxpc` and `text`. */
const MODULE = { first: 20, last: 21, text: 22 } as const;
/**
 * Where the module's data may have `gofunc`, from which the trees of inlined calls are counted. It is word 38 in Go 1.18,
 * 40 from 1.20 and 43 in 1.27. The head of the table does not tell which, so the trees must prove it.
 */
const TREES_WORDS = [40, 43, 38, 39, 41, 42, 44, 45, 46, 47, 48];
const INLINE = { table: 2, tree: 3 } as const;
/** The flags of a function that has no caller, or that changes stacks. They lie 3 bytes before the end of its head. */
const ENDS_STACK = { at: -3, flags: 3 } as const;
const NONE = 0xffffffff;

/** In this stretch of a function, a table has this value. */
type Row = readonly [offset: number, value: number, length: number];

export interface GoTable {
  readonly bodies: FunctionBody[];
  readonly functions: readonly GoFunction[];
  /** Undefined if the address is not in Go's code. */
  frameAt(address: number): GoFrame | undefined;
}

export interface GoFunction {
  readonly body: FunctionBody;
  readonly endsStack: boolean;
  /** How far the stack pointer has moved since the entry, for each stretch of its code. */
  frames(): Row[];
  /** Where the line or the file changes. */
  lines(): { readonly offset: number; readonly file: string; readonly line: number }[];
}

export interface GoFrame {
  /** The functions that the instruction belongs to, from the innermost inlined one, with the lines at which they stand. */
  readonly calls: readonly SourceFunction[];
  /** How far the stack pointer has moved since the entry. */
  readonly bytes: number;
  readonly endsStack: boolean;
}

export function goBodies(elf: Elf): FunctionBody[] | undefined {
  return goTable(elf)?.bodies;
}

/** The functions of a Go program. Undefined for any other file, before Go 1.18, and if the table does not fit the file. */
export function goTable(elf: Elf): GoTable | undefined {
  const found = findTable(elf);
  const layout = found && LAYOUTS.get(found.table.readUInt32LE());
  if (!found || !layout) return undefined;
  const { table, address } = found;
  const part = (name: keyof typeof HEAD): Buffer => table.subarray(uint64At(table, HEAD[name]));
  const [names, units, files, values, functions] = [
    ...[part('names'), part('units'), part('files'), part('values'), part('functions')],
  ] as [Buffer, Buffer, Buffer, Buffer, Buffer];
  const module = findModule(elf, address, address + uint64At(table, HEAD.names));
  const text = module ? uint64At(module, 8 * MODULE.text) : uint64At(table, HEAD.text);
  const total = uint64At(table, HEAD.count);
  const [first, last] = [text + functions.readUInt32LE(0), text + functions.readUInt32LE(8 * total)];
  // A trap at a wrong address would break the program. The runtime makes the same check as it starts.
  if (module && (first !== uint64At(module, 8 * MODULE.first) || last !== uint64At(module, 8 * MODULE.last)))
    return undefined;
  if (text === 0 || !elf.holdsCode(first) || !elf.holdsCode(last - 1)) return undefined;
  const rowsAt = (at: number): Row[] => rowsOf(values, at, table.readUInt8(QUANTUM_AT));
  const [nameAt, fileAt] = [textsIn(names), textsIn(files)];

  const all = Array.from({ length: total }, (_, index) => {
    const start = functions.readUInt32LE(8 * index);
    const head = functions.readUInt32LE(8 * index + 4);
    const field = (offset: number): number => functions.readUInt32LE(head + offset);
    const fileOf = (number: number | undefined): string | undefined => {
      const at = number === undefined || number < 0 ? NONE : units.readUInt32LE(4 * (field(FUNCTION.unit) + number));
      return at === NONE ? undefined : fileAt(at);
    };
    const fileRows = rowsAt(field(FUNCTION.files));
    const lineRows = layout.hasStartLines ? [] : rowsAt(field(FUNCTION.lines));

    const size = functions.readUInt32LE(8 * index + 8) - start;

    const tables = field(FUNCTION.tables);
    const data = functions.readUInt8(head + layout.functionBytes - 1);
    const tree = data > INLINE.tree ? field(layout.functionBytes + 4 * (tables + INLINE.tree)) : NONE;
    const callRows = (): Row[] =>
      tables <= INLINE.table || tree === NONE ? [] : rowsAt(field(layout.functionBytes + 4 * INLINE.table));

    /** Undefined if these bytes do not have the function's tree. */
    const inlinedIn = (calls: Buffer): InlinedFunction[] | undefined => {
      const found = new Map<number, InlinedFunction & { addresses: number[]; size: number }>();
      for (const [offset, call, length] of callRows()) {
        if (call < 0) continue;
        const at = tree + call * layout.callBytes;
        if (at + layout.callBytes > calls.length) return undefined;
        const name = calls.readUInt32LE(at + layout.callName);
        // The name is followed by the place of the call in this function.
        const caller = calls.readUInt32LE(at + layout.callName + 4);
        if ((name > 0 ? names[name - 1] !== 0 : caller === 0) || caller >= size) return undefined;
        const inlined = found.get(call) ?? {
          name: nameAt(name),
          file: fileOf(valueAt(fileRows, offset)),
          line: layout.hasStartLines ? calls.readUInt32LE(at + CALL_START_LINE) : valueAt(lineRows, offset),
          addresses: [],
          size: 0,
        };
        inlined.addresses.push(text + start + offset);
        inlined.size += length;
        found.set(call, inlined);
      }
      return [...found.values()];
    };

    const body: FunctionBody = {
      name: nameAt(field(FUNCTION.name)),
      file: fileOf(valueAt(fileRows, 0)),
      line: layout.hasStartLines ? field(FUNCTION.startLine) : valueAt(lineRows, 0),
      address: text + start,
      size,
    };

    const endsStack = (functions.readUInt8(head + layout.functionBytes + ENDS_STACK.at) & ENDS_STACK.flags) !== 0;
    const frames = (): Row[] => rowsAt(field(FUNCTION.frames));
    const lines: GoFunction['lines'] = () => {
      const rows = rowsAt(field(FUNCTION.lines));
      const offsets = [...new Set([...rows, ...fileRows].map(([offset]) => offset))].sort((one, other) => one - other);
      const at = (offset: number) => ({
        file: fileOf(valueAt(fileRows, offset)) ?? '?',
        line: valueAt(rows, offset) ?? 0,
      });
      return offsets.map((offset) => ({ offset, ...at(offset) }));
    };

    const frameAt = (offset: number, trees: Buffer | undefined): GoFrame => {
      const [numbers, rows] = [rowsAt(field(FUNCTION.lines)), callRows()];
      const callsAt = (at: number): SourceFunction[] => {
        const place = { file: fileOf(valueAt(fileRows, at)), line: valueAt(numbers, at) };
        const call = valueAt(rows, at) ?? -1;
        if (!trees || call < 0) return [{ name: body.name, ...place }];
        const name = tree + call * layout.callBytes + layout.callName;
        return [{ name: nameAt(trees.readUInt32LE(name)), ...place }, ...callsAt(trees.readUInt32LE(name + 4))];
      };
      return { calls: callsAt(offset), bytes: valueAt(frames(), offset) ?? 0, endsStack };
    };
    return { body, endsStack, frames, lines, inlinedIn, frameAt };
  });

  const tableOf = (bodies: FunctionBody[], trees?: Buffer): GoTable => ({
    bodies,
    functions: all,
    frameAt(at) {
      const within = at < last ? all[firstIndexWhere(all, ({ body }) => body.address > at) - 1] : undefined;
      return within?.frameAt(at - within.body.address, trees);
    },
  });

  for (const word of TREES_WORDS) {
    if (!module || module.length < 8 * word + 8) continue;
    const trees = elf.bytesFrom(uint64At(module, 8 * word));
    const bodies: FunctionBody[] = [];
    for (const { body, inlinedIn } of all) {
      const inlined = inlinedIn(trees);
      if (!inlined) break;
      bodies.push({ ...body, inlined });
    }
    if (bodies.length === total) return tableOf(bodies, trees);
  }
  return tableOf(all.map(({ body }) => body));
}

/** In a position-independent program, the linker may have merged the table into another section. */
function findTable(elf: Elf): { table: Buffer; address: number } | undefined {
  const own = elf.sections.find(({ name }) => name.endsWith('.gopclntab'));
  if (own) return { table: elf.bytesOf(own), address: own.address };
  const merged = elf.section('.go.buildinfo') && elf.section('.data.rel.ro');
  if (!merged) return undefined;
  const bytes = elf.bytesOf(merged);
  const heads = [0xf0, 0xf1].flatMap((first) => [1, 4].map((quantum) => [first, 255, 255, 255, 0, 0, quantum, 8]));
  const at = Math.max(...heads.map((head) => bytes.indexOf(Uint8Array.from(head))));
  return at < 0 ? undefined : { table: bytes.subarray(at), address: merged.address + at };
}

/** The module's data begin with the addresses of the table and of its names. */
function findModule(elf: Elf, ...addresses: number[]): Buffer | undefined {
  const start = Buffer.from(BigUint64Array.from(addresses, BigInt).buffer);
  const bytes = elf.bytesOf(elf.section('.go.module') ?? '.noptrdata');
  const at = bytes.indexOf(start);
  return at < 0 ? undefined : bytes.subarray(at);
}

/** A table has pairs of a change of the value and a length. */
function rowsOf(values: Buffer, at: number, quantum: number): Row[] {
  const rows: Row[] = [];
  const cursor = new ByteReader(values, at);
  for (let offset = 0, value = -1; at > 0; ) {
    const change = cursor.varying();
    if (change === 0 && rows.length > 0) break;
    value += change % 2 === 0 ? change / 2 : -(change + 1) / 2;
    const length = quantum * cursor.varying();
    rows.push([offset, value, length]);
    offset += length;
  }
  return rows;
}

function valueAt(rows: readonly Row[], offset: number): number | undefined {
  return rows[firstIndexWhere(rows, (row) => row[0] > offset) - 1]?.[1];
}

function textsIn(bytes: Buffer): (at: number) => string {
  const known = new Map<number, string>();
  return (at) => known.get(at) ?? (known.set(at, cStringAt(bytes, at)).get(at) as string);
}
