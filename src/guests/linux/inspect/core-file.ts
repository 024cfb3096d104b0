// Writes an ELF core, as Linux does. See fs/binfmt_elf.c there.
import { closeSync, ftruncateSync, openSync, rmSync, writeSync } from 'node:fs';
import { uint64At } from '../places/elf.js';
import { bytesOfText } from '../wire/texts.js';
import { type MemoryMapping, REGISTER_SETS, type Thread } from './inspector.js';
import type { LiveProcess } from './programs.js';
import { isBelowSysroot } from './search-path.js';

const NOTE = { process: 3, auxiliary: 6, signal: 0x53494749, files: 0x46494c45 } as const;
const SEGMENT = { bytes: 56, loaded: 1, notes: 4 } as const;
const HEAD_BYTES = 64;
const MACHINE = process.arch === 'arm64' ? 183 : 62;
const AT_PAGESZ = 6;
/** Bits of the last byte of an entry of /proc/PID/pagemap. */
const PAGE = { isPresentOrSwapped: 0xc0, isOfFile: 0x20 } as const;

const CHUNK_BYTES = 2 ** 22;
/** Untouched memory below this size is a hole in the file, because Delve cannot read what a core leaves out. */
const LEAST_GAP = 2 ** 20;
/** A larger mapping, such as a sanitizer's shadow, is left out. Its table of pages alone would take minutes. */
const LARGEST_MAPPING = 2 ** 36;

/** A range of addresses. The core has at most its first `kept` bytes. The rest is zero, or in a file of the machine. */
interface Part {
  readonly from: number;
  readonly to: number;
  readonly kept: number;
  readonly rights: string;
}

/** It leaves no part of a core, which would keep a full disk full. */
export function writeCore(program: LiveProcess, path: string): void {
  const pageBytes = pageBytesOf(program);
  const parts = program.mappings.flatMap((mapping) => partsOf(program, mapping, pageBytes));
  const notes = notesOf(program, pageBytes);
  const notesAt = HEAD_BYTES + SEGMENT.bytes * (parts.length + 1);
  const rows = [segmentRow(SEGMENT.notes, 0, [notesAt, 0, 0, notes.length, 0, 4])];
  const file = openSync(path, 'w', 0o600);
  try {
    let end = notesAt + notes.length;
    for (const part of parts) {
      const at = Math.ceil(end / pageBytes) * pageBytes;
      const length = copy(program, part, pageBytes, (bytes, offset) => writeAll(file, bytes, at + offset));
      const flags = [...'xwr'].reduce((bits, right, bit) => bits | (Number(part.rights.includes(right)) << bit), 0);
      rows.push(segmentRow(SEGMENT.loaded, flags, [at, part.from, 0, length, part.to - part.from, pageBytes]));
      end = at + length;
    }
    writeAll(file, Buffer.concat([headOf(rows.length), ...rows, notes]), 0);
    ftruncateSync(file, end);
  } catch (error) {
    rmSync(path, { force: true });
    throw error;
  } finally {
    closeSync(file);
  }
}

/** The heaps and stacks of a process, in pieces, without the pages that it has never touched. */
export function* writtenMemory(program: LiveProcess): Generator<{ readonly from: number; readonly bytes: Buffer }> {
  const pageBytes = pageBytesOf(program);
  const mappings = program.mappings.filter(({ rights, path }) => rights.startsWith('rw') && !path.startsWith('/'));
  for (const part of mappings.flatMap((mapping) => partsOf(program, mapping, pageBytes))) {
    for (let from = part.from, to = from + part.kept; from < to; from += CHUNK_BYTES)
      yield { from, bytes: program.inspector.memory(program.id, from, Math.min(CHUNK_BYTES, to - from)) };
  }
}

function partsOf(program: LiveProcess, mapping: MemoryMapping, pageBytes: number): Part[] {
  const { from, to, rights, path, offset, onMachine } = mapping;
  const whole = (kept: number): Part[] => [{ from, to, rights, kept }];
  // Go and Java reserve gigabytes without any right.
  if (!rights.startsWith('r') || path.startsWith('[vvar')) return [];
  if (onMachine !== undefined) {
    const mayDiffer = rights.endsWith('-p') && touchedRuns(program, mapping, pageBytes).length > 0;
    // A debugger checks the build's id in the first page.
    return whole(mayDiffer ? to - from : offset === 0 ? pageBytes : 0);
  }
  if (path.startsWith('/')) return whole(to - from);
  if (to - from > LARGEST_MAPPING) return [];
  const runs = touchedRuns(program, mapping, pageBytes);
  if ((runs[0]?.from ?? to) - from >= LEAST_GAP) runs.unshift({ from, to: from });
  else runs[0] = { from, to: runs[0]?.to ?? to };
  return runs.map((run, at) => {
    const end = runs[at + 1]?.from ?? to;
    return { from: run.from, to: end, rights, kept: (end - run.to < LEAST_GAP ? end : run.to) - run.from };
  });
}

/** The ranges of the pages that belong to the process alone, with the small gaps between them. */
function touchedRuns({ inspector, id }: LiveProcess, { from, to }: MemoryMapping, pageBytes: number) {
  const runs: { from: number; to: number }[] = [];
  for (let first = from; first < to; first += (CHUNK_BYTES / 8) * pageBytes) {
    const length = Math.min(CHUNK_BYTES, (8 * (to - first)) / pageBytes);
    const entries = inspector.about(id, 'pagemap', length, 8 * (first / pageBytes));
    for (let at = 0; at < entries.length; at += 8) {
      const bits = entries[at + 7] as number;
      if (!(bits & PAGE.isPresentOrSwapped) || bits & PAGE.isOfFile) continue;
      const [page, last] = [first + (at / 8) * pageBytes, runs.at(-1)];
      if (last && page - last.to < LEAST_GAP) last.to = page + pageBytes;
      else runs.push({ from: page, to: page + pageBytes });
    }
  }
  return runs;
}

/** Writes the pages that are not zero. Returns the length of the part, which ends early where a mapped file does. */
function copy(
  program: LiveProcess,
  part: Part,
  pageBytes: number,
  write: (bytes: Buffer, offset: number) => void,
): number {
  const zeros = Buffer.alloc(pageBytes);
  for (let done = 0; done < part.kept; done += CHUNK_BYTES) {
    const wanted = Math.min(CHUNK_BYTES, part.kept - done);
    const chunk = program.inspector.memory(program.id, part.from + done, wanted);
    for (let at = 0, start = 0; start < chunk.length; at += pageBytes) {
      if (at < chunk.length && !zeros.equals(chunk.subarray(at, at + pageBytes))) continue;
      write(chunk.subarray(start, at), done + start);
      start = at + pageBytes;
    }
    if (chunk.length < wanted) return done + chunk.length;
  }
  return part.kept;
}

function writeAll(file: number, bytes: Buffer, at: number): void {
  for (let done = 0; done < bytes.length; ) done += writeSync(file, bytes, done, bytes.length - done, at + done);
}

function pageBytesOf({ inspector, id }: LiveProcess): number {
  const vector = inspector.auxiliaryVector(id);
  for (let at = 0; at < vector.length; at += 16)
    if (uint64At(vector, at) === AT_PAGESZ) return uint64At(vector, at + 8);
  return 4096;
}

/** A debugger selects the first thread. */
function notesOf(program: LiveProcess, pageBytes: number): Buffer {
  const { inspector, id, threads } = program;
  const { report } = inspector.native;
  const death = report?.kind === 'dies' && report.thread === threads[0]?.id ? report : undefined;
  const ofProcess = [
    note(NOTE.process, summaryOf(program)),
    note(NOTE.signal, death?.cause ?? Buffer.alloc(0)),
    note(NOTE.auxiliary, inspector.auxiliaryVector(id)),
    note(NOTE.files, filesOf(program, pageBytes)),
  ];
  return Buffer.concat(
    threads.flatMap((thread, at) => [
      note(REGISTER_SETS.general, statusOf(program, thread, death?.signal ?? 0)),
      ...(at === 0 ? ofProcess : []),
      note(REGISTER_SETS.float, inspector.registers(thread.id, REGISTER_SETS.float)),
      note(REGISTER_SETS.arm64ThreadPointer, inspector.registers(thread.id, REGISTER_SETS.arm64ThreadPointer), 'LINUX'),
    ]),
  );
}

/** struct elf_prstatus */
function statusOf({ inspector }: LiveProcess, { id }: Thread, signal: number): Buffer {
  const head = Buffer.alloc(112);
  head.writeInt32LE(signal, 0);
  head.writeInt16LE(signal, 12);
  head.writeInt32LE(id, 32);
  const hasFloats = 1;
  return Buffer.concat([head, inspector.registers(id), words([hasFloats])]);
}

/** struct elf_prpsinfo */
function summaryOf({ inspector, id }: LiveProcess): Buffer {
  const summary = Buffer.alloc(136);
  summary.writeInt32LE(id, 24);
  summary.write(inspector.about(id, 'comm').toString().trim(), 40, 15);
  summary.write(inspector.about(id, 'cmdline').toString().replaceAll('\0', ' '), 56, 79);
  return summary;
}

function filesOf(program: LiveProcess, pageBytes: number): Buffer {
  const files = program.mappings.filter((mapping) => isBelowSysroot(program.inspector, mapping));
  return Buffer.concat([
    words([files.length, pageBytes, ...files.flatMap(({ from, to, offset }) => [from, to, offset / pageBytes])]),
    ...files.map(({ path }) => bytesOfText(`${path}\0`)),
  ]);
}

/** Nothing if there is no content. */
function note(type: number, content: Uint8Array, owner = 'CORE'): Buffer {
  if (content.length === 0) return Buffer.alloc(0);
  const head = Buffer.from(Uint32Array.of(owner.length + 1, content.length, type, 0, 0).buffer);
  head.write(owner, 12);
  return Buffer.concat([head, content, Buffer.alloc(-content.length & 3)]);
}

function headOf(segments: number): Buffer {
  const head = Buffer.alloc(HEAD_BYTES);
  const [isCore, version] = [4, 1];
  head.write('\x7fELF\x02\x01\x01', 'latin1');
  head.writeUInt16LE(isCore, 16);
  head.writeUInt16LE(MACHINE, 18);
  head.writeUInt32LE(version, 20);
  head.writeUInt32LE(HEAD_BYTES, 32);
  head.writeUInt16LE(HEAD_BYTES, 52);
  head.writeUInt16LE(SEGMENT.bytes, 54);
  head.writeUInt16LE(segments, 56);
  return head;
}

/** @param fields the offset, the address, 0, the bytes in the file and in memory, and the alignment */
function segmentRow(type: number, flags: number, fields: readonly number[]): Buffer {
  return words([type + flags * 2 ** 32, ...fields]);
}

function words(numbers: readonly number[]): Buffer {
  return Buffer.from(BigUint64Array.from(numbers, BigInt).buffer);
}
