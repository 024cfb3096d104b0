import { OUTCOMES } from '../../words/describe-operation.js';
import type { OperationColumns } from '../run-view/run-view.js';

/** What the reader searches for. An empty string matches anything. */
export interface OperationFilter {
  readonly key: string;
  readonly process: string;
  readonly f: string;
  readonly outcome: string;
  /** A whole word in the argument, the result or the error: "14" does not find 140. */
  readonly value: string;
}

export const NO_FILTER: OperationFilter = { key: '', process: '', f: '', outcome: '', value: '' };

/** For each operation whether it fits the filter. Undefined if the filter lets all through. */
export function filterMatches(operations: OperationColumns, filter: OperationFilter): readonly boolean[] | undefined {
  const { key, process, f, outcome, value } = filter;
  const { words } = operations;
  if (Object.values(filter).every((text) => text === '')) return undefined;
  const matches = new Array<boolean>(operations.process.length).fill(true);
  if (process !== '') keepEqual(matches, operations.process, Number(process));
  if (key !== '') keepEqual(matches, operations.key, words.indexOf(key));
  if (f !== '') keepEqual(matches, operations.f, words.indexOf(f));
  if (outcome !== '') keepEqual(matches, operations.outcome, (OUTCOMES as readonly string[]).indexOf(outcome));
  for (let row = 0; value !== '' && row < matches.length; row++) {
    matches[row] &&= hasWord(operations.argument[row] ?? '', value) || hasWord(operations.result[row] ?? '', value);
  }
  return matches;
}

/** Marks the operations that do not match, and returns the number of those that do. */
export function dimOthers(matches: readonly boolean[], dimmed: Uint8Array): number {
  let found = matches.length;
  for (let row = matches.indexOf(false); row >= 0; row = matches.indexOf(false, row + 1)) {
    dimmed[row] = 1;
    found--;
  }
  return found;
}

function keepEqual(matches: boolean[], column: readonly number[], wanted: number): void {
  for (let row = 0; row < matches.length; row++) matches[row] &&= column[row] === wanted;
}

function hasWord(text: string, word: string): boolean {
  for (let at = text.indexOf(word); at >= 0; at = text.indexOf(word, at + 1)) {
    if (!isLetter(text[at - 1], word[0]) && !isLetter(text[at + word.length], word.at(-1))) return true;
  }
  return false;
}

/** Whether the neighbouring character `next` continues the word that ends with `end`. */
function isLetter(next: string | undefined, end: string | undefined): boolean {
  return next !== undefined && /[\p{L}\p{N}_]/u.test(next) && /[\p{L}\p{N}_]/u.test(end ?? '');
}
