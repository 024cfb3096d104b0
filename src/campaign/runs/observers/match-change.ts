// Finds the functions of a program that lie in the changed declarations of a diff.
import { posix } from 'node:path';
import { groupBy } from '../../../core/kernel/maps.js';
import { parseLockName, splitFunctionName } from '../../../core/ports/function-names.js';
import type { SeenFunction } from '../../../core/ports/functions.js';
import type { ChangedBlock, ChangedFile, ChangedFunction } from '../../../results/store/change.js';

export interface MatchedFunction extends Omit<ChangedFunction, 'reach' | 'episodes'> {
  /** Its entry, its closures and its locks. An inlined function may show only at one of the others. */
  readonly places: readonly string[];
}

type Declared = Pick<SeenFunction, 'name' | 'package' | 'file' | 'line' | 'isListed'>;
type Located = Declared & { readonly line: number };

/** What module caches and registries add to a folder: `raft/v3@v3.6.0`, `openraft-0.9.7`. */
const VERSION = /(\/v\d+)?@v\d[^/]*|\/v\d+(?=\/)|-\d+\.\d+\.\d+[^/]*(?=\/)/g;

export function matchChange(files: readonly ChangedFile[], all: readonly Declared[]): MatchedFunction[] {
  const located = all.filter((each): each is Located => each.file !== undefined && each.line !== undefined);
  const byBase = groupBy(located, ({ file = '' }) => posix.basename(file));
  return files.flatMap(({ path, blocks }) => {
    const inFile = sourceOf(path, blocks, byBase.get(posix.basename(path)) ?? []);
    const byFunction = groupBy(blocks, (block) => functionOf(block, inFile));
    return [...byFunction].flatMap(([main, own]) => {
      if (!main) return [];
      const end = Math.max(...own.map(({ to }) => to));
      const next = inFile.find((each) => isNamed(each) && each.line > Math.max(end, main.line))?.line ?? Infinity;
      const places = inFile.filter(({ line }) => line >= main.line && line < next).map(({ name }) => name);
      return { name: main.name, file: path, line: main.line, blocks: own.map(({ from }) => from), places };
    });
  });
}

/**
 * The functions of the program's source that the path means, by their lines. The program may have been built in another
 * folder, or as a module with another name. So a file whose path only ends alike counts too, if it has the declarations.
 */
function sourceOf(path: string, blocks: readonly ChangedBlock[], namesakes: readonly Located[]): Located[] {
  const wanted = partsOf(path);
  const candidates = [...groupBy(namesakes, ({ file = '' }) => posix.normalize(file))].map(([file, unsorted]) => {
    const functions = unsorted.toSorted((left, right) => left.line - right.line);
    const parts = partsOf(file);
    const differs = wanted.findIndex((part, index) => part !== parts[index]);
    const common = differs < 0 ? wanted.length : differs;
    const confirmed = blocks.filter((block) => {
      const found = functionOf(block, functions);
      // Every command has a `main`.
      return found && isDeclaredBy(block, found) && !/\bmain$/.test(found.name);
    }).length;
    return {
      functions,
      common,
      confirmed,
      isWhole: common === Math.min(wanted.length, parts.length),
      depth: parts.length,
    };
  });
  const [best] = candidates
    .filter(({ isWhole, confirmed, common }) => isWhole || confirmed > 0 || common > 2)
    .sort((left, right) => right.confirmed - left.confirmed || right.common - left.common || left.depth - right.depth);
  return best?.functions ?? [];
}

/** From the name of the file upwards. */
function partsOf(path: string): string[] {
  const parts = path.replace(VERSION, '').split('/');
  return parts.filter((part) => !/^\.{0,2}$/.test(part)).reverse();
}

/** Undefined if the block is no function, or the program does not have it. */
function functionOf(block: ChangedBlock, functions: readonly Located[]): Located | undefined {
  const { from, to, isOpen, heading } = block;
  const named = functions.filter(isNamed);
  const inside = named.filter(({ line }) => from <= line && line <= to);
  if (inside.length > 0 || !isOpen) return inside.find((each) => isDeclaredBy(block, each)) ?? inside[0];
  const above = named.findLast(({ line }) => line < from);
  // A generic function has several instances.
  const first = named.find(({ line }) => line === above?.line);
  return first && (heading === undefined || isDeclaredBy(block, first)) ? first : undefined;
}

function isDeclaredBy({ heading = '' }: ChangedBlock, { name }: Declared): boolean {
  const own = splitFunctionName(name.replace(/\[.*?\]/g, ''))[0]?.at(-1);
  return heading.match(/\w+/g)?.includes(own ?? '') ?? false;
}

/** Whether it is a function of its own in the source, and not a lock or a closure. */
function isNamed({ name, isListed }: Declared): boolean {
  return isListed && parseLockName(name).lock === undefined && !name.includes('.lambda$');
}
