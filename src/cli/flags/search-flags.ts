import { type Command, Option } from 'commander';
import { seedFlag } from './load-flags.js';
import { resultsFlag } from './results-flag.js';
import { durationFlag, integerFlag } from './typed-flags.js';

/** Duration of a search to which no flag sets a limit. */
export const DEFAULT_BUDGET_MS = 5 * 60_000;

export interface SearchFlags {
  readonly budget?: number;
  readonly runs?: number;
  readonly jobs?: number;
  readonly nodes?: number;
  readonly seed?: number;
  readonly resume?: string;
  readonly results: string;
}

interface Search {
  readonly noun: string;
  /** The default of `--nodes`, in words. */
  readonly defaultNodes: string;
  /** The command's own flags about its runs. */
  readonly own: readonly Option[];
}

/** Adds the flags that `assay hunt` and `assay explore` share. */
export function addSearchFlags(command: Command, { noun, defaultNodes, own }: Search): Command {
  command
    .optionsGroup('Effort:')
    .addOption(durationFlag('budget', `time after which the ${noun} ends (default: ${DEFAULT_BUDGET_MS / 60_000}m)`))
    .addOption(integerFlag('runs', `number of runs after which the ${noun} ends`, { min: 1, max: 1_000_000_000 }))
    .addOption(integerFlag('jobs', 'number of runs at a time (default: the number of cores)', { min: 1, max: 256 }))
    .optionsGroup('Runs:')
    .addOption(integerFlag('nodes', `number of nodes (default: ${defaultNodes})`, { min: 1, max: 99 }))
    .addOption(seedFlag());
  for (const flag of own) command.addOption(flag);
  return command
    .optionsGroup('Results:')
    .option(`--resume <${noun}>`, `continue an earlier ${noun}: its id, its folder or latest`)
    .addOption(resultsFlag())
    .option('--json', 'print the result as JSON')
    .addHelpOption(new Option('-h, --help', 'show this help'));
}
