import { AssayError } from '../../../core/kernel/errors.js';

/** The error of a write for which a fault leaves no space. */
export class DiskFull extends AssayError {
  constructor(file: string) {
    super('no-space', `cannot write the file "${file}": no space left on the disk`);
  }
}
