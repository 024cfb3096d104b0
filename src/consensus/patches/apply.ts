import { AssayError } from '../../core/kernel/errors.js';

/** Whole lines that a patch replaces. Both lists include the unchanged lines around the change. */
interface Hunk {
  readonly file: string;
  readonly before: string[];
  readonly after: string[];
}

/**
 * The files that a patch changes, with their new texts. README.md describes the format.
 *
 * @param read returns the text of a file, by its path from the root of the package
 * @throws AssayError `harness` if the patch is malformed, or a hunk does not match exactly one place
 */
export function applyPatch(patch: string, read: (file: string) => string): Map<string, string> {
  const texts = new Map<string, string>();
  for (const { file, before, after } of hunksOf(patch)) {
    const lines = (texts.get(file) ?? read(file)).split(/\r?\n/);
    const places = [...lines.keys()].filter((at) => before.every((line, offset) => lines[at + offset] === line));
    const [place] = places;
    if (place === undefined || places.length > 1) {
      throw new AssayError(
        'harness',
        `a patch does not apply: ${file} must contain these lines exactly once, but has them ${places.length} times:\n${before.join('\n')}`,
        'Change the patch so that it fits the source.',
      );
    }
    texts.set(file, lines.toSpliced(place, before.length, ...after).join('\n'));
  }
  return texts;
}

function hunksOf(patch: string): Hunk[] {
  const hunks: Hunk[] = [];
  let file: string | undefined;
  let hunk: Hunk | undefined;
  for (const line of patch.replace(/^\n|\n$/g, '').split('\n')) {
    const [sign = ' '] = line;
    if (line.startsWith('--- ')) {
      file = line.slice('--- '.length);
      hunk = undefined;
    } else if (line.startsWith('@@') && file !== undefined) {
      hunk = { file, before: [], after: [] };
      hunks.push(hunk);
    } else if (hunk !== undefined && ' +-'.includes(sign)) {
      if (sign !== '+') hunk.before.push(line.slice(1));
      if (sign !== '-') hunk.after.push(line.slice(1));
    } else {
      throw new AssayError(
        'harness',
        `a patch is malformed at this line: ${line}`,
        'Begin with "--- FILE" and "@@". Begin each other line with a space, "+" or "-".',
      );
    }
  }
  return hunks;
}
