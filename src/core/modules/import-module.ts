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
 * Imports a plugin or a specification. It can load TypeScript, so neither needs a build. When Assay runs from its
 * sources, tsx or vitest already compiles TypeScript.
 */
export async function importModule(path: string, options: ImportOptions = {}): Promise<Record<string, unknown>> {
  const url = pathToFileURL(path).href;
  if (import.meta.url.endsWith('.ts')) return import(url);
  // Built-in plugins find `assay/plugin` in their own package, so they skip the hooks, which cost a thread and slow
  // down every import.
  if (!options.isBuiltIn) resolveAssayImports();
  // The compiler is slow to load, so load it only for a plugin in TypeScript.
  if (/\.m?ts$/.test(path)) await import('../typescript/index.js');
  // Mark a `.js` file with a default export as an ES module (`?module`). Older versions of Node would treat it as
  // CommonJS, unless a package.json says otherwise.
  const isModule = options.asModule && path.endsWith('.js') && /^export default /m.test(readFileSync(path, 'utf8'));
  return import(isModule ? `${url}?module` : url);
}
