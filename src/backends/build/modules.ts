import { realpathSync } from 'node:fs';
import { basename, join } from 'node:path';
import { getOrAdd } from '../../core/kernel/maps.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { ImportedFiles } from '../../core/modules/imported-files.js';
import { isFile } from '../../core/reading/files.js';

/**
 * The files that modules of JavaScript or TypeScript may load, with themselves: each by its path, or by that of its package.
 *
 * @param packages `manifest`: an installed package's `package.json` stands for all its files, which is much cheaper
 */
export function importedModulesOf(
  mains: string | readonly string[],
  packages: 'whole' | 'manifest',
): Map<string, string[]> {
  const found = new Map<string, string[]>();
  const add = (path: string): string | undefined => {
    const real = tryOrUndefined(() => realpathSync.native(path));
    if (real === undefined) return undefined;
    const [installed] = /^.*\/node_modules\/(@[^/]+\/)?[^/]+/.exec(real) ?? [];
    if (installed === real && packages === 'manifest') return void found.set(real, [join(real, 'package.json')]);
    // The project's own manifest changes with Assay's version.
    if (!isFile(real) || (!installed && basename(real) === 'package.json')) return real;
    const files = getOrAdd(found, installed ?? real, () => []);
    if (!files.includes(real)) files.push(real);
    return real;
  };
  const imported = new ImportedFiles({ add });
  for (const main of [mains].flat()) imported.addModule(main);
  return found;
}
