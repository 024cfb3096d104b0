import type { InitializeHook, ResolveFnOutput, ResolveHook, ResolveHookContext } from 'node:module';

/** URL of each public module of this Assay, by the name that plugins import. */
export type AssayModules = Readonly<Record<string, string>>;

/** Passed in through {@link initialize}, because older versions of Node run these hooks in a separate thread. */
let assayModules: AssayModules = {};

export const initialize: InitializeHook<AssayModules> = (modules) => {
  assayModules = modules;
};

export const resolve: ResolveHook = async (specifier, context, nextResolve) =>
  assayModule(assayModules, specifier) ?? asModule(await nextResolve(specifier, context));

/** The same hook for newer versions of Node, which call it synchronously in the importing thread. */
export function syncResolve(modules: AssayModules) {
  return (
    specifier: string,
    context: ResolveHookContext,
    nextResolve: (specifier: string, context: ResolveHookContext) => ResolveFnOutput,
  ): ResolveFnOutput => assayModule(modules, specifier) ?? asModule(nextResolve(specifier, context));
}

function assayModule(modules: AssayModules, specifier: string): ResolveFnOutput | undefined {
  const url = modules[specifier];
  return url === undefined ? undefined : { url, format: 'module', shortCircuit: true };
}

/** Treats a plugin's TypeScript as an ES module, even if no package.json says so. */
function asModule(resolved: ResolveFnOutput): ResolveFnOutput {
  const isPlugin = /^file:.*\.ts(\?|$)/.test(resolved.url) && !resolved.url.includes('/node_modules/');
  return isPlugin || resolved.url.endsWith('.js?module') ? { ...resolved, format: 'module' } : resolved;
}
