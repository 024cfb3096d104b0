import { relative, resolve } from 'node:path';
import { didYouMean } from '../../core/kernel/did-you-mean.js';
import { AssayError } from '../../core/kernel/errors.js';
import { type Catalogue, loadCatalogue, namesIn, requireUnbroken } from './catalogue.js';
import { PLUGIN_KINDS, pluginFiles, scenarioFiles, stem } from './plugin-files.js';

/**
 * Assay's own plugins, and only those files of `folder` that the user names. The others are not imported, so their code does
 * not run.
 *
 * @param names names of files without their extensions, or their paths; `all` or `none`
 * @throws AssayError `unknown-name` if no file has one of the names, `plugin` if a named file is broken
 */
export async function loadNamedPlugins(folder: string, names: readonly string[]): Promise<Catalogue> {
  const files = PLUGIN_KINDS.flatMap((kind) => pluginFiles(resolve(folder, kind)));
  const named = names.flatMap((name) => {
    const found = files.filter((file) => stem(file) === name || file === resolve(folder, name));
    if (found.length > 0 || name === 'none') return found;
    if (name === 'all') return files;
    throw new AssayError(
      'unknown-name',
      `--plugins names "${name}", but ${PLUGIN_KINDS.map((kind) => `${kind}/`).join(', ')} have no such file`,
      didYouMean(name, [...files.map((file) => relative(folder, file)), 'all', 'none']),
    );
  });
  return requireUnbroken(await loadCatalogue(folder, (file) => named.includes(file)));
}

/** For each plugin file of `folder`, the names that its plugin may have. No file is imported. */
export function guessPluginNames(folder: string): Map<string, string[]> {
  const files = PLUGIN_KINDS.flatMap((kind) => pluginFiles(resolve(folder, kind)));
  return new Map([...files, ...scenarioFiles(resolve(folder, 'scenarios'))].map((file) => [file, namesIn(file)]));
}
