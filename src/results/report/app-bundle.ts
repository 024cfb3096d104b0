import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { AssayError } from '../../core/kernel/errors.js';
import { getOrAdd } from '../../core/kernel/maps.js';

/** The programs that run in the pages: the timeline of a report, and the filter of the results list. */
export type AppName = 'report' | 'list';

const bundled = new Map<AppName, Promise<string>>();

/**
 * A page's program as one script. In a built Assay, the script lies next to this file. When Assay runs from its
 * sources, this function bundles the script, with the same options as `.tooling/bundle.mjs`.
 *
 * @throws AssayError `harness` if the build lacks the script
 */
export function appScript(name: AppName): Promise<string> {
  return getOrAdd(bundled, name, () => (import.meta.url.endsWith('.ts') ? bundle(name) : load(name)));
}

async function load(name: AppName): Promise<string> {
  const file = fileURLToPath(new URL(`./app/${name}.js`, import.meta.url));
  try {
    return await readFile(file, 'utf8');
  } catch (error) {
    throw new AssayError(
      'harness',
      `the JavaScript file for HTML reports is missing: ${file}`,
      'Build again with `npm run build`.',
      {
        cause: error,
      },
    );
  }
}

async function bundle(name: AppName): Promise<string> {
  const { build } = await import('esbuild');
  const result = await build({
    entryPoints: [fileURLToPath(new URL(`./app/${name}.ts`, import.meta.url))],
    bundle: true,
    minify: true,
    format: 'iife',
    target: 'es2022',
    charset: 'utf8',
    write: false,
  });
  return result.outputFiles[0]?.text ?? '';
}
