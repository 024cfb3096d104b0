import type { System } from '../../contracts/system.js';
import type { Workload } from '../../contracts/workload.js';
import { AssayError } from '../../kernel/errors.js';
import type { CampaignPlan } from '../../store/campaign-record.js';
import { didYouMean } from '../did-you-mean.js';
import { type Catalogue, originOf, withPlugins } from '../plugins/catalogue.js';
import { ownFlagName } from '../replay-command.js';

/**
 * The plugins of a certification. A workload or nemesis from the user's folder joins only if it is named: an experiment that
 * happens to lie there must not change a verdict.
 *
 * @returns the catalogue without the others, and a sentence that names them, if there are any
 * @throws AssayError for an unknown name, a named workload that the system cannot run, or if no workload is left
 */
export function choosePlugins(
  all: Catalogue,
  system: System,
  named: readonly string[],
): { readonly catalogue: Catalogue; readonly leftOut: string[] } {
  const isOffered = ({ needs }: Workload) => needs.every((f) => system.offers.includes(f));
  const usable = [...[...all.workloads.values()].filter(isOffered), ...all.nemeses.values()];
  const names = usable.map(({ name }) => name);
  for (const name of named.filter((each) => !names.includes(each))) {
    const missing = all.workloads.get(name)?.needs.filter((f) => !system.offers.includes(f));
    throw missing
      ? new AssayError(
          'unsupported',
          `workload ${name} needs ${missing.join(', ')}, which the client of ${system.name} does not offer`,
          'Do not name it.',
        )
      : new AssayError('unknown-name', `there is no workload or nemesis "${name}"`, didYouMean(name, names));
  }
  const joins = (plugin: { readonly name: string }) => originOf(plugin) !== 'folder' || named.includes(plugin.name);
  const catalogue = withPlugins(all, joins);
  const others = [...new Set(usable.filter((plugin) => !joins(plugin)).map(({ name }) => name))];
  if (others.length === 0) return { catalogue, leftOut: [] };
  const flag = `--${ownFlagName('plugins', system)} ${[...named, ...others].join(',')}`;
  if (![...catalogue.workloads.values()].some(isOffered)) {
    throw new AssayError(
      'bad-argument',
      `${system.name} can run none of Assay's own workloads`,
      `Name your own: ${flag}`,
    );
  }
  return {
    catalogue,
    leftOut: [`${others.join(', ')} of the working folder (a plugin joins only if you name it: ${flag})`],
  };
}

/** Names of the plugins from the user's folder that the planned runs use. */
export function usersPluginsIn({ runs }: CampaignPlan, { workloads, nemeses }: Catalogue): string[] {
  const used = new Set(runs.flatMap(({ workload, nemesis }) => [workload, ...nemesis.split(/[,:]/)]));
  return [...workloads, ...nemeses].flatMap(([name, plugin]) =>
    originOf(plugin) === 'folder' && used.has(name) ? [name] : [],
  );
}
