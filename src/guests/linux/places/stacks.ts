import { basename } from 'node:path';
import type { Caller } from '../../../core/history/events.js';
import { isOwnCaller } from '../../../core/history/stack-frames.js';
import { getOrAdd, groupBy } from '../../../core/kernel/maps.js';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';
import { cachedByFiles } from '../../../core/modules/disk-cache.js';
import type { FunctionBody } from './body.js';
import { inlinedAt } from './dwarf.js';
import { containsAddress, Elf } from './elf.js';
import { goBodies } from './go-table.js';
import { demangler, symbolBodies } from './symbols.js';

/** The path on this machine of a file that the program sees. */
type OnMachine = (path: string) => string;

type StackFrame = Caller & { readonly path: string; readonly inFile: number };

type Symbolizer = (offset: number) => Pick<Caller, 'name' | 'offset'> | undefined;

/** The lines of a stack from the supervisor, with the names of their functions where the files have them. */
export function describeStack(stack: string, onMachine: OnMachine): string[] {
  return framesOf(stack, onMachine).map(({ name, file, inFile }) => {
    const place = `${file && `${file}+`}0x${inFile.toString(16)}`;
    return name === undefined ? `at ${place}` : `at ${name} (${place})`;
  });
}

/** The functions of such a stack, without the handlers of signals, which are the same for every crash. */
export function callersIn(stack: string, onMachine: OnMachine): Caller[] {
  const frames = framesOf(stack.split(/^signal\n/m).at(-1) ?? '', onMachine);
  const byFile = groupBy(frames.filter(isOwnCaller), ({ path }) => path);
  const found = new Map([...byFile].map(([path, own]) => [path, inlinedIn(onMachine(path), own)]));
  return frames.map(({ path, inFile, ...caller }) => {
    const inlined = found.get(path)?.[inFile];
    return inlined?.length ? { ...caller, inlined } : caller;
  });
}

/** By the offsets of the frames. Debug information takes long to read, and a bug ends in the same stack again and again. */
function inlinedIn(path: string, frames: readonly StackFrame[]): Record<number, string[] | undefined> | undefined {
  const offsets = frames.map(({ inFile }) => inFile);
  const read = () => {
    const elf = Elf.open(path);
    const names = elf ? inlinedAt(elf, offsets) : [];
    const plain = demangler(names.flat());
    return Object.fromEntries(offsets.map((offset, at) => [offset, names[at]?.map(plain)]));
  };
  return tryOrUndefined(() => cachedByFiles(['inlined functions', path, offsets], [path], read));
}

function framesOf(stack: string, onMachine: OnMachine): StackFrame[] {
  const files = new Map<string, Symbolizer>();
  const frames = [...stack.matchAll(/^(\d+) (.*)$/gm)].map(([, digits, path = '']) => {
    const inFile = Number(digits);
    const symbol = path === '' ? undefined : getOrAdd(files, path, () => symbolizerOf(onMachine(path)))(inFile);
    return { file: basename(path), path, inFile, offset: inFile, ...symbol };
  });
  const plain = demangler(frames.flatMap(({ name }) => name ?? []));
  return frames.map((frame) => (frame.name === undefined ? frame : { ...frame, name: plain(frame.name) }));
}

/** A file that is missing or malformed names nothing. */
function symbolizerOf(path: string): Symbolizer {
  const elf = Elf.open(path);
  let bodies: readonly FunctionBody[] = [];
  try {
    if (elf) bodies = [...symbolBodies(elf), ...(goBodies(elf) ?? [])];
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
  }
  return (offset) => {
    const address = elf?.addressOf(offset) ?? -1;
    const body = bodies.find((each) => containsAddress(each, address));
    return body?.name ? { name: body.name, offset: address - body.address } : undefined;
  };
}
