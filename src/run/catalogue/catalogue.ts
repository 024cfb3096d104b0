import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Backend } from '../../backends/cluster.js';
import { dockerBackend } from '../../backends/docker/backend.js';
import { packageFolder } from '../../backends/package-files.js';
import { processBackend } from '../../backends/process/backend.js';
import { noAbilities } from '../../backends/wrong-backend.js';
import { dependsOnOptions } from '../../core/contracts/adapter/by-options.js';
import { promiseDependsOnOptions } from '../../core/contracts/adapter/byzantine.js';
import type { Nemesis } from '../../core/contracts/nemesis.js';
import { areGuests, nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { Scenario } from '../../core/contracts/scenario.js';
import type { System } from '../../core/contracts/system.js';
import { type BackendTraits, traitsByName } from '../../core/contracts/traits.js';
import type { Workload } from '../../core/contracts/workload.js';
import { didYouMean } from '../../core/kernel/did-you-mean.js';
import { AssayError } from '../../core/kernel/errors.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { hasTrait } from '../../core/ports/fault-kinds.js';
import { simBackend } from '../../guests/sim-backend.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { playedNemeses } from '../../results/store/scripts.js';
import { workloadNamesOf } from '../../results/store/workload-choice.js';
import { givenBin } from './bin-option.js';
import { combinedWorkload } from './combined/combined-workload.js';
import { requireSharing } from './combined/sharing.js';
import { testCommands } from './commands-workload.js';
import { parseOptions } from './parse-options.js';
import {
  builtInFiles,
  type FileKind,
  fileOf,
  isBuiltInFile,
  isPartOfBuiltIn,
  isUsersPlugin,
  loadPlugin,
  originOf,
  PLUGIN_KINDS,
  type Plugin,
  type PluginKind,
  pluginFiles,
  SINGULAR_OF_KIND,
  scenarioFiles,
  stem,
  systemWithOptions,
} from './plugin-files.js';

export { originOf } from './plugin-files.js';

/** Everything that a run can use, by name. */
export interface Catalogue {
  readonly systems: ReadonlyMap<string, System>;
  readonly workloads: ReadonlyMap<string, Workload>;
  readonly nemeses: ReadonlyMap<string, Nemesis>;
  /** The user's scenarios. The built-in ones are in `src/scenarios`. Default: none. */
  readonly scenarios?: ReadonlyMap<string, Scenario>;
  readonly backends: ReadonlyMap<string, Backend>;
  /** Plugin files in the user's folder that failed to load. Default: none. */
  readonly broken?: readonly BrokenFile[];
}

export interface BrokenFile {
  readonly kind: FileKind;
  /**
   * The names that the file's plugin may have. They are removed from the catalogue, so that no other plugin is silently
   * used instead.
   */
  readonly names: readonly string[];
  readonly error: AssayError;
}

/** Paths of plugins, by their kind. */
export type PluginFiles = Readonly<Record<PluginKind, readonly string[]>>;

/** The broken files of each loaded map of plugins, for {@link findPlugin}. */
const brokenIn = new WeakMap<object, readonly BrokenFile[]>();

/** Builds a map that replaces `original` and inherits its broken files, so that {@link findPlugin} can still report them. */
export function replacePluginMap<T>(original: object, plugins: Iterable<readonly [string, T]>): Map<string, T> {
  const map = new Map(plugins);
  brokenIn.set(map, brokenIn.get(original) ?? []);
  return map;
}

/**
 * Loads Assay's own plugins and the user's: the default export of each file in `systems/`, `workloads/`, `nemeses/`
 * and `scenarios/` of `folder`. Both are loaded in the same way, so a user's plugin can do whatever a built-in one can. It also
 * overrides a built-in plugin of the same name. A file that fails to load is listed as `broken`, and blocks only the
 * commands that need it.
 *
 * @param folder undefined for Assay's own plugins alone
 * @param admits whether a file of the user's may be imported. Default: all may.
 */
export async function loadCatalogue(
  folder: string | undefined,
  admits: (file: string) => boolean = () => true,
): Promise<Catalogue> {
  const scenarios =
    folder === undefined ? [] : scenarioFiles(resolve(folder, 'scenarios')).filter((file) => admits(file));
  return catalogueOf((kind) => {
    const own = builtInFiles(kind);
    if (folder === undefined) return [...own.values()];
    // If `folder` is a checkout of Assay, its files are the sources of the built-in plugins. Skip them: those are
    // loaded from the build.
    const isSource = (file: string) => resolve(folder) === packageFolder() && own.has(stem(file));
    return [...own.values(), ...pluginFiles(resolve(folder, kind)).filter((file) => admits(file) && !isSource(file))];
  }, scenarios);
}

/**
 * A catalogue of these plugins alone.
 *
 * @throws AssayError `plugin`, naming the file, if it does not load or its default export is no such plugin
 */
export async function loadPluginFiles(files: PluginFiles): Promise<Catalogue> {
  return requireUnbroken(await catalogueOf((kind) => files[kind]));
}

async function catalogueOf(
  filesOf: (kind: PluginKind) => readonly string[],
  scenarios: readonly string[] = [],
): Promise<Catalogue> {
  // Load Assay's own first. A user's file installs hooks, which slow down all later imports.
  for (const kind of PLUGIN_KINDS) for (const file of filesOf(kind).filter(isBuiltInFile)) await loadPlugin(file, kind);
  const plugins = {
    systems: await loadKind<System>('systems', filesOf('systems')),
    workloads: await loadKind<Workload>('workloads', filesOf('workloads')),
    nemeses: await loadKind<Nemesis>('nemeses', filesOf('nemeses')),
    scenarios: await loadKind<Scenario>('scenarios', scenarios),
  };
  return {
    ...plugins,
    backends: new Map(BACKENDS.map((backend) => [backend.name, backend])),
    broken: Object.values(plugins).flatMap((map) => brokenIn.get(map) ?? []),
  };
}

/** Loads the plugins of one kind. A user's plugin overrides an earlier built-in one of the same name. */
async function loadKind<T extends Plugin>(kind: FileKind, files: readonly string[]): Promise<Map<string, T>> {
  const plugins = new Map<string, T>();
  const broken: BrokenFile[] = [];
  const failed = new Map<string, AssayError>();
  const defining = new Map<string, string>();
  for (const file of files) {
    try {
      const plugin = (await loadPlugin(file, kind)) as T;
      const { name } = plugin;
      const twin = defining.get(name);
      if (twin !== undefined) {
        const message = `${twin} and ${file} both define the ${SINGULAR_OF_KIND[kind]} "${name}"`;
        broken.push({ kind, names: [name], error: new AssayError('plugin', message, 'Rename one of them.') });
      }
      if (!isBuiltInFile(file)) defining.set(name, file);
      plugins.set(name, plugin);
    } catch (error) {
      if (!(error instanceof AssayError) || isBuiltInFile(file)) throw error;
      failed.set(file, error);
    }
  }
  for (const [file, error] of failed) {
    broken.push({ kind, names: namesIn(file).filter((name) => !defining.has(name)), error });
  }
  for (const name of broken.flatMap(({ names }) => names)) plugins.delete(name);
  brokenIn.set(plugins, broken);
  return plugins;
}

/** Guesses the name of a plugin without loading it: first its file's name, then those in its source text. */
export function namesIn(file: string): string[] {
  const text = tryOrUndefined(() => readFileSync(file, 'utf8')) ?? '';
  const named = text.matchAll(/\bname['"]?\s*[:=]\s*['"`]([\w -]+)['"`]/g);
  return [stem(file), ...[...named].map(([, name]) => name as string)];
}

/** @throws AssayError `plugin` if a file of one of these kinds is broken */
export function requireUnbroken(catalogue: Catalogue, kinds: readonly FileKind[] = PLUGIN_KINDS): Catalogue {
  const first = catalogue.broken?.find(({ kind }) => kinds.includes(kind));
  if (first) throw first.error;
  return catalogue;
}

/**
 * Requires that no workload, nemesis or scenario failed to load. Commands that use all of them call this, because they would
 * otherwise silently test less.
 *
 * @throws AssayError `plugin` if the file of one is broken
 */
export function requireCampaignPlugins(catalogue: Catalogue): void {
  requireUnbroken(catalogue, ['workloads', 'nemeses', 'scenarios']);
}

/** What a campaign chooses from for its runs. */
export type CampaignPlugin = Workload | Nemesis | Scenario;

/** The catalogue with only some of its workloads, nemeses and scenarios. */
export function withPlugins(catalogue: Catalogue, keeps: (plugin: CampaignPlugin) => boolean): Catalogue {
  const kept = <T extends CampaignPlugin>(all: ReadonlyMap<string, T>) =>
    replacePluginMap(
      all,
      [...all].filter(([, plugin]) => keeps(plugin)),
    );
  const { workloads, nemeses, scenarios } = catalogue;
  return {
    ...catalogue,
    workloads: kept(workloads),
    nemeses: kept(nemeses),
    ...(scenarios && { scenarios: kept(scenarios) }),
  };
}

/**
 * The traits that a backend declares. Falls back to a lookup by name if it declares none, or is known only from a
 * stored run.
 */
export function traitsOf(backend: string, { backends }: Pick<Catalogue, 'backends'>): BackendTraits {
  return backends.get(backend)?.traits ?? traitsByName(backend);
}

/**
 * The names of the plugins that a run uses.
 *
 * @param catalogue for a run that does not yet list the user's plugins: one of them may have a comma in its name
 */
export function pluginNamesOf(
  run: Pick<RunOptions, 'system' | 'workload' | 'nemeses' | 'schedule' | 'usersPlugins'>,
  catalogue?: Pick<Catalogue, 'workloads'>,
): Record<PluginKind, string[]> {
  const { system, workload } = run;
  const workloads = catalogue?.workloads.has(workload) ? [workload] : workloadNamesOf(run);
  return { systems: [system], workloads, nemeses: [...new Set(playedNemeses(run).map(({ name }) => name))] };
}

/**
 * The files from which another thread can load all that a run needs. Undefined if its backend or one of its plugins
 * exists only in memory.
 */
export function pluginFilesOf(options: RunOptions, catalogue: Catalogue): PluginFiles | undefined {
  if (!BACKENDS.some((backend) => backend === catalogue.backends.get(options.backend))) return undefined;
  const names = pluginNamesOf(options, catalogue);
  const system = catalogue.systems.get(options.system);
  const files: Record<PluginKind, string[]> = { systems: [], workloads: [], nemeses: [] };
  for (const kind of PLUGIN_KINDS) {
    for (const name of names[kind]) {
      // A system's own workload needs no file of its own: it is loaded with the system's file.
      if (kind === 'workloads' && system && ownWorkloadsOf(system).includes(findWorkload(system, name, catalogue)))
        continue;
      const plugin = catalogue[kind].get(name);
      const file = plugin && fileOf(plugin);
      if (file === undefined) return undefined;
      files[kind].push(file);
    }
  }
  return files;
}

/**
 * The Docker backend, except that it refuses a hosted system that the user wrote. The node program in the container
 * looks up protocols by the system's name and has only the built-in ones. It would silently run a built-in protocol of
 * the same name.
 */
const containers: Backend = {
  ...dockerBackend,
  async abilities(system, wanted, systemOptions) {
    const { hosted } = nodeTraitsOf(system);
    if (!hosted || !isUsersPlugin(system) || isPartOfBuiltIn(hosted, system.name)) {
      return dockerBackend.abilities(system, wanted, systemOptions);
    }
    const reason = `in containers, only Assay's built-in TypeScript protocols can run. Try --backend sim`;
    return noAbilities(reason);
  },
};

const BACKENDS: readonly Backend[] = [simBackend, containers, processBackend];

/**
 * Looks up a plugin or backend by its name.
 *
 * @throws AssayError `unknown-name`, with a suggestion, or `plugin` if its file is broken
 */
export function findPlugin<T>(what: string, name: string, from: ReadonlyMap<string, T>): T {
  const found = from.get(name);
  if (found !== undefined) return found;
  throw (
    brokenIn.get(from)?.find(({ names }) => names.includes(name))?.error ??
    new AssayError('unknown-name', `there is no ${what} "${name}"`, didYouMean(name, from.keys()))
  );
}

/**
 * Looks up a system, and computes those of its fields that depend on the options.
 *
 * @throws AssayError as {@link findPlugin} does; `bad-option` if a field depends on options that are not valid
 */
export function findSystem(
  run: { readonly system: string; readonly systemOptions?: RunOptions['systemOptions'] | undefined },
  { systems }: Pick<Catalogue, 'systems'>,
): System {
  const system = findPlugin('system', run.system, systems);
  const parse = () => parseOptions(`system ${system.name}`, system.options, run.systemOptions ?? {});
  const bin = givenBin(system, run.systemOptions);
  // Wrong options are reported when a run is planned.
  const options = dependsOnOptions(system) || bin ? parse() : promiseDependsOnOptions(system) && tryOrUndefined(parse);
  return options ? systemWithOptions(system, options, bin) : system;
}

/** The workloads that come with a system. */
export function ownWorkloadsOf({ ownWorkloads = [], testCommands: hasCommands }: System): readonly Workload[] {
  return hasCommands ? [testCommands, ...ownWorkloads] : ownWorkloads;
}

/**
 * Looks up a workload for this system: the user's of that name, or else the system's own, or else Assay's. Several
 * names with commas between them give one workload that runs them all.
 *
 * @throws AssayError as {@link findPlugin} does; `unsupported` if the named workloads cannot share a cluster
 */
export function findWorkload(system: System, name: string, catalogue: Catalogue): Workload {
  const workloads = workloadsByName(system, catalogue);
  if (workloads.has(name) || !name.includes(',')) return findPlugin('workload', name, workloads);
  const parts = name.split(',').map((each) => findPlugin('workload', each, workloads));
  const known = getOrAdd(combinations, workloads, () => new Map<string, Workload>());
  return getOrAdd(known, [name, system.workloadsRunAlone, system.leaderless, !system.ownWorkloads].join(), () => {
    requireSharing(parts, system);
    return combinedWorkload(parts);
  });
}

/** A hunt asks for a combination many times for each episode, and would compare its parts and compile its options each time. */
const combinations = new WeakMap<ReadonlyMap<string, Workload>, Map<string, Workload>>();

function workloadsByName(system: System, { workloads }: Catalogue): ReadonlyMap<string, Workload> {
  const ownWorkloads = ownWorkloadsOf(system);
  if (ownWorkloads.length === 0) return workloads;
  const broken = brokenIn.get(workloads)?.flatMap(({ names }) => names) ?? [];
  const own = ownWorkloads.filter((each) => !broken.includes(each.name)).map((each) => [each.name, each] as const);
  const others = [...workloads].filter(
    ([other, each]) => isUsersPlugin(each) || own.every(([taken]) => taken !== other),
  );
  return replacePluginMap(workloads, [...own, ...others]);
}

/** Whether this system's nodes run as guests (other people's code inside the simulator) on this backend. */
export function hasGuests(run: { readonly system: string; readonly backend: string }, catalogue: Catalogue): boolean {
  const system = catalogue.systems.get(run.system);
  return system !== undefined && areGuests(system, traitsOf(run.backend, catalogue));
}

/** Whether the name refers to one of Assay's own nemeses. Schedules know the options of only those. */
export function isBuiltInNemesis(name: string, { nemeses }: Catalogue): boolean {
  const nemesis = nemeses.get(name);
  return nemesis !== undefined && originOf(nemesis) === 'assay';
}

/** The nemeses that campaigns try one by one. Assay's own with only optional faults play just in drawn scenarios. */
export function usualNemeses({ nemeses }: Catalogue): Nemesis[] {
  const isOptional = (nemesis: Nemesis): boolean =>
    originOf(nemesis) === 'assay' &&
    nemesis.needs(nemesis.options.parse({})).every((kind) => hasTrait(kind, 'optional'));
  return [...nemeses.values()].filter((nemesis) => !nemesis.raftScript && !isOptional(nemesis));
}
