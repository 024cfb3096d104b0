import { AssayError } from '../kernel/errors.js';

/** Deepest nesting in a line of JSON. `JSON.parse` has no limit, but the code that reads its result recurses. */
const MAX_NESTING = 1000;

/** @throws AssayError `bad-file` if the brackets of the line, outside of its strings, are nested too deeply */
export function checkNesting(text: string, file: string, line: number): void {
  if (text.length <= 2 * MAX_NESTING || !isNestedDeeper(text, MAX_NESTING)) return;
  throw new AssayError(
    'bad-file',
    `${file}, line ${line}: values are nested too deeply: the limit is ${MAX_NESTING} levels`,
    'Correct or remove the line, then check again.',
  );
}

/** Whether the brackets of a JSON text, outside of its strings, are nested more than `levels` deep. */
export function isNestedDeeper(text: string, levels: number): boolean {
  let depth = 0;
  let quoted = false;
  for (let at = 0; at < text.length && depth <= levels; at++) {
    const char = text[at];
    if (char === '"') quoted = !quoted;
    else if (quoted) at += char === '\\' ? 1 : 0;
    else if (char === '[' || char === '{') depth++;
    else if (char === ']' || char === '}') depth--;
  }
  return depth > levels;
}
