import { AssayError } from '../kernel/errors.js';

/** Number of characters outside records that every file is allowed. */
const ALLOWED = 256 * 1024 * 1024;
/** Additional characters allowed for each character inside a record. */
const PER_RECORDED = 16;
/** A skipped line counts as at least this many characters, because each line has about that much overhead. */
export const MIN_SKIPPED_LINE_COST = 64;

/**
 * Limits how much a reader skips: blanks, comments and lines without a record. A small compressed file can hold
 * gigabytes of them. The limit grows with the records, so a large history does not hit it.
 */
export class SkippedTextLimit {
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
    this.skip(Math.max(MIN_SKIPPED_LINE_COST, characters));
  }
}
