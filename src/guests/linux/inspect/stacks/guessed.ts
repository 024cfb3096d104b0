// Without gdb: each word on a stack that points behind a call is taken for a frame.
import { execaSync } from 'execa';
import { getOrAdd, groupBy } from '../../../../core/kernel/maps.js';
import { tryOrUndefined } from '../../../../core/kernel/thrown.js';
import type { FunctionBody, SourceFunction } from '../../places/body.js';
import { containsAddress, Elf, uint64At } from '../../places/elf.js';
import { demangler, symbolBodies } from '../../places/symbols.js';
import type { Thread } from '../inspector.js';
import { type LiveProcess, mappingAt } from '../programs.js';
import { type Frame, MAX_FRAMES, nativeFrame } from './stack.js';

const MOST_STACK_BYTES = 2 ** 18;
const LONGEST_CALL = 8;

/** An instruction of the process, and where its file has it. */
interface Place {
  readonly address: number;
  readonly path: string | undefined;
  readonly inFile: number;
  readonly body: FunctionBody | undefined;
}

/** The frames of each thread. */
export function guessedFrames(program: LiveProcess, threads: readonly Thread[]): Frame[][] {
  const placeOf = placeFinder(program);
  const stacks = threads.map((thread) => placesOn(program, thread, placeOf));
  const lines = new Map<number, readonly SourceFunction[]>();
  for (const [path, places] of groupBy(stacks.flat(), (place) => place.path)) {
    const found = path === undefined ? [] : linesIn(path, places);
    for (const [at, { address }] of places.entries()) lines.set(address, found[at] ?? []);
  }
  const plain = demangler(stacks.flat().flatMap(({ body }) => body?.name ?? []));
  return stacks.map((places) =>
    places.flatMap(({ address, body }) => {
      const known = lines.get(address) ?? [];
      const declared = known.length > 0 ? known : [body ? { name: plain(body.name) } : {}];
      return declared.map((each) => nativeFrame(program, address, each));
    }),
  );
}

function placesOn(program: LiveProcess, { id }: Thread, placeOf: (address: number) => Place): Place[] {
  const { inspector } = program;
  const { pc, sp, link } = inspector.position(id);
  const stack = inspector.memory(id, sp, Math.min(MOST_STACK_BYTES, (mappingAt(program, sp)?.to ?? sp) - sp));
  const words = Array.from({ length: stack.length >> 3 }, (_, at) => uint64At(stack, 8 * at));
  const places = [placeOf(pc)];
  for (const word of link === undefined ? words : [link, ...words]) {
    if (!mappingAt(program, word)?.rights.includes('x') || places.length === MAX_FRAMES) continue;
    const call = callBefore(inspector.memory(id, word - LONGEST_CALL, LONGEST_CALL));
    if (!call) continue;
    // What lies between a function and its caller is left over from earlier calls.
    const callee = call.distance === undefined ? undefined : placeOf(word + call.distance).body;
    if (callee) places.length = places.findLastIndex(({ body }) => body === callee) + 1 || places.length;
    places.push(placeOf(word - 1));
  }
  return places;
}

/** The call with which this code ends. A direct one has the distance from that end to its target. */
function callBefore(code: Buffer): { readonly distance?: number } | undefined {
  if (code.length < LONGEST_CALL) return undefined;
  if (process.arch === 'arm64') {
    const instruction = code.readInt32LE(4);
    if (instruction >>> 26 === 0b100101) return { distance: ((instruction << 6) >> 4) - 4 };
    return (instruction & 0xfffffc1f) >>> 0 === 0xd63f0000 ? {} : undefined;
  }
  if (code.at(-5) === 0xe8) return { distance: code.readInt32LE(4) };
  const isIndirect = (length: number): boolean =>
    code.at(-length) === 0xff && ((code.at(1 - length) ?? 0) & 0x38) === 0x10;
  return [2, 3, 4, 6, 7].some(isIndirect) ? {} : undefined;
}

function placeFinder(program: LiveProcess): (address: number) => Place {
  const files = new Map<string, { elf: Elf | undefined; bodies: readonly FunctionBody[] }>();
  return (address) => {
    const mapping = mappingAt(program, address);
    if (mapping?.onMachine === undefined) return { address, path: undefined, inFile: 0, body: undefined };
    const path = mapping.onMachine;
    const { elf, bodies } = getOrAdd(files, path, () => {
      const opened = Elf.open(path);
      return { elf: opened, bodies: tryOrUndefined(() => opened && symbolBodies(opened)) ?? [] };
    });
    const inFile = elf?.addressOf(address - mapping.from + mapping.offset) ?? 0;
    return { address, path, inFile, body: bodies.find((body) => containsAddress(body, inFile)) };
  };
}

/** For each place, the functions that are inlined there. `addr2line` comes with the compiler that builds the supervisor. */
function linesIn(path: string, places: readonly Place[]): SourceFunction[][] {
  const input = places.map(({ inFile }) => `${inFile.toString(16)}\n`).join('');
  const flags = ['--addresses', '--functions', '--inlines', '--demangle', '--exe', path];
  const { stdout = '' } = execaSync('addr2line', flags, { input, reject: false });
  return stdout
    .split(/^0x[\da-f]+\n/m)
    .slice(1)
    .map((text) =>
      [...text.matchAll(/^(.+)\n(.+):([1-9]\d*)/gm)].map(([, name = '', file, line]) => ({
        name,
        file,
        line: Number(line),
      })),
    );
}
