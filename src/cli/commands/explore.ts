import type { Command } from 'commander';
import { defaultJobs } from '../../campaign/runs/pool/default-jobs.js';
import { EXPLORATION_KIND, explorationFileOf } from '../../campaign/strategies/explore/exploration-file.js';
import { explore } from '../../campaign/strategies/explore/explore.js';
import { count } from '../../core/kernel/count.js';
import type { CampaignRecord } from '../../results/store/campaign-record.js';
import { findPlugin } from '../../run/catalogue/catalogue.js';
import { DURATION_HELP } from '../../run/catalogue/parse-options.js';
import { addSearchFlags, chosenSearch, type SearchFlags } from '../flags/search-flags.js';
import { integerFlag } from '../flags/typed-flags.js';
import { loadPlugins } from '../load-plugins.js';
import { performCampaign } from '../perform-campaign.js';
import type { Session } from '../session.js';

/** `assay explore <system>`: faults at exact steps and messages of a small simulated cluster. */
export function addExploreCommand(program: Command, session: Session): void {
  const command = program.command('explore <system>');
  addSearchFlags(command, EXPLORATION_KIND, '3, or as many as the adapter requires', [
    integerFlag('faults', 'try every schedule that has at most this many faults, and then stop', { min: 1, max: 9 }),
  ])
    .addHelpText('after', `\n${DURATION_HELP}`)
    .action(async (systemName: string, flags: SearchFlags) => {
      const catalogue = await loadPlugins(session);
      const system = findPlugin('system', systemName, catalogue.systems);
      const { options, limits } = chosenSearch(command, EXPLORATION_KIND, system, catalogue);
      const { jobs = limits.earlier?.limits?.jobs ?? defaultJobs() } = flags;
      session.note(
        `Exploring ${system.name}, seed ${options.seed}, ${count(jobs, 'run')} at a time. Ctrl-C ends the search.`,
      );
      await performCampaign({ session, command, catalogue, earlier: limits.earlier, documentOf }, (environment) =>
        explore(options, { ...environment, ...limits }),
      );
    });
}

function documentOf(record: CampaignRecord): unknown {
  const { failures, ...rest } = explorationFileOf(record);
  const violations = failures.map(({ story, ...each }) => ({ ...each, runId: story?.runId, story: story?.events }));
  return { ...rest, violations };
}
