import { z } from 'zod';
import { isBuiltInScenario } from '../campaign/drawing/scenario-table.js';
import type { Abilities, System } from '../core/contracts/system.js';
import type { Catalogue } from '../run/catalogue/catalogue.js';
import { ownWorkloadsOf } from '../run/catalogue/catalogue.js';
import { builtInFiles, isUsersPlugin, type PluginKind } from '../run/catalogue/plugin-files.js';
import { ROUND_OPTIONS } from '../run/plan/round-options.js';
import {
  supportedKinds,
  unsupportedFaults,
  untestedFaultsToReport,
  whyNotRunnable,
} from '../run/plan/unsupported-faults.js';
import { type ConformanceCase, NAMED_CASES } from '../scenarios/conformance/index.js';
import { BUILT_IN_SCENARIOS } from '../scenarios/index.js';
import { describeOptions, type OptionDescription } from './describe-options.js';

/** The document of `assay list --json`. */
export interface PluginInventory {
  readonly backends: readonly BackendEntry[];
  readonly systems: readonly SystemEntry[];
  readonly workloads: readonly WorkloadEntry[];
  readonly nemeses: readonly NemesisEntry[];
  /** The user's scenarios. */
  readonly scenarios: readonly (PluginEntry & { readonly needs: readonly string[] })[];
  /** The names of Assay's own scenarios. */
  readonly builtInScenarios: readonly string[];
  /** The cases of the conformance suite. */
  readonly cases: readonly Pick<ConformanceCase, 'name' | 'rule' | 'section' | 'nodes' | 'needs' | 'script'>[];
  /** Options that every nemesis has in addition to its own. */
  readonly scheduleOptions: readonly OptionDescription[];
  /** Why plugin files in the working folder failed to load. */
  readonly broken: readonly string[];
}

export interface BackendEntry {
  readonly name: string;
  readonly usable: boolean;
  /** Why it is not usable on this machine; undefined if it is. */
  readonly reason?: string;
  readonly wayOut?: string;
}

export interface PluginEntry {
  readonly name: string;
  readonly description: string;
  /** Whether it is a user's plugin with the name of a built-in one. */
  readonly replacesBuiltIn?: boolean;
}

export interface SystemEntry extends PluginEntry {
  readonly defaultNodes: number;
  readonly options: readonly OptionDescription[];
  readonly offers: readonly string[];
  /** Workloads that only this system has. */
  readonly ownWorkloads?: readonly (PluginEntry & { readonly options: readonly OptionDescription[] })[];
  /** Backends that cannot run the system, each with the reason. */
  readonly excludedFrom: Readonly<Record<string, string>>;
}

export interface WorkloadEntry extends PluginEntry {
  readonly options: readonly OptionDescription[];
  readonly needs: readonly string[];
  /** Systems whose clients offer the functions that the workload needs. */
  readonly systems: readonly string[];
}

export interface NemesisEntry extends PluginEntry {
  readonly options: readonly OptionDescription[];
  readonly support: readonly NemesisSupport[];
}

/** Which faults of a nemesis one backend can inject into one system. */
export interface NemesisSupport {
  readonly system: string;
  readonly backend: string;
  /** Whether it can inject all faults that the nemesis needs with its default options. */
  readonly able: boolean;
  readonly missing: readonly { readonly kind: string; readonly reason: string }[];
  /** Whether it can inject at least some of those faults. A run then skips the others, and reports them. */
  readonly possible: boolean;
  /** Values of the nemesis's `kind` option that the backend fully supports; empty if it supports all. */
  readonly possibleKinds: readonly string[];
}

export async function takeInventory(catalogue: Catalogue): Promise<PluginInventory> {
  const systems = [...catalogue.systems.values()];
  const places: { system: System; backend: string; abilities: Abilities; excluded: string | undefined }[] = [];
  for (const system of systems) {
    for (const backend of catalogue.backends.values()) {
      const abilities = await backend.abilities(system);
      places.push({ system, backend: backend.name, abilities, excluded: whyNotRunnable(abilities) });
    }
  }
  const builtInScenarios = BUILT_IN_SCENARIOS.map(({ name }) => name);
  return {
    broken: catalogue.broken?.map(({ error }) => error.message) ?? [],
    scenarios: [...(catalogue.scenarios?.values() ?? [])].map(({ name, description = '', needs }) => ({
      name,
      description,
      needs,
      ...(isBuiltInScenario(name) && { replacesBuiltIn: true }),
    })),
    builtInScenarios,
    cases: NAMED_CASES.map(({ name, rule, section, nodes, needs, script }) => ({
      name,
      rule,
      section,
      nodes,
      needs,
      script,
    })),
    scheduleOptions: describeOptions(z.object(ROUND_OPTIONS)),
    backends: await Promise.all(
      [...catalogue.backends.values()].map(async (backend) => {
        const unavailable = await backend.unavailable();
        return { name: backend.name, usable: unavailable === undefined, ...unavailable };
      }),
    ),
    systems: systems.map((system) => ({
      ...entryOf('systems', system),
      defaultNodes: system.defaultNodes,
      options: describeOptions(system.options),
      offers: system.offers,
      ...(ownWorkloadsOf(system).length > 0 && {
        ownWorkloads: ownWorkloadsOf(system).map(({ name, description, options }) => ({
          name,
          description,
          options: describeOptions(options),
        })),
      }),
      excludedFrom: Object.fromEntries(
        places.flatMap((place) =>
          place.system === system && place.excluded !== undefined ? [[place.backend, place.excluded]] : [],
        ),
      ),
    })),
    workloads: [...catalogue.workloads.values()].map((workload) => ({
      ...entryOf('workloads', workload),
      options: describeOptions(workload.options),
      needs: workload.needs,
      systems: systems.filter(({ offers }) => workload.needs.every((f) => offers.includes(f))).map(({ name }) => name),
    })),
    nemeses: [...catalogue.nemeses.values()].map((nemesis) => ({
      ...entryOf('nemeses', nemesis),
      options: describeOptions(nemesis.options),
      support: places
        // Skip a nemesis that has an option without a default, because the faults that it needs are then unknown.
        .filter(({ excluded }) => excluded === undefined && nemesis.options.safeParse({}).success)
        .map(({ system, backend, abilities }) => {
          const byDefault = nemesis.options.parse({});
          const missing = unsupportedFaults(nemesis, byDefault, abilities);
          return {
            system: system.name,
            backend,
            able: missing.length === 0,
            missing: untestedFaultsToReport(missing),
            possible: missing.length < nemesis.needs(byDefault).length,
            possibleKinds: missing.length === 0 ? [] : supportedKinds(nemesis, abilities),
          };
        }),
    })),
  };
}

function entryOf(kind: PluginKind, plugin: PluginEntry): PluginEntry {
  const { name, description } = plugin;
  return { name, description, ...(isUsersPlugin(plugin) && builtInFiles(kind).has(name) && { replacesBuiltIn: true }) };
}
