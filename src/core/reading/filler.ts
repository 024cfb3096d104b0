import { AssayError } from '../kernel/errors.js';

/** Characters that any text may have besides its records. */
const ALLOWED = 256 * 1024 * 1024;
/** Further characters that it may have for each character of its records. */
const PER_RECORDED = 16;
/** Reading a line takes about as long as reading so many characters. */
export const SHORTEST_LINE = 64;

/**
 * Limits what a reader skips: blanks, comments and lines without a record. A small compressed file can hold gigabytes of
 * them. The limit grows with the records, so that no history is too large.
 */
export class Filler {
  private left = ALLOWED;

  constructor(private readonly file: string) {}

  /** Counts characters that belong to records. */
  keep(characters: number): void {
    this.left += PER_RECORDED * characters;
  }

  /** @throws AssayError `bad-file` at the limit */
  skip(characters: number): void {
    this.left -= characters;
    if (this.left >= 0) return;
    throw new AssayError(
      'bad-file',
      `${this.file} has too many blanks, comments or lines without a record: the limit is 256 MB or 4 million lines, plus ${PER_RECORDED} times the size of the records`,
      'Check that this is the right file. If it is a log, keep only the lines with records, for example with grep.',
    );
  }

  /** @throws AssayError `bad-file` at the limit */
  skipLine(characters: number): void {
    this.skip(Math.max(SHORTEST_LINE, characters));
  }
}
