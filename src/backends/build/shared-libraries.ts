import { readFileSync } from 'node:fs';
import { execa } from 'execa';
import { getOrAdd } from '../../core/kernel/maps.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { cachedByFiles } from '../../core/modules/disk-cache.js';
import { memoizeByFile } from './file-hashes.js';

const linked = memoizeByFile(() => new Map<string, Promise<string[]>>());

/** The shared libraries that a binary is linked to. A static program or a script has none. */
export function librariesOf(binary: string, searchPath = ''): Promise<string[]> {
  return getOrAdd(linked(binary), searchPath, async () => {
    const env = { LD_LIBRARY_PATH: searchPath, LD_PRELOAD: '' };
    const { stdout = '' } = await execa('ldd', [binary], { env, reject: false, cleanup: false });
    return [...stdout.matchAll(/(\/.+) \(0x/g)].map(([, path]) => path as string);
  });
}

/** The strings in a binary that name a shared library, which it may pass to `dlopen`. */
export const librariesNamedIn: (binary: string) => string[] = memoizeByFile(
  (binary) =>
    tryOrUndefined(() => cachedByFiles(['named libraries', binary], [binary], () => namesIn(readFileSync(binary)))) ??
    [],
);

function namesIn(bytes: Buffer): string[] {
  const names = new Set<string>();
  for (let at = bytes.indexOf('.so\0'); at >= 0; at = bytes.indexOf('.so\0', at + 1)) {
    const name = /[\w./+-]+$/.exec(bytes.toString('latin1', Math.max(0, at - 255), at))?.[0];
    if (name) names.add(`${name}.so`);
  }
  return [...names];
}
