// Finds what was left out of an archive on the machine that opens it.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { AssayError, messageOf } from '../../../core/kernel/errors.js';
import { isFile, isFolder } from '../../../core/reading/files.js';
import { shownFile } from './left-out.js';
import type { Manifest } from './manifest.js';

/** Contents by their names in the archive. */
export type SuppliedFiles = ReadonlyMap<string, Buffer>;

/**
 * Reads the files that were left out from the user's folder. A file may lie there at its whole path, or at any end of it,
 * such as `tls/key.pem` or `key.pem`.
 *
 * @throws AssayError `bad-argument`, naming all files and variables that the run needs and the user has not supplied
 */
export function suppliedFiles(archive: string, { leftOut, project }: Manifest, folder?: string): SuppliedFiles {
  if (folder !== undefined && !isFolder(folder))
    throw new AssayError('bad-argument', `--secrets: ${folder} is not a folder`, 'Name the folder that has the files.');
  const { files = [], variables = [] } = leftOut ?? {};
  const supplied = new Map<string, Buffer>();
  const missing: string[] = [];
  for (const { part, path, kind, isNeeded } of files) {
    const names = path.split('/').filter((name) => name !== '..');
    // An end that two files share would give one of them the other's content.
    const isOwn = (end: string): boolean =>
      !files.some((other) => other.path !== path && other.path.endsWith(`/${end}`));
    const ends = names
      .map((_, at) => names.slice(at).join('/'))
      .filter((end) => isOwn(end) || `${project}/${end}` === path);
    const found = folder === undefined ? undefined : ends.map((end) => join(folder, end)).find(isFile);
    if (found !== undefined) supplied.set(part + path, contentOf(found));
    else if (isNeeded) missing.push(`${shownFile(part, path, project)} (${kind})`);
  }
  const unset = variables.filter((name) => process.env[name] === undefined);
  if (missing.length + unset.length === 0) return supplied;
  const waysOut = [
    ...(missing.length > 0
      ? ['Put the files into a folder, and pass --secrets FOLDER. A checkout that has them will do.']
      : []),
    ...(unset.length > 0 ? ['Set the variables.'] : []),
  ];
  throw new AssayError(
    'bad-argument',
    [`the run needs what was left out of ${archive}:`, ...missing, ...unset.map((name) => `the variable ${name}`)].join(
      '\n  ',
    ),
    waysOut.join(' '),
  );
}

function contentOf(file: string): Buffer {
  try {
    return readFileSync(file);
  } catch (cause) {
    throw new AssayError(
      'bad-argument',
      `--secrets: cannot read ${file}: ${messageOf(cause)}`,
      'Check its permissions.',
      { cause },
    );
  }
}
