import { readFileSync } from 'node:fs';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import { textOf } from '../../core/reading/encoding.js';

/** The text of a specification, with LF for every line end. @throws AssayError `not-found` or `bad-file` */
export function readSource(file: string, wayOut: string): string {
  return textOf(bytesOf(file, wayOut), file).replaceAll('\r\n', '\n');
}

export function bytesOf(file: string, wayOut: string): Buffer {
  try {
    return readFileSync(file);
  } catch (cause) {
    const isMissing = (cause as NodeJS.ErrnoException).code === 'ENOENT';
    const message = isMissing ? `${file} does not exist` : `${file} cannot be read: ${messageOf(cause)}`;
    throw new AssayError(isMissing ? 'not-found' : 'bad-file', message, wayOut);
  }
}
