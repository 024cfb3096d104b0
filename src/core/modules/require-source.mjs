// Loads Assay's own TypeScript as CommonJS, in a checkout. Each guest has a thread, in which tsx would take a second.
import { createHash, randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { compileFunction } from 'node:vm';

const requirePackage = createRequire(import.meta.url);
const CACHE = fileURLToPath(new URL('../../../node_modules/.cache/assay-sources', import.meta.url));
const OPTIONS = {
  loader: 'ts',
  format: 'cjs',
  target: 'es2023',
  define: { 'import.meta.url': 'importMetaUrl' },
  supported: { 'dynamic-import': false },
};
const COMPILER = JSON.stringify([requirePackage('esbuild/package.json').version, OPTIONS]);

const loaded = new Map();

/** The exports of the TypeScript file at this absolute path. No imports may be circular. */
export function requireSource(filename) {
  if (!loaded.has(filename)) {
    const module = { exports: {} };
    const importOf = (specifier) =>
      specifier.startsWith('.')
        ? requireSource(join(filename, '..', specifier.replace(/js$/, 'ts')))
        : requirePackage(specifier);
    // In a block, because the source may declare a `module` of its own.
    const code = `'use strict';{${compile(readFileSync(filename, 'utf8'))}}`;
    const run = compileFunction(code, ['module', 'require', 'importMetaUrl'], { filename });
    run(module, importOf, pathToFileURL(filename).href);
    loaded.set(filename, module.exports);
  }
  return loaded.get(filename);
}

function compile(source) {
  const file = join(CACHE, createHash('sha256').update(COMPILER).update(source).digest('hex'));
  if (existsSync(file)) return readFileSync(file, 'utf8');
  const { code } = requirePackage('esbuild').transformSync(source, OPTIONS);
  try {
    const draft = `${file}.${randomUUID()}`;
    mkdirSync(CACHE, { recursive: true });
    writeFileSync(draft, code);
    renameSync(draft, file);
  } catch {
    // The checkout may be read-only, and the cache only saves time.
  }
  return code;
}
