import { readFileSync } from 'node:fs';
import { AssayError, messageOf } from '../kernel/errors.js';
import { textOf } from './encoding.js';

/** Reads a file that an option names, and decodes it with {@link textOf}. @throws AssayError `bad-file` */
export function readText(path: string, decode: typeof textOf = textOf): string {
  let bytes: Buffer;
  try {
    bytes = readFileSync(path);
  } catch (error) {
    throw new AssayError('bad-file', `cannot read ${path}: ${messageOf(error)}`, 'Check the path.', { cause: error });
  }
  return decode(bytes, path);
}
