import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, extname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { withOptions } from '../../core/contracts/adapter/by-options.js';
import { withRoomForTraitors } from '../../core/contracts/adapter/byzantine.js';
import type { System } from '../../core/contracts/system.js';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import { importModule } from '../../core/modules/import-module.js';
import { defineSystem, type SystemDefinition } from '../../systems/plugin/define-system.js';
import { withBinOption, withProgram } from './bin-option.js';
import { requireScenario } from './check-scenario.js';

/** The kinds of plugins that a run uses, named as their folders are. */
export const PLUGIN_KINDS = ['systems', 'workloads', 'nemeses'] as const;
export type PluginKind = (typeof PLUGIN_KINDS)[number];

/** The kinds of a user's files. No run and no stored result needs a scenario: its steps are drawn into nemeses. */
export type FileKind = PluginKind | 'scenarios';

export const SINGULAR_OF_KIND = {
  systems: 'system',
  workloads: 'workload',
  nemeses: 'nemesis',
  scenarios: 'scenario',
} as const;

export interface Plugin {
  readonly name: string;
}

/** Folders of Assay's own plugins. The paths hold in `src` and in `dist/src`. */
const OWN_FOLDERS: Readonly<Record<PluginKind, string>> = {
  systems: fileURLToPath(new URL('../../systems', import.meta.url)),
  workloads: fileURLToPath(new URL('../../../workloads', import.meta.url)),
  nemeses: fileURLToPath(new URL('../../../nemeses', import.meta.url)),
};

/** The one built-in system that reads files, which nothing in `src/systems` may. */
const COMPOSE_FILE = fileURLToPath(new URL(`./compose/compose${extname(import.meta.url)}`, import.meta.url));

const listed: Partial<Record<PluginKind, ReadonlyMap<string, string>>> = {};

/** The files of Assay's own plugins by name. Each is named after its plugin. */
export function builtInFiles(kind: PluginKind): ReadonlyMap<string, string> {
  listed[kind] ??= new Map(
    [...pluginFiles(OWN_FOLDERS[kind]), ...(kind === 'systems' ? [COMPOSE_FILE] : [])]
      .map((file) => [stem(file), file] as const)
      .filter(([name]) => name !== 'index'),
  );
  return listed[kind];
}

export function pluginFiles(folder: string): string[] {
  if (!existsSync(folder) || !statSync(folder).isDirectory()) return [];
  return readdirSync(folder)
    .filter((file) => ['.ts', '.mts', '.js', '.mjs'].includes(extname(file)) && !/\.(d|test)\.m?ts$/.test(file))
    .sort()
    .map((file) => join(folder, file));
}

/** Many projects have a folder `scenarios/` for something else. Its scripts must not run, so the text of a file decides. */
export function scenarioFiles(folder: string): string[] {
  return (tryOrUndefined(() => pluginFiles(folder)) ?? []).filter((file) => {
    // Without its zero bytes, a file in UTF-16 is found too, and then reported as broken.
    const text = tryOrUndefined(() => readFileSync(file, 'utf8').replaceAll('\0', '')) ?? '';
    return /\bdefineScenario\b/.test(text) && /['"]assay\b/.test(text);
  });
}

/** File name without folder and extension. */
export function stem(file: string): string {
  return basename(file, extname(file));
}

/** Each plugin that was loaded, with its file. */
const sources = new Map<object, string>();

/** Each system that a file exports, with the options that Assay adds. */
const offered = new WeakMap<Plugin, System>();

/** The system from which {@link systemWithOptions} made a copy. */
const originals = new WeakMap<object, object>();

/** The system as it is with these parsed options, and with `--bin`. It counts as coming from the same file. */
export function systemWithOptions(system: System, options: unknown, bin?: string): System {
  const computed = withRoomForTraitors(withOptions(system, options), options);
  const copy = bin === undefined ? computed : withProgram(computed, bin);
  if (copy !== system) originals.set(copy, originals.get(system) ?? system);
  return copy;
}

/** The file from which the plugin was loaded. Undefined for a plugin that was created or copied programmatically. */
export function fileOf(plugin: object): string | undefined {
  return sources.get(originals.get(plugin) ?? plugin);
}

/** Whether a plugin is built in, was found in the user's folder, or was created programmatically. */
export function originOf(plugin: object): 'assay' | 'folder' | 'memory' {
  const file = fileOf(plugin);
  if (file === undefined) return 'memory';
  return isBuiltInFile(file) ? 'assay' : 'folder';
}

/**
 * Whether the user wrote the plugin. A programmatic copy of a built-in one, such as `{ ...raft, defaultNodes: 3 }`,
 * does not count.
 */
export function isUsersPlugin(plugin: Plugin): boolean {
  const origin = originOf(plugin);
  if (origin !== 'memory') return origin === 'folder';
  return !Object.values(plugin).some((part) => typeof part === 'function' && isPartOfBuiltIn(part, plugin.name));
}

/** Whether this function or object is a member of the built-in plugin with this name. */
export function isPartOfBuiltIn(part: unknown, name: string): boolean {
  return [...sources].some(
    ([plugin, file]) => stem(file) === name && isBuiltInFile(file) && Object.values(plugin).includes(part),
  );
}

/** @throws AssayError `plugin`, naming the file, if it does not load or its default export is no such plugin */
export async function loadPlugin(path: string, kind: FileKind): Promise<Plugin> {
  for (const [plugin, file] of sources) if (file === path) return plugin as Plugin;
  let exported: unknown;
  try {
    exported = (await importModule(path, { isBuiltIn: isBuiltInFile(path) })).default;
    // An adapter may export a plain object.
    if (kind === 'systems' && ['node', 'client'].some((field) => field in Object(exported)))
      exported = defineSystem(exported as SystemDefinition);
  } catch (error) {
    const wayOut = (error instanceof AssayError && error.wayOut) || 'Fix the file, or move it out of this folder.';
    throw new AssayError('plugin', `${path} does not load: ${messageOf(error)}`, wayOut, { cause: error });
  }
  const written = kind === 'scenarios' ? asScenario(exported, path) : asPlugin(exported, path, kind);
  const plugin = kind === 'systems' ? getOrAdd(offered, written, () => withBinOption(written as System)) : written;
  // Keep the first file: a user's file may re-export a built-in plugin, which still counts as built in.
  for (const each of [plugin, written]) if (!sources.has(each)) sources.set(each, path);
  return plugin;
}

/** The members that every plugin must have, with their types, because every command reads them. */
const MEMBERS = {
  systems: { client: 'function', offers: 'object', node: 'object' },
  workloads: { create: 'function', needs: 'object' },
  nemeses: { next: 'function', needs: 'function' },
} as const;

/** The right form of the members whose type is easy to guess wrongly. */
const EXAMPLES: Readonly<Record<PluginKind, Readonly<Record<string, string>>>> = {
  systems: { options: 'z.object({})' },
  workloads: { options: 'z.object({})', needs: "['read', 'write']" },
  nemeses: { options: 'z.object({})', needs: "() => ['cut']" },
};

function asPlugin(exported: unknown, path: string, kind: PluginKind): Plugin {
  const call = { systems: 'defineSystem', workloads: 'defineWorkload', nemeses: 'defineNemesis' }[kind];
  const members: Record<string, unknown> = Object(exported);
  const lacking = Object.entries({ name: 'string', ...MEMBERS[kind] }).flatMap(([member, type]) =>
    typeof members[member] === type ? [] : [member],
  );
  if (!('shape' in Object(members.options))) lacking.push('options');
  if (lacking.length === 0) return exported as Plugin;
  const [wrong = ''] = lacking.filter((member) => Object.hasOwn(EXAMPLES[kind], member));
  if (!lacking.includes('name') && members[wrong] !== undefined)
    throw new AssayError('plugin', `${path}: ${wrong} has the wrong type`, `Write: ${wrong}: ${EXAMPLES[kind][wrong]}`);
  const detail = lacking.includes('name') ? '' : `: it lacks ${lacking.join(' and ')}`;
  throw noPluginError(path, call, detail);
}

function asScenario(exported: unknown, path: string): Plugin {
  if (!('source' in Object(exported))) throw noPluginError(path, 'defineScenario');
  requireScenario(exported, path);
  return exported;
}

function noPluginError(path: string, call: string, detail = ''): AssayError {
  return new AssayError(
    'plugin',
    `${path} has no default export created with ${call}${detail}`,
    `Write: import { ${call} } from 'assay/plugin'; export default ${call}({ … });`,
  );
}

export function isBuiltInFile(file: string): boolean {
  return file === COMPOSE_FILE || Object.values(OWN_FOLDERS).includes(dirname(file));
}
