import module from 'node:module';
import { type AssayModules, syncResolve } from './resolve-assay-hooks.js';

let registered = false;

/**
 * `module.registerHooks` exists from Node 22.15 and 23.5 on. Older versions need `module.register`, which Node 26
 * deprecates.
 */
interface SyncHooks {
  registerHooks?(hooks: { resolve: ReturnType<typeof syncResolve> }): void;
}

/**
 * Makes `import … from 'assay/plugin'` (and Assay's other public names) resolve to this installation of Assay in all
 * modules that are loaded from now on. So a plugin works in any folder, whether Assay is installed there, installed
 * globally, or run from a checkout.
 */
export function resolveAssayImports(): void {
  if (registered) return;
  registered = true;
  const url = (path: string) => new URL(path, import.meta.url).href;
  const modules: AssayModules = {
    assay: url('../../index.js'),
    'assay/plugin': url('../../systems/plugin/index.js'),
    'assay/systems': url('../../systems/index.js'),
    'assay/compose': url('../../run/catalogue/compose/index.js'),
    'assay/spec': url('../../conformance/spec/index.js'),
    'assay/linearizability-checker': url('../../checkers/linearizability-checker/standalone.js'),
  };
  const { registerHooks } = module as SyncHooks;
  if (registerHooks) registerHooks({ resolve: syncResolve(modules) });
  else module.register('./resolve-assay-hooks.js', import.meta.url, { data: modules });
}
