import { AssayError, messageOf } from '../kernel/errors.js';
import { statOf } from './files.js';

/** @throws AssayError `bad-argument` if the option names a file that has content. A pipe or a device is fine. */
export function requireNewFile(option: string, path: string): void {
  const found = statOf(path);
  if (!found?.isFile() || found.size === 0) return;
  throw new AssayError(
    'bad-argument',
    `${option} would overwrite ${path}`,
    'Remove that file, or choose another name.',
  );
}

/** Runs `write`, and names the option in an error of the file system. */
export function explainWriteErrors<Result>(option: string, path: string, write: () => Result): Result {
  try {
    return write();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
    const wayOut = 'Choose a path in a writable folder, on a disk with free space.';
    throw new AssayError('bad-argument', `${option} cannot write ${path}: ${messageOf(error)}`, wayOut, {
      cause: error,
    });
  }
}
