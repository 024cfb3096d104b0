import { AssayError } from '../kernel/errors.js';

/** A place in a file, for error messages. Lines and columns count from 1. */
export interface FilePosition {
  readonly line: number;
  readonly column: number;
  /** Set if the history has several files. */
  readonly file?: string;
}

/** The error for a record that cannot be read. It names the place and a way out. */
export function malformedAt(file: string, place: FilePosition, what: string, wayOut: string): AssayError {
  return new AssayError(
    'bad-file',
    `${place.file ?? file}, line ${place.line}, column ${place.column}: ${what}`,
    wayOut,
  );
}

/** The beginning of a text, for a message. */
export function excerpt(text: string, length = 40): string {
  const line = text.trimStart().split('\n', 1)[0] ?? '';
  return line.length <= length ? line : `${line.slice(0, length)}…`;
}

/**
 * Maximum length of one record or line, in characters: far more than any operation needs, and far less than a string
 * can hold.
 */
export const MAX_RECORD_LENGTH = 64 * 1024 * 1024;

/** @throws AssayError `bad-file`, for a line that is longer than {@link MAX_RECORD_LENGTH} */
export function rejectLongLine(file: string, line: number): never {
  const what = `this line is longer than ${MAX_RECORD_LENGTH} characters`;
  throw malformedAt(file, { line, column: 1 }, what, 'Check that the file is a history.');
}
