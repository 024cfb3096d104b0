import { cpSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { execaSync } from 'execa';

/** Copies programs of this machine's /bin, with their libraries, into the folder from which an image is built. */
export function copyPrograms(names: readonly string[], root: string): void {
  const programs = names.map((name) => `/bin/${name}`);
  const libraries = execaSync('ldd', programs).stdout.match(/\/\S+(?= \()/g) ?? [];
  // The option `dereference` fails in Node 24.
  for (const path of new Set([...programs, ...libraries])) cpSync(realpathSync(path), join(root, path));
}
