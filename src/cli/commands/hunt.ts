import { type Command, Option } from 'commander';
import { defaultJobs } from '../../campaign/runs/pool/default-jobs.js';
import { readChange } from '../../campaign/strategies/hunt/change/read-change.js';
import { hunt } from '../../campaign/strategies/hunt/hunt.js';
import { HUNT_KIND, huntFileOf } from '../../campaign/strategies/hunt/hunt-file.js';
import { defaultBackendOf } from '../../core/contracts/node-traits.js';
import { BACKEND_NAMES, type BackendTraits } from '../../core/contracts/traits.js';
import { count } from '../../core/kernel/count.js';
import { findPlugin, requireCampaignPlugins, traitsOf } from '../../run/catalogue/catalogue.js';
import { DURATION_HELP } from '../../run/catalogue/parse-options.js';
import { maxRealTimeRuns } from '../../run/context/machine/admission-control.js';
import { calibrationFlag, noteUnusedServerFlags } from '../flags/calibration-flag.js';
import { bugsFlag, workloadsFlag } from '../flags/campaign-flags.js';
import { startTimeoutFlag } from '../flags/load-flags.js';
import { memoryFlag, repeatedNight } from '../flags/memory-flag.js';
import { parsePluginSpecs } from '../flags/parse-plugins.js';
import { addSearchFlags, chosenSearch, type SearchFlags } from '../flags/search-flags.js';
import { choiceFlag, integerFlag } from '../flags/typed-flags.js';
import { loadPlugins } from '../load-plugins.js';
import { performCampaign } from '../perform-campaign.js';
import type { Session } from '../session.js';

/** `assay hunt <system>`: many short and different runs, to find bugs that long and regular runs miss. */
export function addHuntCommand(program: Command, session: Session): void {
  const command = program.command('hunt <system>');
  addSearchFlags(command, HUNT_KIND, 'different in each run, if the adapter allows that', [
    choiceFlag(
      'backend',
      'where the clusters run (default: docker for an image, process for a Maelstrom node, otherwise sim)',
      BACKEND_NAMES,
    ),
    new Option(
      '--changed-since <revision>',
      'list the functions that have changed since this git revision, or in this file with a unified diff, and whether each ran; --bugs is then only read',
    ),
    workloadsFlag(),
    new Option(
      '--nemesis <names>',
      'inject only these faults, such as partition:shape=bridge,kill; options that you do not set vary (default: all nemeses, including your own)',
    ).argParser((text) => parsePluginSpecs('nemesis', text)),
    calibrationFlag(),
    startTimeoutFlag('derived from the measured start time'),
    new Option(
      '--without <names>',
      'never inject these nemeses, fault kinds or kinds of disk damage, such as clock,bit-flip,sectors; also takes sources of episodes',
    ).argParser((text) => text.split(',').map((name) => name.trim())),
    integerFlag(
      'with-traitors',
      'number of traitors for a program in the simulator (default: as many as it tolerates)',
      { min: 1, max: 97 },
    ),
    new Option(
      '--posix-disk',
      'let power failures lose everything that POSIX allows, which is more than common Linux file systems lose',
    ),
    new Option('--without-traces', "ignore the nodes' traces, and the messages between servers"),
  ])
    .addOption(bugsFlag())
    .addOption(memoryFlag())
    .addHelpText(
      'after',
      `\n${DURATION_HELP}\nSystem options that you pass are the same in every run.\nIf the adapter allows it, the hunt chooses the remaining options at random.`,
    )
    .action(async (systemName: string, flags: SearchFlags) => {
      const catalogue = await loadPlugins(session);
      const system = findPlugin('system', systemName, catalogue.systems);
      requireCampaignPlugins(catalogue);
      const change =
        flags.changedSince === undefined
          ? undefined
          : await readChange(flags.changedSince, (text) => session.note(text));
      const { options, limits } = chosenSearch(command, HUNT_KIND, system, catalogue, change);
      const { systemOptions, backend = defaultBackendOf(system, systemOptions), seed } = options;
      const repeated = repeatedNight(flags.memoryOf, flags.results);
      const width = describeWidth(traitsOf(backend, catalogue), flags.jobs ?? limits.earlier?.limits?.jobs);
      session.note(`Hunting bugs in ${system.name}, seed ${seed}, ${width}. Ctrl-C ends the hunt.`);
      const { record } = await performCampaign(
        { session, command, catalogue, system: system.name, earlier: limits.earlier, documentOf: huntFileOf },
        (environment) => hunt(options, { ...environment, ...limits, repeated }),
      );
      noteUnusedServerFlags(flags, record, catalogue, session);
    });
}

function describeWidth({ virtualTime, sideBySide }: BackendTraits, given: number | undefined): string {
  if (!sideBySide && given === undefined) return 'as many runs at a time as the machine can handle';
  const jobs = given ?? (virtualTime ? defaultJobs() : maxRealTimeRuns());
  return `${!virtualTime && jobs > 1 ? 'up to ' : ''}${count(jobs, 'run')} at a time`;
}
