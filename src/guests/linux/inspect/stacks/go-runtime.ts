// Finds the goroutines in a process. It needs no symbols and no table of versions: each program describes the runtime's
// structures for its own collector. See runtime/runtime2.go and internal/abi/type.go.
import { type Elf, uint64At } from '../../places/elf.js';
import type { LiveProcess } from '../programs.js';

/** Offsets in the description of a type. A field has the addresses of its name and its type, and its offset. */
const TYPE = { element: 48, fields: 56, fieldBytes: 24 } as const;
/** The second field of a goroutine, at offset 16. A name follows a byte of flags and its length. */
const ANCHOR = { name: Buffer.from('\x00\x0bstackguard0'), offset: 16 } as const;
const MOST = { fields: 100, goroutines: 2 ** 24 } as const;

/**
 * The other numbers are those of dead goroutines. One that is in a call has 3, one whose thread moves its stack 8, and a
 * preempted one 9. With 10, the collector has found that nothing can wake it.
 */
const STATUS: Partial<Record<number, Goroutine['status']>> = {
  1: 'runnable',
  2: 'running',
  3: 'running',
  4: 'waiting',
  8: 'running',
  9: 'runnable',
  10: 'leaked',
};
const IS_SCANNED = 0x1000;

export interface FrameRegisters {
  readonly pc: number;
  readonly sp: number;
  readonly link?: number | undefined;
}

export interface Goroutine {
  readonly id: number;
  /** One that is `running` has a thread, which may wait in a call. */
  readonly status: 'running' | 'runnable' | 'waiting' | 'leaked';
  readonly thread: number | undefined;
  readonly stack: { readonly from: number; readonly to: number };
  /** Where it has left its stack, if it has. */
  readonly saved: FrameRegisters | undefined;
}

/** The offsets of fields in the structures of a goroutine, and of its thread. */
export interface GoStructOffsets {
  readonly goroutine: Readonly<Record<'m' | 'sched' | 'link' | 'syscallsp' | 'syscallpc' | 'status' | 'id', number>>;
  readonly thread: Readonly<Record<'id' | 'vdsoSP' | 'vdsoPC', number>>;
}

/** Reads a field. */
type Structure = (offset: number, bytes?: 4 | 8) => number;
type Fields = Map<string, { readonly type: number; readonly offset: number }>;

/** Undefined if the program has no description that fits. */
export function layoutOf(program: LiveProcess): GoStructOffsets | undefined {
  const { inspector, id, mappings, executable } = program;
  const constants = mappings
    .filter(({ path, rights }) => path === executable?.path && rights.startsWith('r'))
    .map(({ from, to }) => ({ from, bytes: inspector.memory(id, from, to - from) }));
  const bytesAt = (address: number): Buffer => {
    const part = constants.findLast(({ from }) => from <= address);
    return part?.bytes.subarray(address - part.from) ?? Buffer.alloc(0);
  };
  const word = (address: number): number => (bytesAt(address).length < 8 ? 0 : uint64At(bytesAt(address), 0));
  function* placesOf(wanted: Buffer): Generator<number> {
    for (const { from, bytes } of constants)
      for (let at = bytes.indexOf(wanted); at >= 0; at = bytes.indexOf(wanted, at + 1)) yield from + at;
  }
  const fieldsAt = (first: number, count: number, unit: number): Fields => {
    const fields: Fields = new Map();
    for (let at = first; at < first + Math.min(count, MOST.fields) * TYPE.fieldBytes; at += TYPE.fieldBytes) {
      const bytes = bytesAt(word(at));
      const name = bytes.toString('latin1', 2, 2 + (bytes[1] ?? 0));
      if (!fields.has(name)) fields.set(name, { type: word(at + 8), offset: Math.floor(word(at + 16) / unit) });
    }
    return fields;
  };

  for (const name of placesOf(ANCHOR.name)) {
    for (const anchor of placesOf(Buffer.from(BigUint64Array.of(BigInt(name)).buffer))) {
      // Go 1.18 doubles the offsets.
      const unit = word(anchor + 16) / ANCHOR.offset;
      const fieldsOf = (type = 0): Fields => fieldsAt(word(type + TYPE.fields), word(type + TYPE.fields + 8), unit);
      const g = fieldsAt(anchor, MOST.fields, unit);
      const [m, sched] = [fieldsOf(word((g.get('m')?.type ?? 0) + TYPE.element)), fieldsOf(g.get('sched')?.type)];
      const at = (fields: Fields, field: string): number => fields.get(field)?.offset ?? Number.NaN;
      const goroutine = {
        m: at(g, 'm'),
        sched: at(g, 'sched'),
        link: at(g, 'sched') + at(sched, 'lr'),
        syscallsp: at(g, 'syscallsp'),
        syscallpc: at(g, 'syscallpc'),
        status: at(g, 'atomicstatus'),
        id: at(g, 'goid'),
      };
      const thread = { id: at(m, 'procid'), vdsoSP: at(m, 'vdsoSP'), vdsoPC: at(m, 'vdsoPC') };
      if ([goroutine, thread].flatMap(Object.values).every(Number.isSafeInteger)) return { goroutine, thread };
    }
  }
  return undefined;
}

/**
 * The living goroutines. Empty before the runtime has started.
 *
 * @param bias the distance from an address in the file to that in the process
 */
export function goroutinesOf(
  program: LiveProcess,
  elf: Elf,
  bias: number,
  { goroutine, thread }: GoStructOffsets,
): Goroutine[] {
  const read = (address: number, length: number): Buffer => {
    const bytes = program.inspector.memory(program.id, address, length);
    return bytes.length === length ? bytes : Buffer.alloc(length);
  };
  const structure = (address: number, fields: Readonly<Record<string, number>>): Structure => {
    const bytes = read(address, Math.max(...Object.values(fields)) + 8);
    return (offset, length = 8) => (length === 8 ? uint64At(bytes, offset) : bytes.readUInt32LE(offset));
  };
  // A saved position has sp, pc and the goroutine's own address.
  const isFirst = (address: number): boolean => {
    const g = structure(address, goroutine);
    return g(goroutine.id) === 1 && g(goroutine.sched + 16) === address;
  };

  // The slice `allgs` lies among the zeroed variables, and begins with the first goroutine.
  const { address = 0, size = 0 } = elf.sections.find(({ name }) => name === '.bss') ?? {};
  const variables = read(address + bias, size);
  for (let at = 0; at + 24 <= size; at += 8) {
    const [items, length, capacity] = [
      uint64At(variables, at),
      uint64At(variables, at + 8),
      uint64At(variables, at + 16),
    ];
    if (items === 0 || length === 0 || length > capacity || capacity > MOST.goroutines) continue;
    if (!isFirst(uint64At(read(items, 8), 0))) continue;
    const all = read(items, 8 * length);
    return Array.from({ length }, (_, index) => structure(uint64At(all, 8 * index), goroutine)).flatMap((g) => {
      const status = STATUS[g(goroutine.status, 4) & ~IS_SCANNED];
      if (status === undefined) return [];
      const m = status === 'running' ? structure(g(goroutine.m), thread) : undefined;
      const saved = [
        { sp: g(goroutine.syscallsp), pc: g(goroutine.syscallpc) },
        { sp: m?.(thread.vdsoSP) ?? 0, pc: m?.(thread.vdsoPC) ?? 0 },
        { sp: g(goroutine.sched), pc: g(goroutine.sched + 8), link: g(goroutine.link) },
      ].find(({ sp }) => sp !== 0);
      return { id: g(goroutine.id), status, thread: m?.(thread.id), stack: { from: g(0), to: g(8) }, saved };
    });
  }
  return [];
}
