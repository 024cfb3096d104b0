// Finds the function that a line of source code lies in.
import { statSync } from 'node:fs';
import { posix } from 'node:path';
import type { SourceFunction } from '../../../core/history/events.js';
import type { Frame } from '../../../core/history/stack-frames.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { cachedByFiles } from '../../../core/modules/disk-cache.js';
import { readDwarf } from './dwarf.js';
import { Elf } from './elf.js';
import { goBodies } from './go-table.js';
import { debugFileOf, demangler } from './symbols.js';

/** A closure counts as a part of the function that has it. */
const CLOSURE = /(::\{\{?(closure|async|lambda)|\.(func|gowrap|deferwrap)\d|-range\d|::<).*/;

type Start = readonly [name: string, line: number];

const known = new Map<string, readonly Start[]>();

/**
 * Undefined if the program has no debug information for the frame's source file.
 *
 * @throws if the program is missing or malformed
 */
export function functionAround(binary: string, { name, source }: Frame): SourceFunction | undefined {
  if (!source) return undefined;
  const { size, ctimeMs } = statSync(binary);
  const key = ['function starts', binary, source.file];
  const starts = getOrAdd(known, JSON.stringify([key, size, ctimeMs]), () =>
    cachedByFiles(key, [binary], () => startsIn(binary, source.file)),
  );
  const above = starts.filter(([, line]) => line <= source.line);
  const wordsOf = (text: string): string[] => text.match(/\w+/g) ?? [];
  const isNamed = ([each]: Start): boolean => wordsOf(name).includes(wordsOf(each).at(-1) ?? '');
  const start = (source.file.endsWith(name) ? undefined : above.findLast(isNamed)) ?? above.at(-1);
  return start && { name: start[0], linesBelow: source.line - start[1] };
}

/** In the order of their lines. */
function startsIn(binary: string, source: string): Start[] {
  const elf = Elf.open(binary);
  if (!elf) return [];
  const bodies = source.endsWith('.go') ? goBodies(elf) : readDwarf(debugFileOf(elf, binary, String) ?? elf).bodies;
  const ending = posix.join('/', source);
  const all = (bodies ?? [])
    .flatMap((body) => [body, ...(body.inlined ?? [])])
    .filter(({ name, file, line }) => name && line && `/${file}`.endsWith(ending));
  // Every crate has a `src/lib.rs`, but a panic gives a relative path only for the program's own.
  const isLibrary = (file: string): number =>
    Number(/^\/rustc?\/|\/(registry\/src|git\/checkouts|rustlib)\//.test(file));
  const [file] = [...new Set(all.map((each) => each.file ?? ''))].sort(
    (left, right) => isLibrary(left) - isLibrary(right) || left.length - right.length,
  );
  const declared = all.filter((each) => each.file === file).sort((left, right) => (left.line ?? 0) - (right.line ?? 0));
  const demangled = demangler(declared.map(({ name }) => name));
  const starts = new Map<string, number>();
  for (const { name, line = 0 } of declared) getOrAdd(starts, demangled(name).replace(CLOSURE, ''), () => line);
  return [...starts].filter(([name]) => !/^(\{lambda|operator\(\)|~?<lambda)/.test(name));
}
