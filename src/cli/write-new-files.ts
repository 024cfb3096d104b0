import { closeSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { AssayError, messageOf } from '../core/kernel/errors.js';
import { makeFolder, pathExists } from '../core/reading/files.js';

export interface NewFile {
  /** Relative to the working folder. */
  readonly path: string;
  readonly text: string;
  readonly executable?: boolean;
}

/**
 * Writes all of the files or none, and overwrites nothing.
 *
 * @throws AssayError `bad-argument` if one of them exists or cannot be written
 */
export function writeNewFiles(folder: string, files: readonly NewFile[]): void {
  const taken = files.map(({ path }) => join(folder, path)).filter(pathExists);
  if (taken.length > 0) {
    const message = `this would overwrite ${taken.join(' and ')}`;
    throw new AssayError('bad-argument', message, 'Choose another name; nothing was written.');
  }
  const made: string[] = [];
  for (const file of files) {
    const path = join(folder, file.path);
    try {
      write(path, file, made);
    } catch (error) {
      for (const each of made) rmSync(each, { recursive: true, force: true });
      const wayOut = 'Go to a folder that you can write to, or choose another name; nothing was written.';
      throw new AssayError('bad-argument', `cannot write ${path}: ${messageOf(error)}`, wayOut, { cause: error });
    }
  }
}

/** @param made collects each folder and file as soon as it is created */
function write(path: string, { text, executable }: NewFile, made: string[]): void {
  const newFolder = makeFolder(dirname(path));
  if (newFolder !== undefined) made.push(newFolder);
  const descriptor = openSync(path, 'wx', executable ? 0o777 : 0o666);
  made.push(path);
  try {
    writeFileSync(descriptor, text);
  } finally {
    closeSync(descriptor);
  }
}
