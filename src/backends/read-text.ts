import { readFileSync } from 'node:fs';
import { AssayError, messageOf } from '../kernel/errors.js';

/** Reads a file that an option names. @throws AssayError `bad-file` */
export function readText(path: string): string {
  try {
    return readFileSync(path, 'utf8').replace(/^\uFEFF/, '');
  } catch (error) {
    throw new AssayError('bad-file', `cannot read ${path}: ${messageOf(error)}`, 'Check the path.', { cause: error });
  }
}
