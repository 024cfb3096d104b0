import { CRASHES_CHECK } from '../../checkers/nodes/crashes/crashes.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { RunOptions, RunRecord } from '../../results/store/run-record.js';
import type { UsersPlugin } from '../../results/store/users-plugins.js';
import { type Catalogue, pluginNamesOf, replacePluginMap } from './catalogue.js';
import {
  builtInFiles,
  isUsersPlugin,
  loadPlugin,
  PLUGIN_KINDS,
  type Plugin,
  type PluginKind,
  SINGULAR_OF_KIND,
} from './plugin-files.js';

/**
 * Plugin names by kind. A name may refer to a built-in plugin or to a user's. So a stored result records which of its
 * plugins were the user's, and commands that read or resume the result load the same ones.
 */

type Names = Partial<Record<PluginKind, Iterable<string>>>;

/** Those of the named plugins that the user wrote. */
export function usersPluginsAmong(names: Names, catalogue: Catalogue): UsersPlugin[] {
  return PLUGIN_KINDS.flatMap((kind) =>
    [...new Set(names[kind])].flatMap((name) => {
      const plugin = catalogue[kind].get(name);
      return plugin && isUsersPlugin(plugin) ? [usersPlugin(kind, name)] : [];
    }),
  );
}

/**
 * The field `usersPlugins` for the record of a search. It lists the system if the user wrote it, and is absent
 * otherwise.
 */
export function usersSystem(name: string, catalogue: Catalogue): { usersPlugins?: UsersPlugin[] } {
  const usersPlugins = usersPluginsAmong({ systems: [name] }, catalogue);
  return usersPlugins.length > 0 ? { usersPlugins } : {};
}

function usersPlugin(kind: PluginKind, name: string): UsersPlugin {
  return { kind: SINGULAR_OF_KIND[kind], name, ...(builtInFiles(kind).has(name) && { replacesBuiltIn: true }) };
}

/** All of the user's plugins in the catalogue. */
export function usersPluginsOf(catalogue: Catalogue): UsersPlugin[] {
  return usersPluginsAmong(Object.fromEntries(PLUGIN_KINDS.map((kind) => [kind, catalogue[kind].keys()])), catalogue);
}

/** Restores the built-in plugins that the user's plugins override, except where `stays` keeps the user's. */
export async function withBuiltIns(
  catalogue: Catalogue,
  stays: (kind: PluginKind, name: string) => boolean,
): Promise<Catalogue> {
  let restored = catalogue;
  for (const kind of PLUGIN_KINDS) {
    const plugins = new Map<string, Plugin>(catalogue[kind]);
    const broken = catalogue.broken?.flatMap((file) => (file.kind === kind ? file.names : [])) ?? [];
    const displaced = [...builtInFiles(kind)].filter(([name]) => {
      const plugin = plugins.get(name);
      return (plugin ? isUsersPlugin(plugin) : broken.includes(name)) && !stays(kind, name);
    });
    if (displaced.length === 0) continue;
    for (const [name, file] of displaced) plugins.set(name, await loadPlugin(file, kind));
    // Restore the built-in order too: a campaign's plan depends on the order of the nemeses.
    const order = [...builtInFiles(kind).keys(), ...plugins.keys()];
    const sorted = [...plugins].sort(([left], [right]) => order.indexOf(left) - order.indexOf(right));
    restored = { ...restored, [kind]: replacePluginMap(catalogue[kind], sorted) };
  }
  return restored;
}

/**
 * A catalogue in which each name resolves to the same plugin as it did for a stored result.
 *
 * @param what the result, for the error: its id or its file
 * @param used the user's plugins that the result lists
 * @throws AssayError `not-found` if one of them is missing and only the built-in plugin of its name exists
 */
export function catalogueFor(
  what: string,
  used: readonly UsersPlugin[] | undefined,
  all: Catalogue,
): Promise<Catalogue> {
  const wasUsers = (kind: PluginKind, name: string) =>
    used?.some((plugin) => plugin.kind === SINGULAR_OF_KIND[kind] && plugin.name === name) === true;
  for (const kind of PLUGIN_KINDS) {
    for (const [name, plugin] of all[kind]) {
      if (!wasUsers(kind, name) || isUsersPlugin(plugin)) continue;
      throw new AssayError(
        'not-found',
        `${what} used a user-defined ${SINGULAR_OF_KIND[kind]} "${name}", not the built-in one of that name`,
        `Run the command in the project that has this plugin in ${kind}/.`,
      );
    }
  }
  return withBuiltIns(all, wasUsers);
}

/** {@link catalogueFor}, applied to a stored run. */
export function catalogueForRun(record: RunRecord, all: Catalogue): Promise<Catalogue> {
  return catalogueFor(record.id, storedOptions(record).usersPlugins, all);
}

/** Like {@link catalogueForRun}, for judging the run again. Judging needs no nemeses, so they may be missing. */
export function catalogueForJudging(record: RunRecord, all: Catalogue): Promise<Catalogue> {
  const used = storedOptions(record).usersPlugins?.filter(({ kind }) => kind !== 'nemesis');
  return catalogueFor(record.id, used, all);
}

/** The built-in plugins of Assay's first version, whose runs had no `crashes` check. See {@link storedOptions}. */
const FIRST_PLUGINS: Readonly<Record<PluginKind, readonly string[]>> = {
  systems: ['etcd', 'pbft', 'raft'],
  workloads: ['append', 'register', 'transfer'],
  nemeses: ['byzantine', 'clock', 'kill', 'packet', 'partition', 'pause', 'power'],
};

/**
 * The options of a stored run. Runs from the first version do not list the user's plugins, so any plugin that Assay
 * lacked then is taken to be the user's.
 */
export function storedOptions({ options, finished, checks }: RunRecord): RunOptions {
  if (options.usersPlugins || !finished || checks.some(({ checker }) => checker === CRASHES_CHECK)) return options;
  const names = pluginNamesOf(options);
  const usersPlugins = PLUGIN_KINDS.flatMap((kind) =>
    names[kind].filter((name) => !FIRST_PLUGINS[kind].includes(name)).map((name) => usersPlugin(kind, name)),
  );
  return usersPlugins.length > 0 ? { ...options, usersPlugins } : options;
}
