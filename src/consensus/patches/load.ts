import { createRequire } from 'node:module';
import { compileFunction } from 'node:vm';
import * as errors from '../../core/kernel/errors.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { compiledModules, importedFile, type ModuleCodeLookup } from './compiled-modules.js';
import { tookEffect } from './effects.js';

/**
 * Modules that are not loaded again for a patch. Assay recognises errors by their class, so patched code must throw the
 * same classes.
 */
const SHARED: Readonly<Record<string, object>> = { 'src/core/kernel/errors.ts': errors };

/** A module whose code has run. */
interface Instance {
  readonly code: string;
  /** The exports that it has imported, by file. */
  readonly imports: ReadonlyMap<string, object>;
  readonly exports: object;
}

/** By file. Patches share a module if its code and its imports are the same, because V8 would optimize each copy anew. */
const instances = new Map<string, Instance[]>();

/** For each patch that this thread has used: the function that returns the exports of a module. */
const loaders = new Map<string, (file: string) => object>();

/**
 * The exports of a module, after a patch has changed it or the modules that it imports. The correct modules stay as they are,
 * so nodes with and without the patch can run side by side. A thread loads each module at most once for each patch.
 *
 * @param correct exports of the correct module, which are the result if there is no patch
 * @param file the module's source, from the root of the package
 * @example
 * patched({ createRaft }, 'src/consensus/raft/index.ts', patch).createRaft(context);
 */
export function loadPatched<Exports extends object>(
  correct: Exports,
  file: string,
  patch: string | undefined,
): Exports {
  if (patch === undefined) return correct;
  const load = loaders.get(patch) ?? loaderOf(compiledModules(patch));
  loaders.set(patch, load);
  return load(file) as Exports;
}

function loaderOf(codeOf: ModuleCodeLookup): (file: string) => object {
  const modules = new Map(Object.entries(SHARED));
  const load = (file: string): object =>
    getOrAdd(modules, file, () => {
      const code = codeOf(file);
      const earlier = getOrAdd(instances, file, () => []);
      const same = earlier.find(
        (each) => each.code === code && [...each.imports].every(([path, exports]) => load(path) === exports),
      );
      if (same) return same.exports;
      const instance = instantiate(file, code, load);
      earlier.push(instance);
      return instance.exports;
    });
  return load;
}

function instantiate(file: string, code: string, load: (file: string) => object): Instance {
  const module = { exports: {} };
  const imports = new Map<string, object>();
  const importOf = (specifier: string): unknown => {
    if (!specifier.startsWith('.')) return createRequire(import.meta.url)(specifier);
    const path = importedFile(file, specifier);
    return getOrAdd(imports, path, () => load(path));
  };
  const filename = `/patched/${file.replace(/\.ts$/, '.js')}`;
  const run = compileFunction(`'use strict';${code}`, ['module', 'require', 'tookEffect'], { filename });
  run(module, importOf, tookEffect);
  // Copy the exports: the compiler defines them as getters, and plain properties are faster. All exports are set by
  // now, because no imports are circular.
  return { code, imports, exports: { ...module.exports } };
}
