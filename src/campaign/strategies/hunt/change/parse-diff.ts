import { stripVTControlCharacters } from 'node:util';
import type { StructuredPatch } from 'diff';
import type { ChangedBlock, ChangedFile } from '../../../../results/store/change.js';
import { changedBlocksOf } from './changed-blocks.js';

/** The sources of the languages whose functions Assay sees. */
const SOURCE = /(?<!_test)\.go$|\.(rs|java|kt|scala|zig|c|cc|cpp|cxx|h|hh|hpp|hxx|inc|ipp|tcc)$/i;

const NO_FILE = '/dev/null';

export function isSourceFile(path: string): boolean {
  return SOURCE.test(path);
}

/**
 * The changed sources of a unified diff, or of a series of patches.
 *
 * @throws Error if the text is neither blank nor such a diff
 */
export async function changedFilesIn(given: string): Promise<ChangedFile[]> {
  const text = stripVTControlCharacters(given)
    .replace(/\r+$/gm, '')
    .replace(/^--$(?=\n\d+\.\d+)/gm, '-- ');
  if (text.trim() === '') return [];
  if (/^@@@ /m.test(text)) throw new Error('it is the combined diff of a merge');
  const { parsePatch } = await import('diff');
  const patches = parsePatch(text);
  if (!patches.some(({ isGit, hunks, newFileName }) => isGit ?? (newFileName && hunks.length > 0)))
    throw new Error('it has no changes of a named file');
  // The parser drops these.
  const headings = [...text.matchAll(/^@@\s(?:.*? @@ ?(.*))?/gm)].map(([, heading]) => heading);
  const files = new Map<string, ChangedBlock[]>();
  for (const patch of patches) {
    const hunks = patch.hunks.map((hunk) => ({ ...hunk, heading: headings.shift() }));
    const [before, path] = pathsOf(patch);
    const earlier = files.get(before) ?? [];
    if (!patch.isCopy) files.delete(before);
    if (patch.isDelete || !isSourceFile(path)) continue;
    const moved = earlier.map((each) => ({ ...each, from: movedBy(patch, each.from), to: movedBy(patch, each.to) }));
    files.set(path, [...moved, ...hunks.flatMap(changedBlocksOf)]);
  }
  return [...files].flatMap(([path, blocks]) => (blocks.length > 0 ? { path, blocks } : []));
}

/** The old and the new path, without git's `a/` and `b/`, or the folders that `diff -r` has compared. */
function pathsOf({ oldFileName = '', newFileName = '', isRename, isCopy }: StructuredPatch): [string, string] {
  const [before = [], after = []] = [oldFileName, newFileName].map((name) =>
    name.split(/[\\/]+/).filter((part) => part !== '.'),
  );
  const withoutPrefix = (parts: readonly string[]): string => parts.join('/').replace(/^[abciow]\//, '');
  if (isRename || isCopy || [oldFileName, newFileName].includes(NO_FILE))
    return [withoutPrefix(before), withoutPrefix(after)];
  const differs = after.findLastIndex((part, index) => part !== before.at(index - after.length));
  const path = after.slice(differs + 1).join('/') || after.join('/');
  return [path, path];
}

/** Where a line of the old version is in the new one. */
function movedBy({ hunks }: StructuredPatch, line: number): number {
  let moved = line;
  for (const { oldStart, lines } of hunks) {
    let number = oldStart;
    for (const [sign] of lines) {
      if (sign === '+' && number <= line) moved++;
      if (sign === '-' && number < line) moved--;
      if (sign !== '+' && sign !== '\\') number++;
    }
  }
  return moved;
}
