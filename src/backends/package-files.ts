import { existsSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { invariant } from '../core/kernel/errors.js';

/** This package's folder, whether this file runs from `src/` or from `dist/src/`. */
export function packageFolder(): string {
  let folder = dirname(fileURLToPath(import.meta.url));
  while (!existsSync(join(folder, 'package.json'))) {
    invariant(folder !== dirname(folder), () => `no package.json above ${fileURLToPath(import.meta.url)}`);
    folder = dirname(folder);
  }
  return folder;
}

/** Whether Assay runs from its TypeScript sources (a checkout under tsx or vitest) and not as a built package. */
export function runsFromSource(): boolean {
  return import.meta.url.endsWith('.ts');
}

/**
 * The path of a script in `docker/`, relative to the current folder if it lies below it. Undefined if the script is
 * missing or this is not Linux.
 */
export function dockerScript(name: string): string | undefined {
  const path = join(packageFolder(), 'docker', name);
  if (process.platform !== 'linux' || !existsSync(path)) return undefined;
  const fromHere = relative(process.cwd(), path);
  return fromHere.startsWith('..') ? path : fromHere;
}
