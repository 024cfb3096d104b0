// What a certification would test right now: the program, the adapter and the other plugins.
import { buildPartsOf, type CodeHashes, hashOfBuild } from '../../backends/build/build.js';
import { hashOfValue, memoizeByFile } from '../../backends/build/file-hashes.js';
import { importedModulesOf } from '../../backends/build/modules.js';
import { hashesOfNamedSettings, hashOfSettings } from '../../backends/build/settings.js';
import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { type Catalogue, findPlugin, findSystem, pluginNamesOf } from '../../run/catalogue/catalogue.js';
import { parseOptions } from '../../run/catalogue/parse-options.js';
import { fileOf, originOf } from '../../run/catalogue/plugin-files.js';
import { planRun, upgradesOf } from '../../run/plan/plan-run.js';
import { assayBuild } from '../../run/record/assay-build.js';

interface Certified extends Pick<RunOptions, 'system' | 'systemOptions'> {
  readonly backends: readonly string[];
}

/** Begins the name of the part that covers all of a program's other parts. */
export const WHOLE_PROGRAM_PREFIX = 'the program in';

/** Begins the name of each part that is a user's adapter or another plugin. */
export const PLUGIN_PREFIX = 'the plugin code';

/** The build with the options that the user gave. */
export async function buildOfCampaign(given: Certified, catalogue: Catalogue): Promise<CodeHashes> {
  const system = findSystem(given, catalogue);
  const systemOptions = parseOptions(`system ${system.name}`, system.options, given.systemOptions);
  const parts = { ...pluginParts([system, ...catalogue.workloads.values(), ...catalogue.nemeses.values()]) };
  const isBuiltIn = originOf(system) === 'assay';
  if (isBuiltIn) parts[`Assay's own adapter ${system.name}`] = assayBuild().hash;
  if (nodeTraitsOf(system).hosted)
    return isBuiltIn ? { ...parts, [`${WHOLE_PROGRAM_PREFIX} Assay`]: assayBuild().hash } : parts;
  for (const name of given.backends) {
    const wanted = { system, systemOptions, onProgress: () => {} };
    const build = await findPlugin('backend', name, catalogue.backends).build?.(wanted).catch(unlessAssays);
    if (build) Object.assign(parts, build, { [`${WHOLE_PROGRAM_PREFIX} ${name}`]: hashOfBuild(build) });
  }
  return { ...parts, "the nodes' command line or configuration": hashOfSettings(system, systemOptions) };
}

/**
 * Covers what decides a run beside the program: the adapter, the other plugins, the nodes' settings, the files of settings
 * that options name, such as a mapping, and Assay itself.
 */
export async function hashOfHarness(given: Omit<Certified, 'backends'>, catalogue: Catalogue): Promise<string> {
  const parts = await buildOfCampaign({ ...given, backends: [] }, catalogue);
  const named = hashesOfNamedSettings(given.systemOptions);
  return hashOfValue([hashOfBuild(parts), named, assayBuild().hash]).slice(0, 16);
}

/** Performs a run, and looks at its build before and after it. A node that restarts loads its code again. */
export async function runAndCompareBuild<Run>(
  options: RunOptions,
  catalogue: Catalogue,
  perform: () => Promise<Run>,
): Promise<Run & { readonly builds: readonly CodeHashes[] }> {
  const system = findSystem(options, catalogue);
  const plan = nodeTraitsOf(system).hosted ? undefined : await planRun(options, catalogue).catch(unlessAssays);
  const ofProgram = async (): Promise<CodeHashes | undefined> =>
    await plan?.backend
      .build?.({ system, systemOptions: plan.systemOptions, upgrades: upgradesOf(plan), onProgress: () => {} })
      .catch(unlessAssays);
  const nemeses = options.nemeses.map(({ name }) => catalogue.nemeses.get(name));
  const workloads = pluginNamesOf(options, catalogue).workloads.map((name) => catalogue.workloads.get(name));
  const plugins = pluginParts([system, ...workloads, ...nemeses]);
  const first = await ofProgram();
  const run = await perform();
  const last = await ofProgram();
  const gone = last && Object.fromEntries(Object.keys(first ?? {}).map((name) => [name, 'deleted']));
  return {
    ...run,
    builds: [
      { ...plugins, ...first },
      { ...gone, ...last },
    ],
  };
}

/** A program or an image that cannot be had is reported by the run that needs it. */
function unlessAssays(error: unknown): undefined {
  if (!(error instanceof AssayError)) throw error;
}

/** It need not look again: a further import is a change of one of these files. */
const modulesOfPlugin = memoizeByFile((file) => importedModulesOf(file, 'manifest'));

function pluginParts(plugins: readonly (object | undefined)[]): CodeHashes {
  const files = plugins.flatMap((plugin) => (plugin && originOf(plugin) === 'folder' && fileOf(plugin)) || []);
  return buildPartsOf(new Map([...new Set(files)].flatMap((file) => [...modulesOfPlugin(file)])), `${PLUGIN_PREFIX} `);
}
