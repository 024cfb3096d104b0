import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { resolveAssayImports } from './resolve-assay.js';

interface ImportOptions {
  /** Whether the file is one of Assay's own. */
  readonly isBuiltIn?: boolean;
  /** Whether a `.js` file with a default export is an ES module, whatever its package says. */
  readonly asModule?: boolean;
}

/**
 * Imports a plugin or a specification. Loads TypeScript too, so that neither needs a build. When Assay runs from its
 * sources, tsx or vitest does so already.
 */
export async function importModule(path: string, options: ImportOptions = {}): Promise<{ default?: unknown }> {
  const url = pathToFileURL(path).href;
  if (import.meta.url.endsWith('.ts')) return import(url);
  // Assay's own plugins find `assay/plugin` in their own package. The hooks cost a thread, and time for every import.
  if (!options.isBuiltIn) resolveAssayImports();
  // Loads the compiler, which takes long, only if there is a plugin in TypeScript.
  if (/\.m?ts$/.test(path)) await import('../typescript/index.js');
  // Older versions of Node take such a file for CommonJS, unless a package.json says otherwise.
  const isModule = options.asModule && path.endsWith('.js') && /^export default /m.test(readFileSync(path, 'utf8'));
  return import(isModule ? `${url}?module` : url);
}
