import { isAbsolute } from 'node:path';
import { pathToFileURL } from 'node:url';

/** Imports a module. It may be TypeScript, so a model needs no build. */
export async function importModule(module: string): Promise<Readonly<Record<string, unknown>>> {
  const specifier = isAbsolute(module) ? pathToFileURL(module).href : module;
  if (!/\.m?ts$/.test(specifier)) return import(specifier);
  if (import.meta.url.endsWith('.ts')) {
    // Assay itself runs from its sources, in a checkout, so load the module with tsx.
    const { tsImport } = await import('tsx/esm/api');
    return tsImport(specifier, import.meta.url);
  }
  await import('../../core/typescript/index.js');
  return import(specifier);
}
