import { stripVTControlCharacters } from 'node:util';
import type { StructuredPatch } from 'diff';
import type { ChangedBlock, ChangedFile } from '../../../../results/store/change.js';
import { changedBlocksOf } from './changed-blocks.js';

/** The sources of the languages whose functions Assay sees. */
const SOURCE = /(?<!_test)\.go$|\.(rs|java|kt|scala|zig|c|cc|cpp|cxx|h|hh|hpp|hxx|inc|ipp|tcc)$/i;

const [NO_FILE, LINK_MODE] = ['/dev/null', '120000'];

/** The message of a commit in a series. Its lines may look like those of a diff. */
const MESSAGE = /^(From [\da-f]{40}|commit [\da-f]{7}|Subject: ).*?(?=^diff -|^--- [^\n]*\n\+\+\+ |$(?!.))/gms;

export function isSourceFile(path: string): boolean {
  return SOURCE.test(path);
}

/**
 * The changed sources of a unified diff, or of a series of patches. A source whose lines it does not show has no blocks.
 *
 * @param blocksOfNew reads a file that `diff -r` has found in only one of its folders
 * @throws Error if the text is neither blank nor such a diff
 */
export async function changedFilesIn(
  given: string,
  blocksOfNew?: (path: string) => ChangedBlock[],
): Promise<ChangedFile[]> {
  const series = stripVTControlCharacters(given)
    .replace(/\r+$/gm, '')
    .replace(/^--$(?=\n\d+\.\d+)/gm, '-- ');
  if (series.trim() === '') return [];
  const text = oldestFirst(series);
  if (/^@@@ /m.test(text)) throw new Error('it is the combined diff of a merge');
  const { parsePatch } = await import('diff');
  const patches = parsePatch(text);
  const lone = [...text.matchAll(/^Only in (.*?)\/?: (.*)/gm)].map(([, folder, name]) => `${folder}/${name}`);
  if (lone.length === 0 && !patches.some(({ isGit, hunks, newFileName }) => isGit ?? (newFileName && hunks.length > 0)))
    throw new Error('it has no changes of a named file');
  // The parser drops these.
  const headings = [...text.matchAll(/^@@\s(?:.*? @@ ?(.*))?/gm)].map(([, heading]) => heading);
  const files = new Map<string, ChangedBlock[]>();
  for (const patch of patches) {
    const hunks = patch.hunks.map((hunk) => ({ ...hunk, heading: headings.shift() }));
    const [before, path] = pathsOf(patch);
    const [wasChanged, earlier = []] = [files.has(before), files.get(before)];
    if (!patch.isCopy) files.delete(before);
    if (patch.isDelete || !isSourceFile(path)) continue;
    const moved = earlier.map((each) => ({ ...each, from: movedBy(patch, each.from), to: movedBy(patch, each.to) }));
    // `--word-diff` can leave hunks without a sign.
    const lacksSigns = hunks.some(({ lines }) => !lines.some((line) => /^[+-]/.test(line)));
    const isHidden = lacksSigns || patch.isBinary || patch.newMode === LINK_MODE;
    const blocks = isHidden ? [] : [...moved, ...hunks.flatMap(changedBlocksOf)];
    if (isHidden || wasChanged || blocks.length > 0) files.set(path, blocks);
  }
  const [, oldFolder] = /^diff -\S+ (?:-\S+ )*(\S+?\/)(\S+) \S+\/\2$/m.exec(text) ?? [];
  // A name without an ending may be a folder of sources.
  for (const path of lone.filter((each) => isSourceFile(each) || /\/[^/.]+$/.test(each)))
    if (!oldFolder || !path.startsWith(oldFolder)) files.set(path, (isSourceFile(path) && blocksOfNew?.(path)) || []);
  return [...files].map(([path, blocks]) => ({ path, blocks }));
}

/** Drops the messages. `git log` begins with the newest commit, unless the hashes of the files say otherwise. */
function oldestFirst(series: string): string {
  const text = series.replace(MESSAGE, '');
  const hashes = [...text.matchAll(/^index (\w+)\.\.(?!0+\b)(\w+)/gm)];
  const madeAt = new Map(hashes.map(([, , after], at) => [after, at]));
  const order = hashes.reduce((sum, [, before], at) => sum + Math.sign(at - (madeAt.get(before) ?? at)), 0);
  const isReversed = order === 0 ? /^commit [\da-f]{7}/m.test(series) : order < 0;
  const patches = text.replace(/(?<!\n)$/, '\n').split(/^(?=diff --git )/m);
  return (isReversed ? patches.reverse() : patches).join('');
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
