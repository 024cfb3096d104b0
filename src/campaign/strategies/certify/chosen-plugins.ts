import { type System, untestedWithoutStatus } from '../../../core/contracts/system.js';
import { didYouMean } from '../../../core/kernel/did-you-mean.js';
import { AssayError } from '../../../core/kernel/errors.js';
import type { CampaignPlan } from '../../../results/store/campaign-record.js';
import {
  type CampaignPlugin,
  type Catalogue,
  originOf,
  requireCampaignPlugins,
  withPlugins,
} from '../../../run/catalogue/catalogue.js';
import { withBuiltIns } from '../../../run/catalogue/overridden-plugins.js';
import { ownFlagName } from '../../../run/record/replay-command.js';

export interface ChosenPlugins {
  readonly catalogue: Catalogue;
  /** The names to give to `--plugins` to select the same plugins again. */
  readonly names: string[];
  /** Whether the given names exclude plugins that would be used by default. */
  readonly isNarrowed: boolean;
  /** The plugins that are not used, with the reasons. */
  readonly leftOut: string[];
}

/**
 * Selects the plugins of a certification: Assay's own, those created programmatically, and those in the user's folder.
 *
 * @param given which plugins of the folder to use. `none` selects none; `all` or undefined selects all.
 * @throws AssayError for an unknown name, a named plugin that cannot be used, a broken file, or if no workload is left
 */
export async function choosePlugins(
  all: Catalogue,
  system: System,
  given: readonly string[] | undefined,
): Promise<ChosenPlugins> {
  const flag = `--${ownFlagName('plugins', system)}`;
  const word = given?.length === 1 ? given[0] : undefined;
  const named = word === 'all' ? undefined : word === 'none' ? [] : given;
  if (named === undefined) requireCampaignPlugins(all);
  const plugins = campaignPluginsOf(all);
  for (const name of named ?? []) requireUsable(name, all, system, flag);
  const ofFolder = plugins.filter((plugin) => originOf(plugin) === 'folder');
  const usable = ofFolder.filter((plugin) => obstacleOf(plugin, system) === undefined);
  const joining = usable.filter(({ name }) => named?.includes(name) ?? true);
  const others = usable.filter((plugin) => !joining.includes(plugin)).map(({ name }) => name);
  const joins = (plugin: CampaignPlugin) => originOf(plugin) !== 'folder' || joining.includes(plugin);
  const withOwn = await withBuiltIns(all, (kind, name) => {
    if (kind === 'systems') return true;
    const plugin = all[kind].get(name);
    // If no names are given, a user's plugin shadows the built-in one of the same name, even if it cannot be used.
    return plugin !== undefined && (named === undefined || joins(plugin));
  });
  const catalogue = withPlugins(withOwn, joins);
  if (others.length > 0 && [...catalogue.workloads.values()].every((each) => obstacleOf(each, system))) {
    throw new AssayError(
      'bad-argument',
      `${system.name} can run none of Assay's own workloads`,
      `Name your own: ${flag} ${[...(named ?? []), ...others].join(',')}`,
    );
  }
  const broken = all.broken?.filter(({ kind }) => kind !== 'systems') ?? [];
  return {
    catalogue,
    names: [...(named ?? new Set(joining.map(({ name }) => name)))],
    isNarrowed: named !== undefined && ofFolder.length + broken.length > joining.length,
    leftOut: [
      ...untestedWithoutStatus(system),
      ...(others.length > 0 ? [`${others.join(', ')} in the working folder (not named in ${flag})`] : []),
      ...ofFolder.flatMap((plugin) => {
        const obstacle = obstacleOf(plugin, system);
        return obstacle === undefined ? [] : [`${plugin.name} in the working folder (it ${obstacle})`];
      }),
    ],
  };
}

function campaignPluginsOf({ workloads, nemeses, scenarios }: Catalogue): CampaignPlugin[] {
  return [...workloads.values(), ...nemeses.values(), ...(scenarios?.values() ?? [])];
}

/** Why a campaign of this system cannot use the plugin. */
function obstacleOf(plugin: CampaignPlugin, system: System): string | undefined {
  // Only the cluster can say whether it can have a scenario.
  if (!('options' in plugin)) return undefined;
  const { needs, options } = plugin;
  const missing = typeof needs === 'function' ? [] : needs.filter((f) => !system.offers.includes(f));
  if (missing.length > 0) return `needs ${missing.join(', ')}, which the client of ${system.name} does not offer`;
  const issue = options.safeParse({}).error?.issues[0];
  return issue && `has no usable default for its option "${issue.path.join('.')}"`;
}

function requireUsable(name: string, all: Catalogue, system: System, flag: string): void {
  const broken = all.broken?.find(({ kind, names }) => kind !== 'systems' && names.includes(name));
  if (broken) throw broken.error;
  const obstacles = [all.workloads.get(name), all.nemeses.get(name), all.scenarios?.get(name)].flatMap((plugin) =>
    plugin ? [obstacleOf(plugin, system)] : [],
  );
  if (obstacles.includes(undefined)) return;
  if (obstacles.length > 0) {
    const kind = all.workloads.has(name) ? 'workload' : 'nemesis';
    throw new AssayError('unsupported', `${kind} ${name} ${obstacles[0]}`, 'Remove it from the list.');
  }
  if (name === 'none' || name === 'all') {
    throw new AssayError(
      'bad-argument',
      `${flag} cannot combine "${name}" with names`,
      `Pass either "${name}" or a list of names.`,
    );
  }
  const names = campaignPluginsOf(all).map((plugin) => plugin.name);
  throw new AssayError('unknown-name', `there is no workload, nemesis or scenario "${name}"`, didYouMean(name, names));
}

/** Names of the plugins from the user's folder that the planned runs use. */
export function usersPluginsIn({ runs }: CampaignPlan, { workloads, nemeses }: Catalogue): string[] {
  const used = new Set(runs.flatMap(({ workload, nemesis }) => [workload, ...nemesis.split(/[,:]/)]));
  return [...workloads, ...nemeses].flatMap(([name, plugin]) =>
    originOf(plugin) === 'folder' && used.has(name) ? [name] : [],
  );
}
