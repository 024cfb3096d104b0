import { readFileSync } from 'node:fs';
import { AssayError, messageOf } from '../kernel/errors.js';

const MARKS: Readonly<Record<string, string>> = { fffe: 'utf-16le', feff: 'utf-16be' };

/** Reads a file that an option names: UTF-8, or UTF-16 with a byte order mark, as PowerShell writes it. @throws AssayError `bad-file` */
export function readText(path: string): string {
  try {
    return textOf(readFileSync(path));
  } catch (error) {
    throw new AssayError('bad-file', `cannot read ${path}: ${messageOf(error)}`, 'Check the path.', { cause: error });
  }
}

/** Decodes the bytes of a file as {@link readText} does. */
export function textOf(bytes: Buffer): string {
  return new TextDecoder(MARKS[bytes.toString('hex', 0, 2)] ?? 'utf-8').decode(bytes);
}
