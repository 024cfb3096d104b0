import { AssayError } from 'assay/plugin';

const PIECE = /'([^']*)'|"((?:[^"\\]|\\.)*)"|\\(.)|([^\s'"\\]+)|(\s+)/sy;

/**
 * Splits a text into words as a shell does. Nothing is expanded.
 *
 * @throws AssayError `bad-option` for a quote that is not closed
 */
export function wordsOf(text: string): string[] {
  const words: string[] = [];
  let word: string | undefined;
  for (let at = 0; at < text.length; at = PIECE.lastIndex) {
    PIECE.lastIndex = at;
    const piece = PIECE.exec(text);
    if (!piece) {
      const problem = `--args has an unmatched ${text[at]} at character ${at + 1}: ${text}`;
      throw new AssayError('bad-option', problem, 'Close the quote, or write a backslash before it.');
    }
    const [, single, double, escaped, plain, space] = piece;
    if (space === undefined)
      word = (word ?? '') + (single ?? double?.replace(/\\(["\\$`])/g, '$1') ?? escaped ?? plain);
    else if (word !== undefined) {
      words.push(word);
      word = undefined;
    }
  }
  return word === undefined ? words : [...words, word];
}
