/*
 * A stripped Go program keeps the table by which its runtime prints stacks. Written out as DWARF 3, that gives gdb its
 * functions, lines and frames. The table has no types and no variables.
 */
import { createHash } from 'node:crypto';
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { cacheFolder } from '../../../core/modules/cache-folder.js';
import { readPart } from '../../../core/reading/files.js';
import { Elf } from '../places/elf.js';
import { type GoFunction, goTable } from '../places/go-table.js';
import { DwarfWriter, symbolFile } from './symbol-file.js';

const LANGUAGE_GO = 0x16;

/** 1: a unit with a name, a language, a range and lines. 2: a function with a name and a range, known to all units. */
const ABBREVIATIONS = [
  ...[1, 0x11, 1, 0x03, 0x08, 0x13, 0x0b, 0x11, 0x01, 0x12, 0x01, 0x10, 0x06, 0, 0],
  ...[2, 0x2e, 0, 0x03, 0x08, 0x11, 0x01, 0x12, 0x01, 0x3f, 0x0c, 0, 0, 0],
];

const LINE = { copy: 1, advanceAddress: 2, advanceLine: 3, setFile: 4, end: [0, 1, 1], setAddress: [0, 9, 2] } as const;
const FRAME = { advance: 4, undefined: 7, same: 8, base: 0x0c, baseOffset: 0x0e, saved: 0x80 } as const;

/** Writes a file of symbols for a stripped Go program into Assay's cache, and returns its path. Undefined for any other. */
export function goSymbolsFor(program: string): string | undefined {
  const bytes = goSymbols(program);
  if (!bytes) return undefined;
  // One file for each path, so that new builds do not fill the cache. Another gdb may have the old one open.
  const path = join(cacheFolder(), `symbols-${createHash('sha256').update(program).digest('hex').slice(0, 16)}`);
  writeFileSync(`${path}.${process.pid}`, bytes);
  renameSync(`${path}.${process.pid}`, path);
  return path;
}

/**
 * What gdb must be told before it loads a Go program. That names a script in the folder of its compiler, which gdb refuses
 * to run, with a long warning.
 */
export function goSettingsFor(program: string): string[] {
  const elf = Elf.open(program);
  return elf?.section('.go.buildinfo') && elf.section('.debug_gdb_scripts') ? ['set auto-load python-scripts off'] : [];
}

function goSymbols(path: string): Buffer | undefined {
  const elf = Elf.open(path);
  const code = elf?.section('.text');
  if (!elf || !code || elf.section('.debug_info') || elf.section('.zdebug_info')) return undefined;
  const functions = goTable(elf)?.functions;
  if (!functions) return undefined;
  const [info, lines] = [new DwarfWriter(), new DwarfWriter()];
  for (const unit of unitsOf(functions)) {
    addUnit(info, unit, lines.length);
    addLines(lines, unit);
  }
  const sections = {
    '.debug_abbrev': new DwarfWriter().add(...ABBREVIATIONS),
    '.debug_info': info,
    '.debug_line': lines,
    '.debug_frame': framesOf(functions, elf.isArm64),
  };
  // gdb finds a name such as `raft.(*raft).Step` only among the symbols.
  return symbolFile({ head: readPart(path, 0, 64), code, functions: functions.map(({ body }) => body), sections });
}

type Unit = [GoFunction, ...GoFunction[]];

/** Neighbours from one file. gdb reads a unit only when it needs it. */
function unitsOf(functions: readonly GoFunction[]): Unit[] {
  const units: Unit[] = [];
  for (const each of functions) {
    const last = units.at(-1);
    if (last && last[0].body.file === each.body.file) last.push(each);
    else units.push([each]);
  }
  return units;
}

function addUnit(to: DwarfWriter, unit: Unit, linesAt: number): void {
  const [first, last] = [unit[0].body, (unit.at(-1) as GoFunction).body];
  to.withLength(() => {
    to.fixed(3, 2).fixed(0, 4).add(8);
    to.add(1).text(first.file ?? '');
    to.add(LANGUAGE_GO).fixed(first.address, 8);
    to.fixed(last.address + last.size, 8).fixed(linesAt, 4);
    for (const { name, address, size } of unit.map(({ body }) => body)) {
      to.add(2).text(name).fixed(address, 8);
      to.fixed(address + size, 8).add(1);
    }
    to.add(0);
  });
}

function addLines(to: DwarfWriter, unit: Unit): void {
  const files = new Map<string, number>();
  const program = new DwarfWriter();
  for (const { body, lines } of unit) {
    const at = { offset: 0, line: 1, file: 1 };
    program.add(...LINE.setAddress).fixed(body.address, 8);
    for (const { offset, line, file: name } of lines()) {
      const file = files.get(name) ?? files.set(name, files.size + 1).size;
      if (file !== at.file) program.add(LINE.setFile).unsigned(file);
      program.add(LINE.advanceAddress).unsigned(offset - at.offset);
      program.add(LINE.advanceLine).signed(line - at.line);
      program.add(LINE.copy);
      Object.assign(at, { offset, line, file });
    }
    program.add(LINE.advanceAddress).unsigned(body.size - at.offset);
    program.add(...LINE.end);
  }
  to.withLength(() => {
    to.fixed(3, 2).withLength(() => {
      // Each row is a statement, only the first four operations are used, and there is no list of folders.
      to.add(1, 1, 0, 1, 5, 0, 1, 1, 1, 0);
      for (const name of files.keys()) to.text(name).add(0, 0, 0);
      to.add(0);
    });
    to.append(program.buffer);
  });
}

/** On x64, a call pushes the address to return to. On arm64, that is in x30, which a function saves on top of its frame. */
function framesOf(functions: readonly GoFunction[], isArm64: boolean): DwarfWriter {
  const [stackPointer, returnAddress, pushed] = isArm64 ? [31, 30, 0] : [7, 16, 8];
  const to = new DwarfWriter();
  to.withLength(() => {
    to.fixed(0xffffffff, 4).add(3, 0, 1).signed(-1);
    to.add(returnAddress, FRAME.base, stackPointer, pushed);
  });
  for (const { body, frames, endsStack } of functions) {
    to.withLength(() => {
      let reached = 0;
      to.fixed(0, 4).fixed(body.address, 8).fixed(body.size, 8);
      for (const [offset, bytes] of frames()) {
        to.add(FRAME.advance).fixed(offset - reached, 4);
        to.add(FRAME.baseOffset).unsigned(bytes + pushed);
        if (endsStack) to.add(FRAME.undefined, returnAddress);
        else if (isArm64 && bytes === 0) to.add(FRAME.same, returnAddress);
        else to.add(FRAME.saved | returnAddress).unsigned(pushed || bytes);
        reached = offset;
      }
    });
  }
  return to;
}
