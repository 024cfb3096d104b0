import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, extname, join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Backend } from '../../backends/cluster.js';
import { dockerBackend } from '../../backends/docker/backend.js';
import { packageFolder } from '../../backends/package-files.js';
import { simBackend } from '../../backends/sim/backend.js';
import type { Nemesis } from '../../contracts/nemesis.js';
import type { System } from '../../contracts/system.js';
import type { Workload } from '../../contracts/workload.js';
import { AssayError, messageOf } from '../../kernel/errors.js';
import type { RunOptions } from '../../store/run-record.js';
import { didYouMean } from '../did-you-mean.js';
import { resolveAssayImports } from './resolve-assay.js';

/** Everything that a run can use, by name. */
export interface Catalogue {
  readonly systems: ReadonlyMap<string, System>;
  readonly workloads: ReadonlyMap<string, Workload>;
  readonly nemeses: ReadonlyMap<string, Nemesis>;
  readonly backends: ReadonlyMap<string, Backend>;
}

const PLUGIN_KINDS = ['systems', 'workloads', 'nemeses'] as const;
type PluginKind = (typeof PLUGIN_KINDS)[number];

/** Folders of Assay's own plugins. The paths hold in `src` and in `dist/src`. */
const OWN_FOLDERS: Readonly<Record<PluginKind, string>> = {
  systems: fileURLToPath(new URL('../../systems', import.meta.url)),
  workloads: fileURLToPath(new URL('../../../workloads', import.meta.url)),
  nemeses: fileURLToPath(new URL('../../../nemeses', import.meta.url)),
};

/**
 * Loads Assay's own plugins and the user's: the default export of each file in `systems/`, `workloads/` and `nemeses/`
 * of `folder`. Both are loaded in the same way, so a user's plugin can do whatever Assay's own can.
 *
 * @throws AssayError `plugin`, naming the file, if it does not load or its default export is no such plugin
 */
export async function loadCatalogue(folder: string): Promise<Catalogue> {
  const filesOf = (kind: PluginKind): string[] => {
    const own = pluginFiles(OWN_FOLDERS[kind]);
    const ownNames = new Set(own.map(stem));
    // In a checkout of Assay, `folder` holds the sources of the plugins that `own` lists from the build.
    const isCheckout = resolve(folder) === packageFolder();
    return [...own, ...pluginFiles(resolve(folder, kind)).filter((file) => !(isCheckout && ownNames.has(stem(file))))];
  };
  return loadPluginFiles({ systems: filesOf('systems'), workloads: filesOf('workloads'), nemeses: filesOf('nemeses') });
}

/** Paths of plugins, by their kind. */
export type PluginFiles = Readonly<Record<PluginKind, readonly string[]>>;

/** The file of each loaded plugin. One that a program made or copied has none. */
const sources = new WeakMap<object, string>();

/** Whether a plugin is Assay's own, was found in the user's folder, or was made by a program. */
export function originOf(plugin: object): 'assay' | 'folder' | 'memory' {
  const file = sources.get(plugin);
  if (file === undefined) return 'memory';
  return Object.values(OWN_FOLDERS).includes(dirname(file)) ? 'assay' : 'folder';
}

/** The catalogue with only some of its workloads and nemeses. */
export function withPlugins(catalogue: Catalogue, keeps: (plugin: Workload | Nemesis) => boolean): Catalogue {
  return {
    ...catalogue,
    workloads: new Map([...catalogue.workloads].filter(([, plugin]) => keeps(plugin))),
    nemeses: new Map([...catalogue.nemeses].filter(([, plugin]) => keeps(plugin))),
  };
}

/**
 * The files from which another thread can load all that a run needs. Undefined if the run is not for Assay's own simulator,
 * or if one of its plugins exists only in memory.
 */
export function pluginFilesOf(options: RunOptions, catalogue: Catalogue): PluginFiles | undefined {
  if (catalogue.backends.get(options.backend) !== simBackend) return undefined;
  const names = {
    systems: [options.system],
    workloads: [options.workload],
    nemeses: options.nemeses.map(({ name }) => name),
  };
  const files: Record<PluginKind, string[]> = { systems: [], workloads: [], nemeses: [] };
  for (const kind of PLUGIN_KINDS) {
    for (const name of new Set(names[kind])) {
      const plugin = catalogue[kind].get(name);
      const file = plugin && sources.get(plugin);
      if (file === undefined) return undefined;
      files[kind].push(file);
    }
  }
  return files;
}

/**
 * A catalogue of these plugins alone.
 *
 * @throws AssayError `plugin`, as {@link loadCatalogue} does
 */
export async function loadPluginFiles(files: PluginFiles): Promise<Catalogue> {
  const plugins = { systems: new Map(), workloads: new Map(), nemeses: new Map() };
  for (const kind of PLUGIN_KINDS) {
    for (const file of files[kind]) {
      const plugin = await loadPlugin(file, kind);
      if (plugins[kind].has(plugin.name)) {
        throw new AssayError(
          'plugin',
          `${file} defines "${plugin.name}", but there is already a plugin of that name`,
          'Give it another name.',
        );
      }
      plugins[kind].set(plugin.name, plugin);
      sources.set(plugin, file);
    }
  }
  return {
    ...plugins,
    backends: new Map([simBackend, dockerBackend].map((backend) => [backend.name, backend])),
  };
}

function pluginFiles(folder: string): string[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder)
    .filter((file) => ['.ts', '.mts', '.js', '.mjs'].includes(extname(file)) && !/\.(d|test)\.m?ts$/.test(file))
    .sort()
    .map((file) => join(folder, file));
}

/** File name without folder and extension. */
function stem(file: string): string {
  return basename(file, extname(file));
}

async function loadPlugin(path: string, kind: PluginKind): Promise<{ name: string }> {
  let module: { default?: unknown };
  try {
    module = await importModule(path);
  } catch (error) {
    throw new AssayError(
      'plugin',
      `${path} does not load: ${messageOf(error)}`,
      'Fix the file, or move it out of this folder.',
      {
        cause: error,
      },
    );
  }
  const plugin = module.default;
  const shape = { systems: 'client', workloads: 'create', nemeses: 'next' }[kind];
  const call = { systems: 'defineSystem', workloads: 'defineWorkload', nemeses: 'defineNemesis' }[kind];
  if (typeof plugin !== 'object' || plugin === null || !('name' in plugin) || !(shape in plugin)) {
    throw new AssayError(
      'plugin',
      `${path} has no default export made by ${call}`,
      `Write: import { ${call} } from 'assay/plugin'; export default ${call}({ … });`,
    );
  }
  return plugin as { name: string };
}

/**
 * Loads TypeScript too, so that a plugin needs no build. When Assay runs from its sources, tsx or vitest does so already.
 */
async function importModule(path: string): Promise<{ default?: unknown }> {
  const url = pathToFileURL(path).href;
  if (import.meta.url.endsWith('.ts')) return import(url);
  // Assay's own plugins find `assay/plugin` in their own package. The hooks cost a thread, and time for every import.
  if (!Object.values(OWN_FOLDERS).includes(dirname(path))) resolveAssayImports();
  // Loads the compiler, which takes long, only if there is a plugin in TypeScript.
  if (/\.m?ts$/.test(path)) await import('../../typescript/index.js');
  return import(url);
}

/**
 * Looks up a plugin or backend by its name.
 *
 * @throws AssayError `unknown-name`, with a suggestion
 */
export function find<T>(what: string, name: string, from: ReadonlyMap<string, T>): T {
  const found = from.get(name);
  if (found === undefined) {
    throw new AssayError('unknown-name', `there is no ${what} "${name}"`, didYouMean(name, from.keys()));
  }
  return found;
}
