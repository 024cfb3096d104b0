import type { Limits } from '../../limits.js';
import { METER_GLOBALS, PAGE_BYTES } from '../engine.js';
import { EXTERNAL_KIND, Reader, SECTION, type Section, unsignedLeb128, writeModule } from './binary.js';
import {
  type Bytecode,
  globalGet,
  globalSet,
  I32,
  i32Const,
  ifNonZero,
  OP,
  skipInstruction,
  skipLocals,
} from './instructions.js';
import type { ModuleDeclarations } from './outline.js';

/** Further changes to a module. */
export interface ModulePatch {
  /** New bodies by the index of their function. */
  readonly bodies: ReadonlyMap<number, Uint8Array>;
  readonly exports: readonly Export[];
}

export interface Export {
  readonly name: string;
  readonly kind: number;
  readonly index: number;
}

/** A run of this many instructions without a branch, as in an unrolled hash function, costs {@link STRETCH_FUEL}. */
const STRETCH = 256;
const STRETCH_FUEL = 24;
/** Copying or filling 16 bytes costs 1. */
const BYTES_PER_FUEL_LOG2 = 4;

/**
 * Makes a module count its own work, and trap when a turn's fuel or its memory is used up. Unlike a timeout, that happens at
 * the same instruction on every machine, leaves a stack, and needs no second thread.
 *
 * @throws UnknownEncoding
 */
export function addMetering(outline: ModuleDeclarations, limits: Limits, patch: ModulePatch | undefined): Uint8Array {
  const indexes = meterGlobals(outline);
  const added = [
    { name: METER_GLOBALS.fuel, index: indexes.fuel, value: limits.fuel },
    { name: METER_GLOBALS.pages, index: indexes.pages, value: outline.memories[0]?.pages ?? 0 },
    { name: METER_GLOBALS.outgrew, index: indexes.outgrew, value: 0 },
    { name: METER_GLOBALS.scratch, index: indexes.scratch, value: 0 },
  ];
  const snippets = snippetsFor(indexes, pagesOf(limits));
  const globals = added.map(({ value }) => [I32, 1, ...i32Const(value), OP.end]);
  const exports = added
    .map(({ name, index }): Export => ({ name, kind: EXTERNAL_KIND.global, index }))
    .concat(patch?.exports ?? [])
    .map(({ name, kind, index }) => [
      ...unsignedLeb128(name.length),
      ...Buffer.from(name),
      kind,
      ...unsignedLeb128(index),
    ]);
  const hasGlobals = outline.sections.some(({ id }) => id === SECTION.global);
  return writeModule(
    outline.sections.flatMap((section): Section | Section[] => {
      if (section.id === SECTION.global) return extend(section, globals);
      if (section.id === SECTION.export) {
        const before = hasGlobals ? [] : [extend({ id: SECTION.global, bytes: Uint8Array.of(0) }, globals)];
        return [...before, extend(section, exports)];
      }
      if (section.id !== SECTION.code) return section;
      const bodies = bodiesOf(outline).map((body, index) => patch?.bodies.get(outline.imports.length + index) ?? body);
      const parts = bodies.flatMap((body) => meterBody(body, snippets));
      return { id: SECTION.code, bytes: Buffer.concat([Uint8Array.from(unsignedLeb128(bodies.length)), ...parts]) };
    }),
  );
}

/** Fallback for a module that cannot be metered: limits only its memory, so that growing beyond the limit fails. */
export function limitMemory({ sections, memories: [memory] }: ModuleDeclarations, limits: Limits): Uint8Array {
  const mostPages = Math.min(pagesOf(limits), memory?.mostPages ?? 0);
  const bytes = Uint8Array.of(1, 1, ...unsignedLeb128(memory?.pages ?? 0), ...unsignedLeb128(mostPages));
  return writeModule(sections.map((section) => (section.id === SECTION.memory ? { ...section, bytes } : section)));
}

/** The bodies of the module's own functions, whose indexes follow those of the imports. */
export function bodiesOf({ sections }: ModuleDeclarations): Uint8Array[] {
  const reader = new Reader(sections.find(({ id }) => id === SECTION.code)?.bytes ?? Uint8Array.of(0));
  return reader.list(() => reader.sized());
}

type MeterGlobals = Record<keyof typeof METER_GLOBALS, number>;

/** The indexes of the added globals. */
export function meterGlobals({ globalCount }: ModuleDeclarations): MeterGlobals {
  return { fuel: globalCount, pages: globalCount + 1, outgrew: globalCount + 2, scratch: globalCount + 3 };
}

function pagesOf({ memoryMiB }: Limits): number {
  return (memoryMiB * 2 ** 20) / PAGE_BYTES;
}

function extend({ id, bytes }: Section, entries: readonly Bytecode[]): Section {
  const reader = new Reader(bytes);
  const count = Uint8Array.from(unsignedLeb128(reader.number() + entries.length));
  return { id, bytes: Buffer.concat([count, reader.rest(), Uint8Array.from(entries.flat())]) };
}

type Snippets = Record<'step' | 'stretch' | 'bulk' | 'size' | 'grow', Uint8Array>;

function snippetsFor({ fuel, pages, outgrew, scratch }: MeterGlobals, mostPages: number): Snippets {
  const burn = (amount: Bytecode) => [
    ...[...globalGet(fuel), ...amount, OP.subtract, ...globalSet(fuel)],
    ...[...globalGet(fuel), ...i32Const(0), OP.less, ...ifNonZero(OP.unreachable)],
  ];
  const wanted = [...globalGet(pages), ...globalGet(scratch), OP.add];
  const isTooMuch = [
    ...globalGet(scratch),
    ...i32Const(mostPages),
    ...globalGet(pages),
    OP.subtract,
    OP.greaterUnsigned,
  ];
  const growFails = [...wanted, OP.memorySize, 0, OP.subtract, OP.memoryGrow, 0, ...i32Const(-1), OP.equal];
  return {
    step: Uint8Array.from(burn(i32Const(1))),
    stretch: Uint8Array.from(burn(i32Const(STRETCH_FUEL))),
    // Charges a bulk copy or fill by its length, which is on top of the stack.
    bulk: Uint8Array.from([
      ...globalSet(scratch),
      ...burn([...globalGet(scratch), ...i32Const(BYTES_PER_FUEL_LOG2), OP.shiftRight]),
      ...globalGet(scratch),
    ]),
    size: Uint8Array.from(globalGet(pages)),
    grow: Uint8Array.from([
      ...[...globalSet(scratch), OP.block, I32],
      ...[...isTooMuch, ...ifNonZero(...i32Const(1), ...globalSet(outgrew), OP.unreachable)],
      ...[
        ...wanted,
        OP.memorySize,
        0,
        OP.greaterUnsigned,
        ...ifNonZero(...growFails, ...ifNonZero(...i32Const(-1), OP.br, 2)),
      ],
      ...[...globalGet(pages), ...wanted, ...globalSet(pages), OP.end],
    ]),
  };
}

/**
 * Whether code enters a loop before any branch or call, as most Go functions do. The loop's fuel charge then covers the
 * call too.
 */
function beginsWithLoop(code: Uint8Array): boolean {
  const reader = new Reader(code);
  let op = skipInstruction(reader);
  while (op === OP.block || op >= OP.drop) op = skipInstruction(reader);
  return op === OP.loop;
}

/** Inserts the metering code into a function's body. Returns the new body in parts, with its length first. */
function meterBody(body: Uint8Array, snippets: Snippets): Uint8Array[] {
  const reader = new Reader(body);
  const parts: Uint8Array[] = [];
  let copied = 0;
  const replace = (from: number, to: number, snippet: Uint8Array) => {
    parts.push(body.subarray(copied, from), snippet);
    copied = to;
  };
  skipLocals(reader);
  if (!beginsWithLoop(reader.rest())) replace(reader.at, reader.at, snippets.step);
  for (let stretch = 0; !reader.isDone; stretch++) {
    const start = reader.at;
    const op = skipInstruction(reader);
    if (op === OP.loop) replace(reader.at, reader.at, snippets.step);
    else if (op === OP.memorySize) replace(start, reader.at, snippets.size);
    else if (op === OP.memoryGrow) replace(start, reader.at, snippets.grow);
    else if (op === OP.memoryCopy || op === OP.memoryFill) replace(start, start, snippets.bulk);
    else if (op > OP.return && stretch >= STRETCH) {
      replace(start, start, snippets.stretch);
      stretch = 0;
    }
    if (op <= OP.return) stretch = 0;
  }
  parts.push(body.subarray(copied));
  return [Uint8Array.from(unsignedLeb128(parts.reduce((sum, { length }) => sum + length, 0))), ...parts];
}
