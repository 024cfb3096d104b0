import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { execaSync } from 'execa';

/** Copies programs of this machine's /bin, with their libraries, into the folder from which an image is built. */
export function copyPrograms(names: readonly string[], root: string): void {
  const programs = names.map((name) => `/bin/${name}`);
  const libraries = execaSync('ldd', programs).stdout.match(/\/\S+(?= \()/g) ?? [];
  for (const path of new Set([...programs, ...libraries])) cpSync(path, join(root, path), { dereference: true });
}
